// What each replica holds of one key, side by side.

import { showBytes } from "./bytes.js";
import { h } from "./dom.js";
import { preciseTime } from "./format.js";
import { nodeLink } from "./nodes.js";
import { badge, card, muted } from "./widgets.js";

/** @import {Replica, Replicas, Version} from "./api.js" */

const STATES = {
  current: { label: "Current", tone: "ok" },
  behind: { label: "Behind", tone: "warning" },
  silent: { label: "No answer", tone: "critical" },
};

/** @param {Replicas} key */
export function replicasCard({ slot, partition, replicas }) {
  const digests = new Set(
    replicas.filter(({ role }) => role === "owner").flatMap((owner) => owner.elementsDigest ?? []),
  );
  return card(
    "Replicas",
    muted(`slot ${slot} · partition ${partition}`),
    h(
      "div",
      { class: "side-by-side" },
      replicas.map((replica) => column(replica, replicas, digests.size > 1)),
    ),
  );
}

/** @type {(replica: Replica, all: Replica[], elementsDiffer: boolean) => HTMLElement} */
function column({ node, role, state, versions, elementsDigest, hintsFor }, all, elementsDiffer) {
  const { label, tone } = STATES[state];
  const holders = all.filter((other) => other.hintsFor.includes(node)).map((other) => other.node);
  return h(
    "section",
    { class: "panel replica", "data-node": node },
    h("h3", {}, h("a", { href: nodeLink(node) }, node), role === "owner" ? badge(label, tone) : badge("Fallback")),
    versions.map(versionOf),
    state !== "silent" && versions.length === 0 && muted("Holds no version of this key."),
    elementsDigest && muted(`Digest of the elements: ${elementsDigest} `, elementsDiffer && badge("Differ", "warning")),
    hintsFor.length > 0 && h("p", { class: "notice warning" }, `Holds a hint for ${hintsFor.join(", ")}`),
    holders.length > 0 && h("p", { class: "notice warning" }, `A hint waits on ${holders.join(", ")}`),
  );
}

/** @param {Version} version */
const versionOf = ({ dot, timeMillis, kind, value }) =>
  h(
    "div",
    { class: "version" },
    h("div", {}, value ? showBytes(value) : badge(kind)),
    muted(preciseTime(timeMillis)),
    h("span", { class: "muted bytes", title: "The dot, which names this write" }, dot),
  );
