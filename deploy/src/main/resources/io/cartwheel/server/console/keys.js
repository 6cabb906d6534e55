// Keys: search, and the contents and replicas of one key.

import { searchKeys } from "./api.js";
import { h } from "./dom.js";
import { typeName } from "./format.js";
import { keyDetail } from "./key-detail.js";
import { keyList } from "./key-list.js";
import { emptyState, pageHeading } from "./widgets.js";

/** @import {Search, Session} from "./api.js" */

/**
 * The start of a link to this page with a search. The database comes next, alone or with a key.
 * @param {Search} search
 */
const linkStart = ({ text, type }) =>
  `#/keys?${text && `text=${encodeURIComponent(text)}&`}${type && `type=${encodeURIComponent(type)}&`}`;

/** @param {Search} search */
const linkTo = (search) => `${linkStart(search)}db=${search.database}`;

/** @type {(session: Session) => import("./route.js").Page} */
export function keysPage(session) {
  const text = h("input", {
    type: "search",
    placeholder: "Part of a key, or user:*",
    "aria-label": "Key or pattern",
    spellcheck: "false",
  });
  const type = h("select", { "aria-label": "Type" }, typeOptions(session.types));
  const database = h("select", { "aria-label": "Database" }, databaseOptions(session.databases));
  const form = h(
    "form",
    { class: "search", role: "search" },
    text,
    database,
    type,
    h("button", { class: "primary" }, "Search"),
  );
  const list = keyList(() => emptyState("No keys found", "Try another pattern, type or database."));
  const detail = keyDetail(
    emptyState("Select a key", "You will see its contents, and what each replica holds."),
    () => {},
  );

  /** The link to the search whose keys are listed. */
  let listed = "";

  /** @param {Search} wanted */
  function load(wanted) {
    listed = linkTo(wanted);
    text.value = wanted.text;
    type.value = wanted.type;
    database.value = String(wanted.database);
    list.load((cursor) => searchKeys(wanted, cursor), linkStart(wanted));
  }

  /** A new search goes through the URL, so that a reload and Back find it again. */
  function search() {
    const wanted = { database: Number(database.value), text: text.value, type: type.value };
    if (linkTo(wanted) === listed) {
      load(wanted);
    } else {
      location.hash = linkTo(wanted);
    }
  }

  form.addEventListener("submit", (event) => {
    event.preventDefault();
    search();
  });
  type.addEventListener("change", search);
  database.addEventListener("change", search);
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Keys", "Search and inspect the stored data."),
      h("div", { class: "list-and-detail" }, h("section", { class: "card" }, form, list.element), detail.element),
    ),
    onRoute({ key, search: wanted }) {
      if (linkTo(wanted) !== listed) {
        load(wanted);
      }
      list.select(key);
      detail.show(key);
    },
  };
}

/** @param {string[]} types */
const typeOptions = (types) => [
  h("option", { value: "" }, "All types"),
  ...types.map((name) => h("option", { value: name }, typeName(name))),
];

/** @param {number} databases */
const databaseOptions = (databases) =>
  Array.from({ length: databases }, (_, index) => h("option", { value: index }, `db ${index}`));
