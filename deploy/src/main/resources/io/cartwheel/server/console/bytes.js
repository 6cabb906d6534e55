// Shows keys and values, which are arbitrary bytes.

import { h } from "./dom.js";
import { size } from "./format.js";

/** @import {Bytes} from "./api.js" */

/** Control characters, and those that are invisible or reorder text, by which one key could pass for another. */
const HIDDEN_IN_LINE = /([\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+)/u;
const HIDDEN_IN_BLOCK = /((?:(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}])+)/u;
const NOT_PRINTABLE_ASCII = /([^ -~]+)/;

const HEX_COLUMNS = 16;

/** @param {string} text with one character for each byte */
export const fromLatin1 = (text) => Uint8Array.from(text, (character) => character.charCodeAt(0));

/** @param {Bytes} bytes */
export const raw = (bytes) => fromLatin1(atob(bytes.base64));

/** @param {Bytes} bytes */
export const isWhole = (bytes) => atob(bytes.base64).length === bytes.length;

/** @type {(bytes: Uint8Array) => Bytes} */
export const wrapped = (bytes) => ({ base64: btoa(String.fromCharCode(...bytes)), length: bytes.length });

/**
 * The text, or null if the bytes are not UTF-8. A prefix may end in the middle of a character.
 * @param {Bytes} bytes
 */
export function utf8(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(raw(bytes), { stream: !isWhole(bytes) });
  } catch {
    return null;
  }
}

/** @param {number} byte */
const hex = (byte) => byte.toString(16).padStart(2, "0");

/** @type {(text: string, hidden: RegExp, encode: (run: string) => Uint8Array) => (Node | string)[]} */
const withEscapes = (text, hidden, encode) =>
  text
    .split(hidden)
    .map((run, index) =>
      index % 2 === 0 ? run : h("span", { class: "escape" }, Array.from(encode(run), (b) => `\\x${hex(b)}`).join("")),
    );

/**
 * Text in which what cannot be seen is written as `\xNN`.
 * @param {string} text
 * @param {boolean} keepLines whether line breaks and tabs stay as they are
 */
export const visibleText = (text, keepLines) =>
  withEscapes(text, keepLines ? HIDDEN_IN_BLOCK : HIDDEN_IN_LINE, (run) => new TextEncoder().encode(run));

/** @param {Bytes} bytes */
export const omission = (bytes) => !isWhole(bytes) && h("span", { class: "omitted" }, `… ${size(bytes.length)} in all`);

/** @type {(bytes: Bytes, keepLines?: boolean) => HTMLElement} */
export function showBytes(bytes, keepLines = false) {
  const text = utf8(bytes);
  return h(
    "span",
    { class: "bytes" },
    text === null ? withEscapes(atob(bytes.base64), NOT_PRINTABLE_ASCII, fromLatin1) : visibleText(text, keepLines),
    bytes.length === 0 && h("span", { class: "omitted" }, "empty"),
    omission(bytes),
  );
}

/** @param {Bytes} bytes */
export function hexDump(bytes) {
  const all = raw(bytes);
  const lines = [];
  for (let offset = 0; offset < all.length; offset += HEX_COLUMNS) {
    const row = [...all.subarray(offset, offset + HEX_COLUMNS)];
    const digits = row.map(hex).join(" ");
    const characters = String.fromCharCode(...row).replace(/[^ -~]/g, ".");
    lines.push(`${offset.toString(16).padStart(6, "0")}  ${digits.padEnd(3 * HEX_COLUMNS)} ${characters}\n`);
  }
  return h("span", { class: "bytes hex" }, lines.join(""), omission(bytes));
}
