// Small pieces that several pages use.

import { h, svg } from "./dom.js";

/** @import {Child} from "./dom.js" */

const ICONS = {
  overview: "M3 12h4l3-8 4 16 3-8h4",
  ring: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zm0 5a4 4 0 1 0 0 8 4 4 0 0 0 0-8zm0-5v5m3.5 6 4.3 2.5M8.5 14l-4.3 2.5",
  keys: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zm3.2 1.3L20 3.5m-3.5 3.5 3 3m-5.5-.5 2 2",
  conflicts: "M12 21v-6c0-4-7-4-7-9V3m7 12c0-4 7-4 7-9V3M2.5 5.5 5 3l2.5 2.5m9 0L19 3l2.5 2.5",
  hotkeys: "M12 3c1 4 6 6 6 12a6 6 0 0 1-12 0c0-2 1-4 2.5-5 0 2 1 3 2 3 0-3-.5-7 1.5-10z",
  slowlog: "M12 5a8 8 0 1 0 0 16 8 8 0 0 0 0-16zm0 4v4l2.5 2M9.5 2h5",
  theme: "M12 3a9 9 0 1 0 9 9 7 7 0 0 1-9-9z",
  ok: "M5 12.5 10 17l9-10",
  neutral: "M6 12h.1M12 12h.1M18 12h.1",
  warning: "M12 6v8m0 4v.1",
  critical: "M7 7l10 10M17 7 7 17",
};

/** @param {keyof typeof ICONS} name */
export const icon = (name) =>
  svg("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, svg("path", { d: ICONS[name] }));

/** @type {(title: string, subtitle: string) => HTMLElement} */
export const pageHeading = (title, subtitle) =>
  h("header", { class: "page-heading" }, h("h1", {}, title), h("p", {}, subtitle));

/** @type {(title: string, aside: Child, ...body: (Child | Child[])[]) => HTMLElement} */
export const card = (title, aside, ...body) =>
  h("section", { class: "card" }, h("header", {}, h("h2", {}, title), aside), ...body);

/** @type {(text: string, tone?: string) => HTMLElement} */
export const badge = (text, tone = "neutral") => h("span", { class: `badge ${tone}` }, text);

/** @type {(...text: Child[]) => HTMLElement} */
export const muted = (...text) => h("span", { class: "muted" }, ...text);

/** @type {(title: string, detail?: string) => HTMLElement} */
export const emptyState = (title, detail = "") =>
  h("div", { class: "empty" }, h("strong", {}, title), h("p", {}, detail));

/** @type {(tone: string, ...text: Child[]) => HTMLElement} */
export const notice = (tone, ...text) =>
  h("p", { class: `notice ${tone}`, role: tone === "critical" ? "alert" : "status" }, ...text);

/** @type {(action: string, error: unknown) => HTMLElement} */
export const failure = (action, error) =>
  notice("critical", `${action}: ${error instanceof Error ? error.message : error}.`);

/** @type {(label: string, value: number, max: number, tone?: string) => HTMLElement} */
export const bar = (label, value, max, tone = "") =>
  h("progress", { class: tone, value, max: Math.max(1, max), "aria-label": label });

/** @type {(label: string, onClick: () => void) => HTMLButtonElement} */
export function button(label, onClick) {
  const element = h("button", { type: "button" }, label);
  element.addEventListener("click", onClick);
  return element;
}

/**
 * A table that scrolls inside its card, also by keyboard.
 * @param {string} label
 * @param {Child[]} headings the `th` elements
 * @param {Node[]} rows
 */
export const table = (label, headings, rows) =>
  h(
    "div",
    { class: "table", tabindex: 0, role: "region", "aria-label": label },
    h("table", {}, h("thead", {}, h("tr", {}, headings)), h("tbody", {}, rows)),
  );
