// Conflicts: the keys that have siblings, and their merge.

import { getConflicts } from "./api.js";
import { h } from "./dom.js";
import { keyDetail } from "./key-detail.js";
import { keyList } from "./key-list.js";
import { conflictCount } from "./nodes.js";
import { button, card, emptyState, pageHeading } from "./widgets.js";

/** @returns {import("./route.js").Page} */
export function conflictsPage() {
  const list = keyList(() => emptyState("No conflicts", "Every key has a single value."), { spansDatabases: true });
  const reload = () => list.load(getConflicts, "#/conflicts?");
  const placeholder = emptyState(
    "Select a key to compare its siblings",
    "When two writes are concurrent, Cartwheel keeps both values until somebody merges them.",
  );
  const detail = keyDetail(placeholder, reload);

  /**
   * The number in the navigation's badge when the list was loaded.
   * @type {number | null}
   */
  let listedCount = null;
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
    onCluster(cluster) {
      if (conflictCount(cluster) !== listedCount) {
        listedCount = conflictCount(cluster);
        reload();
      }
    },
  };
}
