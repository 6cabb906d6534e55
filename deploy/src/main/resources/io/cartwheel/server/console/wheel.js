// Draws the ring. The rim has an arc for each node, as long as its share. Inside lie the partitions in the order of
// their slots, with one track for each copy.

import { svg } from "./dom.js";
import { count, plural, sum } from "./format.js";
import { nodeLink, stateOf } from "./nodes.js";

/** @import {ClusterNode, Ring} from "./api.js" */

/** More colours cannot be told apart. Larger clusters are drawn in one, and explored by selecting a node. */
const COLOURS = 8;

const RIM = { radius: 184, width: 28 };
const TRACKS = { outer: 162, inner: 108, maxPitch: 18 };
const MOVING_RADIUS = 102;

/** In turns. However many partitions there are, the mark of one stays visible. */
const MIN_MARK = 0.002;

/** About how wide a letter on the rim is. */
const LETTER_WIDTH = 8;

/** @type {(index: number, nodes: number) => string} */
export const colourOf = (index, nodes) => `colour-${nodes <= COLOURS ? index : 0}`;

/**
 * A path along a circle. Turns count clockwise from the top.
 * @type {(radius: number, fromTurn: number, toTurn: number) => string}
 */
function arc(radius, fromTurn, toTurn) {
  const point = (/** @type {number} */ turn) =>
    `${(radius * Math.sin(2 * Math.PI * turn)).toFixed(2)} ${(-radius * Math.cos(2 * Math.PI * turn)).toFixed(2)}`;
  // In two halves, because one arc cannot be a full circle.
  const curve = `A${radius} ${radius} 0 0 ${toTurn >= fromTurn ? 1 : 0}`;
  return `M${point(fromTurn)}${curve} ${point((fromTurn + toTurn) / 2)}${curve} ${point(toTurn)}`;
}

/** @type {(radius: number, partition: number, ring: Ring) => string} */
function mark(radius, partition, { owners }) {
  const from = partition / owners.length;
  return arc(radius, from, from + Math.max(MIN_MARK, 0.6 / owners.length));
}

/** @type {(text: string, letters: number) => string} */
const shortened = (text, letters) => (text.length > letters ? `${text.slice(0, letters - 1)}…` : text);

/**
 * A node's arc of the rim, with its name if there is room.
 * @type {(id: string, name: string, fromTurn: number, toTurn: number) => (Element | false)[]}
 */
function rim(id, name, fromTurn, toTurn) {
  const letters = Math.floor(((toTurn - fromTurn) * 2 * Math.PI * RIM.radius) / LETTER_WIDTH);
  // Text follows the direction of its path, and would stand on its head in the lower half.
  const isLow = Math.abs((fromTurn + toTurn) / 2 - 0.5) < 0.25;
  const d = isLow ? arc(RIM.radius, toTurn, fromTurn) : arc(RIM.radius, fromTurn, toTurn);
  return [
    svg("path", { id, class: "rim", d, "stroke-width": RIM.width }),
    letters >= Math.min(name.length, 12) &&
      svg("text", { dy: 4.5 }, svg("textPath", { href: `#${id}`, startOffset: "50%" }, shortened(name, letters))),
  ];
}

/**
 * @param {ClusterNode[]} nodes the members
 * @param {Ring} ring
 * @param {ClusterNode | undefined} selected
 */
export function wheel(nodes, ring, selected) {
  const copies = Math.max(1, ...ring.owners.map((owners) => owners.length));
  const pitch = Math.min(TRACKS.maxPitch, (TRACKS.outer - TRACKS.inner) / copies);
  const radiusOf = (/** @type {number} */ copy) => TRACKS.outer - pitch * (copy + 0.5);
  const trackWidth = { "stroke-width": pitch * 0.75 };

  /** @type {Map<string | undefined, string>} */
  const marks = new Map();
  ring.owners.forEach((owners, partition) => {
    owners.forEach((owner, copy) => {
      marks.set(ring.nodes[owner], (marks.get(ring.nodes[owner]) ?? "") + mark(radiusOf(copy), partition, ring));
    });
  });

  const allCopies = sum(nodes, (node) => node.partitions) || 1;
  const gap = nodes.length === 1 ? 0 : Math.min(0.004, 0.2 / nodes.length);
  let turn = 0;
  const groups = nodes.map((node, index) => {
    const from = turn;
    turn += node.partitions / allCopies;
    const { label, tone } = stateOf(node);
    const colour = tone === "critical" ? tone : colourOf(index, nodes.length);
    const emphasis = node === selected ? "selected" : selected ? "faded" : "";
    // The table of nodes has the same links for the keyboard.
    return svg(
      "a",
      { href: node === selected ? "#/ring" : nodeLink(node.name), tabindex: -1, class: `${colour} ${emphasis}` },
      svg("title", {}, `${node.name}: ${label}, ${plural(node.partitions, "partition")}`),
      rim(`rim-${index}`, node.name, from + gap / 2, Math.max(from + gap / 2, turn - gap / 2)),
      svg("path", { class: "marks", d: marks.get(node.name) ?? "", ...trackWidth }),
    );
  });

  const description = `${plural(ring.owners.length, "partition")} on ${plural(nodes.length, "node")}`;
  const kind = nodes.length > COLOURS ? "wheel crowded" : "wheel";
  return svg(
    "svg",
    { class: kind, viewBox: "-200 -200 400 400", role: "img", "aria-label": description },
    Array.from({ length: copies }, (_, copy) => svg("circle", { r: radiusOf(copy), ...trackWidth })),
    groups,
    svg("path", { class: "moving", d: ring.moving.map((p) => mark(MOVING_RADIUS, p, ring)).join("") }),
    selected
      ? hub(count(selected.partitions), `of ${plural(ring.owners.length, "partition")}`, selected.name)
      : hub(count(ring.owners.length), "partitions", `${plural(copies, "copy", "copies")} each`),
  );
}

/** @type {(figure: string, unit: string, detail: string) => Element[]} */
const hub = (figure, unit, detail) => [
  svg("text", { class: "hub-figure", y: -4 }, figure),
  svg("text", { y: 18 }, unit),
  svg("text", { y: 37 }, shortened(detail, 22)),
];
