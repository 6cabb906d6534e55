// The background work of the cluster, with its progress: hints, repairs, moves, keyspace changes and imports.

import { h } from "./dom.js";
import { count, duration, plural, size, sum } from "./format.js";
import { inOrder, isRefilling, nodeLink } from "./nodes.js";
import { badge, bar, card, muted } from "./widgets.js";

/** @import {Cluster, ClusterNode, HintBacklog} from "./api.js" */
/** @typedef {{text: string, detail: string, done: number, total: number, tone?: string}} Task */

/** Further tasks of one kind are only counted. */
const MAX_TASKS = 4;

/** @type {Record<string, string>} */
const KEYSPACE_STEPS = {
  prepare: "Adding owners",
  joint: "Switching to joint quorums",
  drain: "Ending older requests",
  deliver: "Delivering hints",
  copy: "Copying rows",
  commit: "Committing",
  release: "Switching to the new settings",
};

/** @param {Cluster} cluster */
export function activityCard(cluster) {
  const repaired = sum(cluster.nodes, (node) => node.status?.rowsRepaired ?? 0);
  const hints = cluster.hints.map((backlog) => hintTask(backlog, cluster.nodes));
  return card(
    "Background work",
    null,
    h(
      "div",
      { class: "activities" },
      activity("Hints", hints, "No node holds writes for another."),
      activity(
        "Repairs",
        cluster.nodes.flatMap(repairTasks),
        `No copy waits for repair. ${plural(repaired, "row")} repaired.`,
      ),
      activity("Moves", moveTasks(cluster), "Every partition is where it belongs."),
      activity("Keyspaces", keyspaceTasks(cluster), "No keyspace is changing."),
      activity("Imports", cluster.nodes.flatMap(importTasks), "No import has been started."),
    ),
  );
}

/**
 * The nodes that do not have their data yet; null if there are none.
 * @param {Cluster} cluster
 */
export function arrivalsCard(cluster) {
  const rows = inOrder(cluster.nodes)
    .filter((node) => node.role === "waiting" || isRefilling(node))
    .map((node) =>
      h(
        "a",
        { href: nodeLink(node.name), "data-arrival": node.name },
        h("strong", {}, node.name),
        node.role === "waiting"
          ? [muted("owns no data until it is joined"), badge("Waiting")]
          : [muted(repairTasks(node)[0]?.detail ?? "fetching its data"), badge("Refilling", "warning")],
      ),
    );
  return rows.length === 0 ? null : card("Waiting nodes and refills", null, h("div", { class: "node-list" }, rows));
}

/** @type {(title: string, tasks: Task[], whenIdle: string) => HTMLElement} */
function activity(title, tasks, whenIdle) {
  const isActive = tasks.some((task) => !task.tone || task.tone === "warning");
  return h(
    "section",
    { "data-activity": title },
    h("h3", {}, title, isActive ? badge("Active", "accent") : badge("Idle")),
    tasks.length === 0 && muted(whenIdle),
    tasks
      .slice(0, MAX_TASKS)
      .map(({ text, detail, done, total, tone }) =>
        h("div", { class: "task" }, h("span", {}, text), muted(detail), bar(text, done, total, tone)),
      ),
    tasks.length > MAX_TASKS && muted(`and ${plural(tasks.length - MAX_TASKS, "more node")}`),
  );
}

/** @type {(backlog: HintBacklog, nodes: ClusterNode[]) => Task} */
function hintTask({ target, pending, peak, paused }, nodes) {
  const task = { text: `${plural(pending, "hint")} for ${target}`, done: peak - pending, total: peak };
  if (!nodes.some((node) => node.name === target && node.reachable)) {
    return { ...task, detail: "waiting for the node", tone: "warning" };
  }
  return paused
    ? { ...task, detail: "delivery is paused", tone: "warning" }
    : { ...task, detail: `${count(peak - pending)} delivered` };
}

/** @type {(node: ClusterNode) => Task[]} */
function repairTasks(node) {
  const { name, partitions, status } = node;
  const text = isRefilling(node) ? `Refill of ${name}` : name;
  if (!status?.partitionsNotCurrent) {
    return [];
  }
  const done = Math.max(0, partitions - status.partitionsNotCurrent);
  return [{ text, detail: `${count(done)} of ${plural(partitions, "partition")} current`, done, total: partitions }];
}

/** @type {(cluster: Cluster) => Task[]} */
function moveTasks({ moves: { moved, left, millis, waitingFor } }) {
  if (left === 0) {
    return [];
  }
  const text = `${count(moved)} of ${plural(moved + left, "copy", "copies")} moved`;
  const task = { text, done: moved, total: moved + left };
  if (waitingFor.length > 0) {
    return [{ ...task, detail: `waiting for ${waitingFor.join(", ")}`, tone: "warning" }];
  }
  return [{ ...task, detail: moved > 0 ? `about ${duration((millis * left) / moved)} left` : "starting" }];
}

/** @type {(cluster: Cluster) => Task[]} */
function keyspaceTasks({ keyspaces, nodes }) {
  if (!keyspaces) {
    return [];
  }
  const { step, left, total, waitingFor } = keyspaces;
  const down = waitingFor.filter((name) => !nodes.some((node) => node.name === name && node.reachable));
  const task = { text: KEYSPACE_STEPS[step] ?? step, done: total - left, total };
  return down.length > 0
    ? [{ ...task, detail: `waiting for ${down.join(", ")}`, tone: "warning" }]
    : [{ ...task, detail: `${count(total - left)} of ${plural(total, "copy", "copies")} done` }];
}

/** @type {(node: ClusterNode) => Task[]} */
function importTasks({ name, status }) {
  const job = status?.importStatus;
  if (!job) {
    return [];
  }
  const secondsLeft = Number(job["seconds-left"]);
  const detail = [
    job["dry-run"] === "yes" && "dry run",
    job.error ?? job.state,
    job.state === "stalled" && job.waiting,
    plural(Number(job.written ?? 0), "key"),
    size(Number(job.bytes ?? 0)),
    job.state === "copying" && secondsLeft >= 0 && `about ${duration(1000 * secondsLeft)} left`,
    Number(job.problems) > 0 && plural(Number(job.problems), "problem"),
  ];
  const done = job.state === "done" || job.stage === "following" ? 100 : Math.max(0, Number(job.percent ?? 0));
  const tone = { done: "ok", stalled: "warning", stopped: "neutral", failed: "critical" }[job.state ?? ""];
  const text = `From ${job.source} on ${name}`;
  return [{ text, detail: detail.filter(Boolean).join(" · "), done, total: 100, ...(tone && { tone }) }];
}
