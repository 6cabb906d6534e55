// Numbers and times as people read them.

const whole = new Intl.NumberFormat("en");
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** @param {number} value */
export const count = (value) => whole.format(value);

/** @param {number} value */
export const shortCount = (value) => compact.format(value);

/** @type {(value: number, noun: string, nouns?: string) => string} */
export const plural = (value, noun, nouns = `${noun}s`) => `${count(value)} ${value === 1 ? noun : nouns}`;

/** @param {number} bytes */
export function size(bytes) {
  const units = ["B", "KB", "MB", "GB", "TB", "PB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${threeDigits.format(bytes / 1024 ** power)} ${units[power]}`;
}

/** @param {number} micros */
export function latency(micros) {
  if (micros < 1_000) {
    return `${Math.round(micros)} µs`;
  }
  return micros < 1e6 ? `${threeDigits.format(micros / 1e3)} ms` : `${threeDigits.format(micros / 1e6)} s`;
}

/** @param {number} millis */
export function duration(millis) {
  const seconds = Math.round(millis / 1000);
  if (seconds < 120) {
    return `${seconds} s`;
  }
  if (seconds < 7_200) {
    return `${Math.round(seconds / 60)} min`;
  }
  return seconds < 172_800 ? `${Math.round(seconds / 3_600)} h` : `${count(Math.round(seconds / 86_400))} days`;
}

/** @param {number} millis since 1970 */
export const timeOfDay = (millis) => new Date(millis).toLocaleTimeString("en", { hourCycle: "h23" });

/** @param {number} millis since 1970 */
export const dateAndTime = (millis) =>
  `${new Date(millis).toLocaleDateString("en", { month: "short", day: "numeric" })}, ${timeOfDay(millis)}`;

/** @param {number} millis since 1970 */
export const preciseTime = (millis) => `${dateAndTime(millis)}.${String(millis % 1000).padStart(3, "0")}`;

/** TYPE answers with the names of Redis's modules. */
const TYPE_NAMES = new Map([
  ["ReJSON-RL", "JSON"],
  ["MBbloom--", "Bloom filter"],
]);

/** @param {string} type as TYPE answers */
export const typeName = (type) => TYPE_NAMES.get(type) ?? type;

/** @type {<T>(items: T[], value: (item: T) => number) => number} */
export const sum = (items, value) => items.reduce((total, item) => total + value(item), 0);
