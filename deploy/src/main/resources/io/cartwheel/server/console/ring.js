// Ring: who owns what, each node's state and load, and the work that goes on in the background.

import { activityCard } from "./activity.js";
import { getRing } from "./api.js";
import { h, patch } from "./dom.js";
import { count, duration, shortCount, size } from "./format.js";
import { gatewayLoad, inOrder, members, nodeLink, stateOf } from "./nodes.js";
import { colourOf, wheel } from "./wheel.js";
import { badge, bar, card, emptyState, muted, pageHeading, table } from "./widgets.js";

/** @import {Cluster, ClusterNode, Ring} from "./api.js" */

/** With fewer nodes, the table needs no filter. */
const MIN_NODES_TO_FILTER = 9;

/** @returns {import("./route.js").Page} */
export function ringPage() {
  const drawing = h("div");
  const activity = h("div");
  const nodes = h("div", { class: "nodes" });
  const filter = h("input", {
    type: "search",
    placeholder: "Name, rack or state",
    "aria-label": "Filter nodes",
    hidden: true,
  });

  /** @type {{cluster?: Cluster, ring?: Ring, selected: string | null}} */
  const state = { selected: null };

  function render() {
    const { cluster, ring, selected } = state;
    if (cluster) {
      filter.hidden = cluster.nodes.length < MIN_NODES_TO_FILTER;
      patch(drawing, (ring && wheelCard(members(cluster), ring, selected)) || null);
      patch(activity, activityCard(cluster));
      patch(nodes, [nodeTable(cluster, selected, filter.value.trim().toLowerCase()), gatewayLoad(cluster)]);
    }
  }

  filter.addEventListener("input", render);
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Ring", "Who owns which partitions, and what moves between the nodes."),
      h("div", { class: "two-columns" }, drawing, activity),
      card("Nodes", filter, nodes),
    ),
    onRoute(route) {
      state.selected = route.node;
    },
    onCluster(cluster) {
      state.cluster = cluster;
      render();
      getRing().then(
        (ring) => {
          state.ring = ring;
          render();
        },
        // The frame reports a node that does not answer; the last drawing stays.
        () => {},
      );
    },
  };
}

/** @type {(nodes: ClusterNode[], ring: Ring, selected: string | null) => HTMLElement} */
function wheelCard(nodes, ring, selected) {
  if (ring.owners.length === 0) {
    return card("Ownership", null, emptyState("The ring has not formed yet", "The overview says what is missing."));
  }
  const node = nodes.find(({ name }) => name === selected);
  return card(
    "Ownership",
    node ? h("a", { href: "#/ring" }, "Show all nodes") : muted("Select a node to see its partitions"),
    wheel(nodes, ring, node),
    h(
      "p",
      { class: "caption" },
      "Rim: each node's share. Inside: the partitions, one track per copy.",
      ring.moving.length > 0 && " Innermost: those that move.",
    ),
  );
}

/** @type {(cluster: Cluster, selected: string | null, filter: string) => HTMLElement} */
function nodeTable(cluster, selected, filter) {
  const all = members(cluster);
  const busiest = Math.max(...all.map((node) => node.requestsPerSecond));
  const isWell = (/** @type {ClusterNode} */ node) => Number(stateOf(node).tone === "ok");
  const listed = inOrder(cluster.nodes).filter((node) =>
    `${node.name} ${node.rack} ${stateOf(node).label}`.toLowerCase().includes(filter),
  );
  if (all.length >= MIN_NODES_TO_FILTER) {
    // In a long table, trouble would be out of sight.
    listed.sort((a, b) => isWell(a) - isWell(b));
  }
  const hasRacks = cluster.nodes.some((node) => node.rack);
  const hasPoints = cluster.nodes.some((node) => node.status?.points?.kept);
  const number = { class: "number" };
  const rows = listed.map((node) => {
    const { label, tone } = stateOf(node);
    const colour = all.includes(node) ? colourOf(all.indexOf(node), all.length) : "neutral";
    const swatch = h("span", { class: `dot ${tone === "critical" ? tone : colour}` });
    const link = { href: node.name === selected ? "#/ring" : nodeLink(node.name) };
    return h(
      "tr",
      { "data-node": node.name, "data-state": tone, "aria-current": node.name === selected && "true" },
      h("th", { scope: "row" }, h("a", link, swatch, node.name)),
      h("td", { title: node.badge?.reasons.join("\n") ?? null }, badge(label, tone)),
      hasRacks && h("td", {}, node.rack),
      h("td", number, count(node.partitions)),
      h("td", number, count(node.keys)),
      h("td", number, size(node.bytes)),
      h(
        "td",
        {},
        node.reachable
          ? meter("Load", node.requestsPerSecond, busiest, `${shortCount(node.requestsPerSecond)} req/s`)
          : "–",
      ),
      h("td", {}, diskMeter(node)),
      h("td", number, scrubAge(node)),
      hasPoints && h("td", number, pointAge(node)),
      h("td", number, node.status ? duration(1000 * node.status.upSeconds) : "–"),
      h("td", {}, muted(node.status?.version ?? "–")),
    );
  });
  const headings = [
    ["Node", "State", ...(hasRacks ? ["Rack"] : [])].map((name) => h("th", {}, name)),
    ["Partitions", "Keys", "Data"].map((name) => h("th", number, name)),
    [h("th", {}, "Load"), h("th", {}, "Disk"), h("th", number, "Scrub age")],
    hasPoints ? [h("th", number, "Recovery point")] : [],
    [h("th", number, "Uptime"), h("th", {}, "Version")],
  ];
  return rows.length > 0 ? table("Nodes", headings.flat(), rows) : emptyState("No node matches");
}

/** @type {(label: string, value: number, max: number, text: string, tone?: string) => HTMLElement} */
const meter = (label, value, max, text, tone) => h("span", { class: "meter" }, bar(label, value, max, tone), text);

/** @param {ClusterNode} node */
function scrubAge({ status }) {
  if (!status) {
    return "–";
  }
  const { ageMillis, percent, findings } = status.scrub;
  const title = `The current round is at ${percent} %. Findings: ${count(findings)}.`;
  return h("span", { title }, duration(ageMillis));
}

/** @param {ClusterNode} node */
function pointAge({ status }) {
  if (!status?.points?.kept) {
    return "–";
  }
  const { kept, ageMillis } = status.points;
  return h("span", { title: `Recovery points at this node: ${count(kept)}.` }, `${duration(ageMillis)} ago`);
}

/** @param {ClusterNode} node */
function diskMeter({ status, diskLow }) {
  if (!status || status.diskTotalBytes <= 0) {
    return "–";
  }
  const { diskFreeBytes: free, diskTotalBytes: total } = status;
  return meter("Disk in use", total - free, total, `${size(free)} free`, diskLow ? "critical" : "neutral");
}
