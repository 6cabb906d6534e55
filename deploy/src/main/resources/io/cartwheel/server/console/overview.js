// Overview: the cluster's health, its main figures, and its traffic.

import { arrivalsCard } from "./activity.js";
import { chart } from "./chart.js";
import { doctorCard } from "./doctor.js";
import { h, patch } from "./dom.js";
import { count, latency, plural, shortCount, size, sum } from "./format.js";
import { gatewaysCard } from "./gateways.js";
import { conflictCount, gatewayLoad, members, nodeLink, stateOf } from "./nodes.js";
import { badge, card, emptyState, icon, muted, pageHeading, table } from "./widgets.js";

/** @import {Cluster, ClusterNode, Health, Site} from "./api.js" */

/** With more nodes, each is a small square without text. */
const MAX_NAMED_NODES = 8;

/** @returns {import("./route.js").Page} */
export function overviewPage() {
  const health = h("div", { id: "health", role: "status" });
  const doctor = doctorCard();
  const arrivals = h("div", { id: "arrivals", hidden: true });
  const figures = h("div", { class: "figures" });
  const nodes = h("div");
  const gateways = gatewaysCard();
  const site = h("div", { id: "site" });
  const caches = h("div", { id: "caches" });
  const charts = [
    chart("Requests", [{ label: "per second", tone: "accent", value: (s) => s.requestsPerSecond }], {
      format: shortCount,
    }),
    chart(
      "Latency",
      [
        { label: "p50", tone: "colour-1", value: (s) => s.p50Micros },
        { label: "p99", tone: "colour-0", value: (s) => s.p99Micros },
        { label: "p99.9", tone: "colour-2", value: (s) => s.p999Micros },
      ],
      { format: latency, logarithmic: true },
    ),
    chart("Errors", [{ label: "per second", tone: "critical", value: (s) => s.errorsPerSecond }], {
      format: shortCount,
    }),
  ];
  return {
    element: h(
      "div",
      { class: "stack" },
      pageHeading("Overview", "Health and traffic of the whole cluster."),
      health,
      figures,
      doctor.element,
      arrivals,
      h("div", { class: "two-columns" }, ...charts.map(({ element }) => element), nodes),
      gateways.element,
      site,
      caches,
    ),
    onSession: doctor.refresh,
    onCluster(cluster, session) {
      patch(health, healthBanner(cluster.health));
      patch(figures, mainFigures(cluster));
      const arriving = arrivalsCard(cluster);
      arrivals.hidden = arriving === null;
      patch(arrivals, arriving);
      patch(nodes, nodesCard(cluster));
      gateways.show(cluster.gateways, session);
      site.hidden = cluster.site === null;
      patch(site, cluster.site ? siteCard(cluster.site) : []);
      caches.hidden = cluster.caches.length === 0;
      patch(caches, caches.hidden ? [] : cachesCard(cluster));
      for (const { show } of charts) {
        show(cluster.samples);
      }
    },
    dispose() {
      for (const { dispose } of charts) {
        dispose();
      }
    },
  };
}

/** @param {Health} health */
function healthBanner({ level, summary, findings }) {
  const items = findings.map((text) => h("li", {}, text));
  return h(
    "section",
    { class: `health ${level}` },
    h("span", { class: "symbol" }, icon(level)),
    h("div", {}, h("h2", {}, summary), items.length > 0 && h("ul", {}, items)),
  );
}

/** @param {Cluster} cluster */
function mainFigures(cluster) {
  const all = members(cluster);
  const up = all.filter((node) => node.reachable).length;
  const total = (/** @type {(node: ClusterNode) => number} */ value) => sum(all, value);
  const hints = sum(cluster.hints, (backlog) => backlog.pending);
  const conflicts = conflictCount(cluster);
  /** @type {(label: string, value: string, detail: string, page: string) => HTMLElement} */
  const figure = (label, value, detail, page) =>
    h("a", { class: "figure", href: `#/${page}` }, muted(label), h("strong", {}, value), muted(detail));
  return [
    figure(
      "Nodes up",
      `${up} / ${all.length}`,
      plural(
        sum([...all, ...cluster.gateways], (n) => n.status?.clients ?? 0),
        "client",
      ),
      "ring",
    ),
    figure("Keys", cluster.keys === null ? "–" : shortCount(cluster.keys), "in all databases", "keys"),
    figure("Data", size(total((n) => n.bytes)), "on all nodes' disks", "ring"),
    figure("Conflicts", count(conflicts), `${conflicts === 1 ? "key" : "keys"} with siblings`, "conflicts"),
    figure("Hints", shortCount(hints), `${hints === 1 ? "write" : "writes"} to hand over`, "ring"),
  ];
}

/** @param {Cluster} cluster */
function cachesCard({ caches }) {
  const headings = ["Keyspace", "Fullest node", "Limit per node", "Hit rate"].map((text) => h("th", {}, text));
  const rows = caches.map(({ name, bytes, limitBytes, hits, misses }) => {
    const hitRate = hits + misses === 0 ? "–" : `${((100 * hits) / (hits + misses)).toFixed(1)} %`;
    const cells = [name, size(bytes), size(limitBytes), hitRate].map((text) => h("td", {}, text));
    return h("tr", {}, cells);
  });
  return card("Caches", muted("Hits since the nodes started"), table("Caches", headings, rows));
}

/** @param {Site} own */
function siteCard({ name, state, homes }) {
  const headings = ["Keyspace", "Database", "Home"].map((text) => h("th", {}, text));
  const rows = homes.map(({ database, prefix, site, nextSite }) => {
    const present = site === name ? `${site} (this site)` : site;
    const home = nextSite === null ? present : `${present}, moving to ${nextSite}`;
    const cells = [prefix || "default", String(database ?? "all"), home].map((text) => h("td", {}, text));
    return h("tr", {}, cells);
  });
  const body = rows.length > 0 ? table("Homes", headings, rows) : emptyState("No keyspace has a home");
  return card(`Site ${name}`, badge(state, state === "active" ? "ok" : "neutral"), body);
}

/** @param {Cluster} cluster */
function nodesCard(cluster) {
  const nodes = members(cluster);
  const named = nodes.length <= MAX_NAMED_NODES;
  const links = nodes.map((node) => {
    const { label, tone } = stateOf(node);
    const link = { href: nodeLink(node.name), "data-node": node.name, "data-state": tone };
    if (!named) {
      return h("a", { ...link, class: tone, title: `${node.name}: ${label}`, "aria-label": `${node.name}: ${label}` });
    }
    const load = node.reachable ? `${shortCount(node.requestsPerSecond)} req/s · ${size(node.bytes)}` : "";
    return h("a", link, h("strong", {}, node.name), muted(load), badge(label, tone));
  });
  return card(
    "Nodes",
    h("a", { href: "#/ring" }, "Ring"),
    h("div", { class: named ? "node-list" : "node-grid" }, links),
    gatewayLoad(cluster),
  );
}
