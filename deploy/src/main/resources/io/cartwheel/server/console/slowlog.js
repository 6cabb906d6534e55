// Slow log: the latest slow commands of all nodes.

import { getSlowLog } from "./api.js";
import { showBytes } from "./bytes.js";
import { h, patch } from "./dom.js";
import { dateAndTime, latency } from "./format.js";
import { bar, button, card, emptyState, failure, muted, notice, pageHeading, table } from "./widgets.js";

/** @import {SlowLog} from "./api.js" */

/** @returns {import("./route.js").Page} */
export function slowLogPage() {
  const order = h(
    "select",
    { "aria-label": "Order" },
    h("option", {}, "Latest first"),
    h("option", {}, "Slowest first"),
  );
  const body = h("div", { class: "slowlog" }, muted("Loading…"));

  async function load() {
    try {
      patch(body, entries(await getSlowLog(), order.selectedIndex === 1));
    } catch (error) {
      patch(body, failure("Cannot read the slow log", error));
    }
  }

  order.addEventListener("change", load);
  load();
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Slow log", "The latest slow commands of all nodes."),
      card("Commands", h("div", { class: "controls" }, order, button("Refresh", load)), body),
    ),
  };
}

/** @type {(log: SlowLog, slowestFirst: boolean) => import("./dom.js").Child[]} */
function entries({ thresholdMicros, commands, silentNodes }, slowestFirst) {
  const rule =
    thresholdMicros < 0
      ? "This node records none, because slowlog-log-slower-than is negative."
      : `This node records commands that take ${latency(thresholdMicros)} or longer (slowlog-log-slower-than).`;
  const slowest = Math.max(...commands.map(({ micros }) => micros));
  const rows = (slowestFirst ? commands.toSorted((a, b) => b.micros - a.micros) : commands).map(
    ({ timeMillis, micros, words, node, client }) =>
      h(
        "tr",
        {},
        h("td", {}, dateAndTime(timeMillis)),
        h("td", {}, h("span", { class: "meter" }, bar("Duration", micros, slowest, "warning"), latency(micros))),
        h(
          "td",
          { class: "command" },
          words.flatMap((word) => [showBytes(word), " "]),
        ),
        h("td", {}, node),
        h("td", {}, muted(client)),
      ),
  );
  const headings = ["Time", "Duration", "Command", "Node", "Client"].map((name) => h("th", {}, name));
  return [
    silentNodes.length > 0 && notice("warning", `No answer from ${silentNodes.join(", ")}.`),
    rows.length > 0 ? table("Slow commands", headings, rows) : emptyState("No slow commands", rule),
    rows.length > 0 && h("p", { class: "caption" }, rule),
  ];
}
