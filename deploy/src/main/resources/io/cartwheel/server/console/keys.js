// Keys: search, and the contents and replicas of one key.

import { searchKeys } from "./api.js";
import { h, patch } from "./dom.js";
import { keyDetail } from "./key-detail.js";
import { keyList } from "./key-list.js";
import { emptyState, pageHeading } from "./widgets.js";

/** @returns {import("./route.js").Page} */
export function keysPage() {
  const text = h("input", {
    type: "search",
    placeholder: "Part of a key, or user:*",
    "aria-label": "Key or pattern",
    spellcheck: "false",
  });
  const type = h("select", { "aria-label": "Type" }, typeOptions([]));
  const database = h("select", { "aria-label": "Database" }, databaseOptions(1));
  const form = h(
    "form",
    { class: "search", role: "search" },
    text,
    database,
    type,
    h("button", { class: "primary" }, "Search"),
  );
  const list = keyList("keys", () => emptyState("No keys found", "Try another pattern, type or database."));
  const detail = keyDetail(
    emptyState("Select a key", "You will see its contents, and what each replica holds."),
    () => {},
  );
  let hasSearched = false;

  function search() {
    const query = { database: Number(database.value), text: text.value, type: type.value };
    hasSearched = true;
    list.load((cursor) => searchKeys(query, cursor));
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
    onRoute({ key }) {
      if (!hasSearched) {
        patch(database, databaseOptions((key?.database ?? 0) + 1));
        database.value = String(key?.database ?? 0);
        search();
      }
      list.select(key);
      detail.show(key);
    },
    onSession(session) {
      patch(database, databaseOptions(session.databases));
      patch(type, typeOptions(session.types));
    },
  };
}

/** @param {string[]} types */
const typeOptions = (types) => [h("option", { value: "" }, "All types"), ...types.map((name) => h("option", {}, name))];

/** @param {number} databases */
const databaseOptions = (databases) =>
  Array.from({ length: databases }, (_, index) => h("option", { value: index }, `db ${index}`));
