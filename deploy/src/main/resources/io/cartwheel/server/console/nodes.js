// What several pages say about nodes.

import { h } from "./dom.js";
import { plural, shortCount, sum } from "./format.js";

/** @import {Cluster, ClusterNode} from "./api.js" */

const byName = new Intl.Collator("en", { numeric: true });

/** @type {(nodes: ClusterNode[]) => ClusterNode[]} */
export const inOrder = (nodes) => nodes.toSorted((a, b) => byName.compare(a.name, b.name));

/** @param {Cluster} cluster */
export const members = (cluster) => inOrder(cluster.nodes.filter((node) => node.role !== "waiting"));

/** @param {Cluster} cluster */
export const conflictCount = (cluster) => sum(cluster.nodes, (node) => node.status?.conflicts ?? 0);

/** @param {ClusterNode} node */
export const isRefilling = (node) => node.status?.reasons.refilling !== undefined;

/** @param {string} name */
export const nodeLink = (name) => `#/ring?node=${encodeURIComponent(name)}`;

/** @type {(node: ClusterNode) => {label: string, tone: "ok" | "warning" | "critical" | "neutral"}} */
export function stateOf(node) {
  if (node.role === "waiting") {
    return { label: "Not joined", tone: "neutral" };
  }
  if (!node.reachable) {
    return { label: "Down", tone: "critical" };
  }
  if (node.badge) {
    return { label: node.badge.label, tone: "warning" };
  }
  return node.role === "leaving" ? { label: "Leaving", tone: "warning" } : { label: "Up", tone: "ok" };
}

/**
 * A member's rate covers only its own clients, so a list of members needs this note beside it.
 * @param {Cluster} cluster
 */
export function gatewayLoad(cluster) {
  const gateways = cluster.gateways.filter((gateway) => gateway.reachable);
  const rate = sum(gateways, (gateway) => gateway.requestsPerSecond);
  const text = `Plus ${shortCount(rate)} req/s through ${plural(gateways.length, "gateway")}`;
  return gateways.length > 0 && h("p", { class: "caption gateway-load" }, text);
}
