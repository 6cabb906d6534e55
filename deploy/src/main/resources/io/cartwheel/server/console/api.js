// The node's JSON interface. The types mirror the records of the Java package `console`.

import { storedLogin } from "./login.js";

/** @import {Login} from "./login.js" */

/** @typedef {{base64: string, length: number}} Bytes A prefix of a key or value, and the whole length. */
/** @typedef {"ok" | "neutral" | "warning" | "critical"} Level */
/** @typedef {{level: Level, summary: string, findings: string[]}} Health */
/** @typedef {{check: string, isFailure: boolean, problem: string, advice: string}} Finding */
/** @typedef {{failures: number, warnings: number, findings: Finding[]}} Checkup What the doctor has found. */

/**
 * @typedef {object} NodeStatus What a node says of itself.
 * @property {string} version
 * @property {number} upSeconds
 * @property {number} clients
 * @property {number} diskFreeBytes
 * @property {number} diskTotalBytes
 * @property {number} conflicts
 * @property {number} partitionsNotCurrent
 * @property {number} rowsRepaired
 * @property {Record<string, string> | null} importStatus
 * @property {Record<string, string>} reasons By the code of each condition that holds.
 * @property {{ageMillis: number, percent: number, findings: number}} scrub
 * @property {{kept: number, ageMillis: number} | null} points Null from a node of 1.7.0.
 */

/**
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {string} rack
 * @property {"member" | "leaving" | "waiting"} role
 * @property {boolean} reachable
 * @property {boolean} diskLow
 * @property {number} partitions
 * @property {number} keys
 * @property {number} bytes
 * @property {number} requestsPerSecond
 * @property {NodeStatus | null} status
 * @property {{label: string, reasons: string[]} | null} badge Null if nothing is wrong with the node.
 */

/**
 * @typedef {object} Gateway One that holds a lease, or one that is lost.
 * @property {string} name
 * @property {string | null} address
 * @property {boolean} reachable
 * @property {number} requestsPerSecond
 * @property {NodeStatus | null} status
 * @property {{label: string, summary: string} | null} problem Null if it serves all requests.
 * @property {number | null} lostMillis
 */

/**
 * @typedef {object} Sample The traffic of all nodes in one interval.
 * @property {number} timeMillis
 * @property {number} requestsPerSecond
 * @property {number} errorsPerSecond
 * @property {number | null} p50Micros
 * @property {number | null} p99Micros
 * @property {number | null} p999Micros
 */

/** @typedef {{target: string, pending: number, peak: number, paused: boolean}} HintBacklog */
/** @typedef {{database: number | null, prefix: string, site: string, nextSite: string | null}} Home */
/** @typedef {{name: string, state: string, homes: Home[]}} Site */

/**
 * @typedef {object} Cluster
 * @property {string} name
 * @property {string} self
 * @property {string} version
 * @property {number} timeMillis
 * @property {number} databases
 * @property {number | null} keys
 * @property {Health} health
 * @property {ClusterNode[]} nodes
 * @property {Gateway[]} gateways
 * @property {Site | null} site
 * @property {HintBacklog[]} hints
 * @property {{moved: number, left: number, millis: number, waitingFor: string[]}} moves
 * @property {{step: string, left: number, total: number, waitingFor: string[]} | null} keyspaces
 * @property {{name: string, bytes: number, limitBytes: number, hits: number, misses: number}[]} caches
 * @property {Sample[]} samples
 */

/**
 * @typedef {object} Session What any user may know.
 * @property {string} user
 * @property {boolean} isSignedIn
 * @property {Record<string, string>} missingRights By page, the command that the user may not run.
 * @property {boolean} seesFindings
 * @property {string | null} dismissalRefusal
 * @property {number} databases
 * @property {string[]} types
 */

/** @typedef {{nodes: string[], owners: number[][], moving: number[]}} Ring Owners by partition, as indexes. */
/** @typedef {{database: number, key: Bytes, type: string | null}} ListedKey */
/** @typedef {{keys: ListedKey[], cursor: string}} KeyPage */
/** @typedef {{value: Bytes, timeMillis: number | null}} Sibling */

/**
 * @typedef {object} KeyContents Siblings for a string, otherwise one page of rows.
 * @property {string} type
 * @property {number} ttlMillis
 * @property {number} size
 * @property {[string, string] | null} nouns
 * @property {boolean} showsFirst
 * @property {string | null} token
 * @property {{expiryMillis: number | null, refusal: string | null} | null} merge Null unless it is a string.
 * @property {Sibling[]} siblings
 * @property {string[]} columns
 * @property {Bytes[][]} rows
 * @property {number[]} rowTtlMillis For each row of a hash; negative if the field does not expire.
 * @property {string | null} cursor
 */

/**
 * @typedef {object} Version
 * @property {string} dot
 * @property {number} timeMillis
 * @property {string} kind
 * @property {Bytes | null} value
 */

/**
 * @typedef {object} Replica
 * @property {string} node
 * @property {"owner" | "fallback"} role
 * @property {"current" | "behind" | "silent"} state
 * @property {Version[]} versions
 * @property {string | null} elementsDigest
 * @property {string[]} hintsFor
 */

