// Conflicts: the keys that have siblings, and their merge.

import { getConflicts } from "./api.js";
import { h } from "./dom.js";
import { keyDetail } from "./key-detail.js";
import { keyList } from "./key-list.js";
import { button, card, emptyState, pageHeading } from "./widgets.js";

/** @returns {import("./route.js").Page} */
export function conflictsPage() {
  const list = keyList("conflicts", () => emptyState("No conflicts", "Every key has a single value."));
  const reload = () => list.load(getConflicts);
  const placeholder = emptyState(
    "Select a key to compare its siblings",
    "When two writes are concurrent, Cartwheel keeps both values until somebody merges them.",
  );
  const detail = keyDetail(placeholder, reload);
  reload();
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Conflicts", "Keys with concurrent values, in all databases."),
      h(
        "div",
        { class: "list-and-detail" },
        card("Keys with siblings", button("Refresh", reload), list.element),
        detail.element,
      ),
    ),
    onRoute({ key }) {
      list.select(key);
      detail.show(key);
    },
  };
}
