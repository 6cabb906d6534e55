// A list of keys that is loaded page by page with a cursor.

import { keyQuery } from "./api.js";
import { isWhole, raw, showBytes } from "./bytes.js";
import { h, patch } from "./dom.js";
import { plural, typeName } from "./format.js";
import { badge, button, failure, muted } from "./widgets.js";

/** @import {KeyId, KeyPage, ListedKey} from "./api.js" */

const WANTED_KEYS = 50;

/** A search stops after so many pages until the user asks for more, so that it never walks the whole store unasked. */
const MAX_PAGES = 20;

/**
 * @param {() => Node} whenEmpty
 * @param {{spansDatabases?: boolean}} [options]
 */
export function keyList(whenEmpty, { spansDatabases = false } = {}) {
  const items = h("ul", { class: "key-list" });
  const status = h("div", { role: "status" });
  const more = button("Load more", () => loadMore());

  /** @type {{source: (cursor: string) => Promise<KeyPage>, keys: Map<string, ListedKey>, cursor: string} | null} */
  let listing = null;
  let linkStart = "";
  let selected = "";
  more.hidden = true;

  /** @param {ListedKey} key */
  const queryOf = ({ database, key }) => keyQuery({ database, key: raw(key) });

  function renderItems() {
    const keys = [...(listing?.keys ?? [])];
    const showsDatabase = spansDatabases && keys.some(([, { database }]) => database !== 0);
    patch(
      items,
      keys.map(([query, { database, key, type }]) => {
        const link = isWhole(key)
          ? { href: `${linkStart}${query}`, "aria-current": query === selected && "true" }
          : { title: "This key is too long to be opened here" };
        return h(
          "li",
          {},
          h("a", link, showBytes(key), showsDatabase && badge(`db ${database}`), type && badge(typeName(type))),
        );
      }),
    );
  }

  async function loadMore() {
    const mine = listing;
    if (!mine) {
      return;
    }
    const wanted = mine.keys.size + WANTED_KEYS;
    more.disabled = true;
    patch(status, muted("Loading…"));
    try {
      let pages = 0;
      do {
        const { keys, cursor } = await mine.source(mine.cursor);
        if (listing !== mine) {
          return;
        }
        for (const key of keys) {
          mine.keys.set(queryOf(key), key);
        }
        mine.cursor = cursor;
        renderItems();
      } while (mine.cursor !== "0" && mine.keys.size < wanted && ++pages < MAX_PAGES);
      more.hidden = mine.cursor === "0";
      const found = plural(mine.keys.size, "key");
      patch(status, more.hidden && mine.keys.size === 0 ? whenEmpty() : muted(more.hidden ? found : `${found} so far`));
    } catch (error) {
      if (listing === mine) {
        patch(status, failure("Cannot list the keys", error));
      }
    } finally {
      more.disabled = false;
    }
  }

  return {
    element: h("div", {}, items, h("footer", { class: "list-footer" }, status, more)),
    /**
     * @param {(cursor: string) => Promise<KeyPage>} source
     * @param {string} link what each key's link has before its database and name
     */
    load(source, link) {
      linkStart = link;
      listing = { source, keys: new Map(), cursor: "0" };
      more.hidden = true;
      return loadMore();
    },
    /** @param {KeyId | null} id */
    select(id) {
      selected = id ? keyQuery(id) : "";
      renderItems();
    },
  };
}