/** @typedef {{keyspace: string, settings: Record<string, string>, home: string | null, pending: string[]}} Policy */
/** @typedef {{slot: number, partition: number, replicas: Replica[], policy: Policy}} Replicas */
/** @typedef {{node: string, timeMillis: number, micros: number, words: Bytes[], client: string}} SlowCommand */
/** @typedef {{thresholdMicros: number, commands: SlowCommand[], silentNodes: string[]}} SlowLog */
/** @typedef {{database: number, key: Bytes, reads: number, writes: number}} HotKey */
/** @typedef {{keys: HotKey[], silentNodes: string[]}} HotKeys */
/** @typedef {{database: number, key: Uint8Array}} KeyId */
/** @typedef {{database: number, text: string, type: string}} Search */

/** Longer than the node waits for anything. */
const TIMEOUT_MILLIS = 30_000;

/** A paused node keeps its port open, and the page should say soon that it is silent. */
const STATUS_TIMEOUT_MILLIS = 10_000;

/** An answer of the node with an error status. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** @param {Uint8Array} bytes */
const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

/**
 * @param {string} path
 * @param {RequestInit} [options]
 * @param {Login | null} [login]
 */
async function call(path, options, login = storedLogin()) {
  // The page's own URL may hold a password, which fetch refuses.
  const url = new URL(`api/${path}`, location.origin + location.pathname);
  // X-Requested-With keeps the node from asking for the browser's own password dialog.
  const headers = new Headers({ "Content-Type": "application/json", "X-Requested-With": "console" });
  if (login) {
    headers.set("Authorization", `Basic ${toBase64(new TextEncoder().encode(`${login.user}:${login.password}`))}`);
  }
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS), headers, ...options }).catch(() => {
    throw new Error("the node does not answer");
  });
  if (response.status === 413) {
    throw new Error("the value is too long for the console; write it with SET and the token");
  }
  if (!response.ok) {
    throw new Refusal(response.status, (await response.text()).trim() || `status ${response.status}`);
  }
  return response.json();
}

/** @param {Uint8Array} bytes */
export function percentEncoded(bytes) {
  return Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w.:-]/.test(character) ? character : `%${byte.toString(16).padStart(2, "0")}`;
  }).join("");
}

/** @param {KeyId} id */
export const keyQuery = (id) => `db=${id.database}&key=${percentEncoded(id.key)}`;

/** @type {(path: string, body: object) => Promise<unknown>} */
const post = (path, body) => call(path, { method: "POST", body: JSON.stringify(body) });

/**
 * Throws a Refusal unless the node knows the login.
 * @param {Login | null} login
 * @returns {Promise<Session>}
 */
export async function getSession(login) {
  const session = await call("session", { signal: AbortSignal.timeout(STATUS_TIMEOUT_MILLIS) }, login);
  // Where `default` needs no password, the node takes an unknown user for a proxy's, and answers as `default`.
  if (login && !session.isSignedIn) {
    throw new Refusal(401, "unknown user");
  }
  return session;
}

/** @returns {Promise<Cluster>} */
export const getCluster = () => call("cluster", { signal: AbortSignal.timeout(STATUS_TIMEOUT_MILLIS) });

/** @returns {Promise<{checkup: Checkup | null}>} Null until the doctor has a result. */
export const getCheckup = () => call("doctor", { signal: AbortSignal.timeout(STATUS_TIMEOUT_MILLIS) });

/** @returns {Promise<Ring>} */
export const getRing = () => call("ring");

/** @returns {Promise<SlowLog>} */
export const getSlowLog = () => call("slowlog");

/** @returns {Promise<HotKeys>} */
export const getHotKeys = () => call("hotkeys");

/** @type {(search: Search, cursor: string) => Promise<KeyPage>} */
export const searchKeys = ({ database, text, type }, cursor) =>
  call(`keys?db=${database}&text=${encodeURIComponent(text)}&type=${encodeURIComponent(type)}&cursor=${cursor}`);

/** @type {(cursor: string) => Promise<KeyPage>} */
export const getConflicts = (cursor) => call(`conflicts?cursor=${cursor}`);

/** @type {(id: KeyId, cursor?: string) => Promise<KeyContents>} */
export const getKey = (id, cursor = "0") => call(`key?${keyQuery(id)}&cursor=${encodeURIComponent(cursor)}`);

/** @type {(id: KeyId) => Promise<Replicas>} */
export const getReplicas = (id) => call(`replicas?${keyQuery(id)}`);

/** @param {string} gateway */
export const dismissGateway = (gateway) => post("dismiss", { gateway });

/**
 * Replaces the siblings that the page shows.
 * @param {KeyId} id
 * @param {KeyContents} shown
 * @param {number | Uint8Array} choice the index of the sibling to keep, or a new value
 */
export function merge(id, shown, choice) {
  const result = typeof choice === "number" ? { keep: choice } : { value: toBase64(choice) };
  const seen = { token: shown.token, expiryMillis: shown.merge?.expiryMillis };
  return post("merge", { database: id.database, key: toBase64(id.key), ...seen, ...result });
}
