// Hot keys: the busiest keys of the last minute.

import { getHotKeys, keyQuery } from "./api.js";
import { isWhole, raw, showBytes } from "./bytes.js";
import { h, patch } from "./dom.js";
import { count } from "./format.js";
import { badge, bar, button, card, emptyState, failure, muted, notice, pageHeading, table } from "./widgets.js";

/** @import {HotKey, HotKeys} from "./api.js" */

/** @returns {import("./route.js").Page} */
export function hotKeysPage() {
  const body = h("div", { class: "hotkeys" }, muted("Loading…"));

  async function load() {
    try {
      patch(body, ranking(await getHotKeys()));
    } catch (error) {
      patch(body, failure("Cannot list the hot keys", error));
    }
  }

  load();
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Hot keys", "The busiest keys of the last minute, at all nodes and in all databases."),
      card("Keys", button("Refresh", load), body),
    ),
  };
}

/** @param {HotKey} hot */
function name({ database, key }) {
  const shown = showBytes(key);
  return [
    isWhole(key) ? h("a", { href: `#/keys?${keyQuery({ database, key: raw(key) })}` }, shown) : shown,
    database !== 0 && " ",
    database !== 0 && badge(`db ${database}`),
  ];
}

/** @type {(found: HotKeys) => import("./dom.js").Child[]} */
function ranking({ keys, silentNodes }) {
  const busiest = Math.max(...keys.map(({ reads, writes }) => reads + writes));
  const rows = keys.map((hot) => {
    const commands = hot.reads + hot.writes;
    return h(
      "tr",
      {},
      h("td", { class: "command" }, name(hot)),
      h("td", {}, h("span", { class: "meter" }, bar("Commands", commands, busiest), count(commands))),
      h("td", {}, count(hot.reads)),
      h("td", {}, count(hot.writes)),
    );
  });
  const headings = ["Key", "Commands", "Reads", "Writes"].map((title) => h("th", {}, title));
  return [
    silentNodes.length > 0 && notice("warning", `No answer from ${silentNodes.join(", ")}.`),
    rows.length > 0
      ? table("Hot keys", headings, rows)
      : emptyState("No hot keys", "None of your keys is among the busiest of the last minute."),
    rows.length > 0 && h("p", { class: "caption" }, "On a busy node the counts are estimates from a sample."),
  ];
}
