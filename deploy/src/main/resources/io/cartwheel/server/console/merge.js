// The siblings of a key side by side, and the form that replaces them with one value.

import { merge } from "./api.js";
import { isWhole, omission, showBytes, utf8, visibleText } from "./bytes.js";
import { h } from "./dom.js";
import { preciseTime, size } from "./format.js";
import { badge, button, failure, muted } from "./widgets.js";

/** @import {KeyContents, KeyId, Sibling} from "./api.js" */

/**
 * How many items all lists have in common at their start.
 * @param {string[][]} lists
 */
function commonStart([first = [], ...others]) {
  const index = first.findIndex((item, at) => others.some((list) => list[at] !== item));
  return index < 0 ? first.length : index;
}

/**
 * The values, each with the part marked that lies between what all begin and end with.
 * @param {Sibling[]} siblings
 */
function withDifferences(siblings) {
  const texts = siblings.map(({ value }) => utf8(value));
  if (texts.includes(null)) {
    return siblings.map(({ value }) => showBytes(value, true));
  }
  const words = texts.map((text) => text?.match(/\w+|\W/gu) ?? []);
  const start = commonStart(words);
  const end = commonStart(words.map((list) => list.slice(start).reverse()));
  return siblings.map(({ value }, index) => {
    const list = words[index] ?? [];
    /** @type {(from: number, to: number) => (Node | string)[]} */
    const part = (from, to) => visibleText(list.slice(from, to).join(""), true);
    const stop = list.length - end;
    return h(
      "span",
      { class: "bytes" },
      part(0, start),
      h("mark", {}, part(start, stop)),
      part(stop, list.length),
      omission(value),
    );
  });
}

/**
 * The text of a value if the editor would give it back unchanged. A text area drops carriage returns.
 * @param {Sibling} sibling
 */
function editableText({ value }) {
  const text = isWhole(value) ? utf8(value) : null;
  return text?.includes("\r") ? null : text;
}

/** @type {(id: KeyId, contents: KeyContents, afterMerge: () => void) => HTMLElement} */
export function mergeForm(id, contents, afterMerge) {
  const { siblings } = contents;
  const refusal = contents.merge?.refusal ?? null;
  const disabled = refusal !== null;
  const choice = () => h("input", { type: "radio", name: "choice", required: true, disabled });
  const keepChoices = siblings.map(choice);
  const editChoice = choice();
  const editor = h("textarea", { rows: 4, spellcheck: "false", "aria-label": "Merged value", disabled });
  const submit = h("button", { class: "primary", disabled }, "Merge siblings");
  const problem = h("div");
  const latest = Math.max(...siblings.map(({ timeMillis }) => timeMillis ?? 0));
  const values = withDifferences(siblings);

  const columns = siblings.map((sibling, index) => {
    const { value, timeMillis } = sibling;
    const text = editableText(sibling);
    const edit = () => {
      editor.value = text ?? "";
      editChoice.checked = true;
      editor.focus();
    };
    return h(
      "section",
      { class: "panel sibling" },
      h("h3", {}, `Sibling ${index + 1}`, timeMillis === latest && badge("Latest", "accent")),
      muted(timeMillis !== null && `${preciseTime(timeMillis)} · `, size(value.length)),
      h(
        "div",
        { class: "value", tabindex: 0, role: "region", "aria-label": `Sibling ${index + 1}` },
        values[index] ?? null,
      ),
      h(
        "footer",
        {},
        h("label", {}, keepChoices[index] ?? null, "Keep this value"),
        text !== null && !disabled && button("Edit a copy", edit),
      ),
    );
  });

  const form = h(
    "form",
    { class: "merge" },
    h("div", { class: "side-by-side" }, columns),
    h("section", { class: "panel" }, h("label", {}, editChoice, "Write a merged value"), editor),
    problem,
    h("footer", {}, submit, muted(refusal ?? "Replaces only the siblings shown here, and keeps the key's expiry.")),
  );
  editor.addEventListener("input", () => {
    editChoice.checked = true;
  });
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    submit.disabled = true;
    try {
      const kept = keepChoices.findIndex((radio) => radio.checked);
      await merge(id, contents, kept >= 0 ? kept : new TextEncoder().encode(editor.value));
      afterMerge();
    } catch (error) {
      problem.replaceChildren(failure("The merge failed", error));
      submit.disabled = false;
    }
  });
  return form;
}
