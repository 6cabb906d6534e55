// The effective settings of one key.

import { h } from "./dom.js";
import { badge, card, muted, table } from "./widgets.js";

/** @import {Policy} from "./api.js" */

/** @param {Policy} policy */
export function policyCard({ keyspace, settings, home, pending }) {
  const rows = Object.entries({ ...settings, home: home ?? "none" }).map(([name, value]) =>
    h("tr", {}, h("td", {}, name), h("td", {}, value, " ", pending.includes(name) && badge("Changing", "warning"))),
  );
  const headings = ["Setting", "In effect"].map((text) => h("th", { scope: "col" }, text));
  return card("Settings", muted(`from keyspace ${keyspace}`), table("Effective settings", headings, rows));
}
