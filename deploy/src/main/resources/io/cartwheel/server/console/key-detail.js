// One key: its contents, the merge if it has siblings, its replicas and its settings.

import { getKey, getReplicas } from "./api.js";
import { hexDump, showBytes, utf8, wrapped } from "./bytes.js";
import { h, patch } from "./dom.js";
import { duration, plural, size, typeName } from "./format.js";
import { mergeForm } from "./merge.js";
import { policyCard } from "./policy.js";
import { replicasCard } from "./replicas.js";
import { badge, button, emptyState, failure, muted, notice, table } from "./widgets.js";

/** @import {Bytes, KeyContents, KeyId} from "./api.js" */

/**
 * @param {Node} placeholder shown while no key is selected
 * @param {() => void} onMerged
 */
export function keyDetail(placeholder, onMerged) {
  const element = h("div", { id: "detail", class: "stack" });

  /** Counts the calls of `show`, so that a slow answer does not replace a later one. */
  let calls = 0;

  /** @type {(id: KeyId | null, isAfterMerge?: boolean) => Promise<void>} */
  async function show(id, isAfterMerge = false) {
    const call = ++calls;
    if (!id) {
      element.replaceChildren(h("section", { class: "card" }, placeholder));
      return;
    }
    element.ariaBusy = "true";
    // The replicas first, because the read repairs them. They can be seen even where the read finds no quorum.
    const [replicas] = await Promise.allSettled([getReplicas(id)]);
    const [contents] = await Promise.allSettled([getKey(id)]);
    if (call !== calls) {
      return;
    }
    const afterMerge = () => {
      onMerged();
      show(id, true);
    };
    const title = h("h2", { class: "key-name", tabindex: -1 }, showBytes(wrapped(id.key)));
    element.replaceChildren(
      h(
        "section",
        { class: "card" },
        h(
          "header",
          {},
          title,
          button("Reload", () => show(id)),
        ),
        contents.status === "rejected"
          ? failure("Cannot read the key", contents.reason)
          : [
              facts(id, contents.value),
              isAfterMerge && mergeOutcome(contents.value),
              body(id, contents.value, afterMerge),
            ],
      ),
      replicas.status === "rejected"
        ? failure("Cannot ask the replicas", replicas.reason)
        : replicasCard(replicas.value),
      ...(replicas.status === "fulfilled" ? [policyCard(replicas.value.policy)] : []),
    );
    element.ariaBusy = "false";
    // Takes the keyboard past the list, and a narrow screen down to the key.
    title.focus();
  }

  return { element, show };
}

/** @param {KeyContents} contents */
function mergeOutcome({ type, siblings }) {
  if (type !== "string") {
    return notice("warning", "The merge is written, but the key has been deleted or replaced meanwhile.");
  }
  return siblings.length > 1
    ? notice("warning", "The merge is written. Another client wrote meanwhile, and its value was kept as a sibling.")
    : notice("ok", "The siblings are merged.");
}

/** @type {(id: KeyId, contents: KeyContents) => HTMLElement | null} */
function facts(id, { type, ttlMillis, siblings, nouns, size: amount }) {
  if (type === "none") {
    return null;
  }
  return h(
    "p",
    { class: "facts" },
    badge(typeName(type), "accent"),
    siblings.length > 1 && badge(plural(siblings.length, "sibling"), "warning"),
    muted(nouns ? plural(amount, ...nouns) : size(amount)),
    muted(ttlMillis < 0 ? "no expiry" : `expires in ${duration(ttlMillis)}`),
    muted(`database ${id.database}`),
  );
}

/** @type {(id: KeyId, contents: KeyContents, afterMerge: () => void) => HTMLElement} */
function body(id, contents, afterMerge) {
  const [first, second] = contents.siblings;
  if (first && contents.showsFirst) {
    return documents(contents);
  }
  if (second) {
    return mergeForm(id, contents, afterMerge);
  }
  if (first) {
    return stringValue(first.value);
  }
  return contents.columns.length > 0
    ? elements(id, contents)
    : emptyState("This key does not exist", "It may have expired or been deleted.");
}

/** @param {KeyContents} contents */
function documents({ siblings }) {
  return h(
    "div",
    { class: "stack" },
    siblings.length > 1 &&
      notice("warning", "These documents were written concurrently. Clients see the first; a write drops the others."),
    siblings.map(({ value }, index) =>
      h(
        "div",
        { class: "value", tabindex: 0, role: "region", "aria-label": `Document ${index + 1}` },
        showBytes(value, true),
      ),
    ),
  );
}

/** @param {Bytes} value */
function stringValue(value) {
  const block = h("div", { class: "value", tabindex: 0, role: "region", "aria-label": "Value" });
  /** @param {boolean} asHex */
  const render = (asHex) => {
    block.replaceChildren(asHex ? hexDump(value) : showBytes(value, true));
    text.ariaPressed = String(!asHex);
    hex.ariaPressed = String(asHex);
  };
  const text = button("Text", () => render(false));
  const hex = button("Hex", () => render(true));
  render(utf8(value) === null);
  return h("div", {}, h("div", { class: "segmented" }, text, hex), block);
}

/**
 * The rows of all pages so far. They get a column for their own expiry if any has one.
 * @type {(columns: string[], pages: KeyContents[]) => HTMLElement}
 */
function elementsTable(columns, pages) {
  const all = pages.flatMap(({ rows, rowTtlMillis }) =>
    rows.map((cells, i) => ({ cells, ttl: rowTtlMillis[i] ?? -1 })),
  );
  const expires = all.some(({ ttl }) => ttl >= 0);
  return table(
    "Contents",
    (expires ? [...columns, "Expires"] : columns).map((name) => h("th", {}, name)),
    all.map(({ cells, ttl }) =>
      h(
        "tr",
        {},
        cells.map((cell) => h("td", {}, showBytes(cell))),
        expires && h("td", {}, muted(ttl < 0 ? "–" : `in ${duration(ttl)}`)),
      ),
    ),
  );
}

/** @type {(id: KeyId, contents: KeyContents) => HTMLElement} */
function elements(id, contents) {
  const { columns, cursor } = contents;
  const pages = [contents];
  const shown = h("div", {}, elementsTable(columns, pages));
  const problem = h("div");
  let next = cursor;
  const more = button("Load more", async () => {
    more.disabled = true;
    try {
      const page = await getKey(id, next ?? "0");
      pages.push(page);
      patch(shown, elementsTable(columns, pages));
      next = page.cursor;
      more.hidden = next === null;
      problem.replaceChildren();
    } catch (error) {
      problem.replaceChildren(failure("Cannot read more", error));
    }
    more.disabled = false;
  });
  more.hidden = next === null;
  return h("div", { class: "elements" }, shown, problem, more);
}
