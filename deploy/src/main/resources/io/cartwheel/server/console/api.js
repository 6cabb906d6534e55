// The node's JSON interface. The types mirror the records of the Java package `console`.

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
 * @property {Pick<ClusterNode, "name" | "reachable" | "requestsPerSecond" | "status">[]} gateways
 * @property {Site | null} site
 * @property {HintBacklog[]} hints
 * @property {{moved: number, left: number, millis: number, waitingFor: string[]}} moves
 * @property {{step: string, left: number, total: number, waitingFor: string[]} | null} keyspaces
 * @property {{name: string, bytes: number, limitBytes: number, hits: number, misses: number}[]} caches
 * @property {Sample[]} samples
 */

/**
 * @typedef {object} Session What any user may know.
 * @property {number} databases
 * @property {boolean} seesCluster
 * @property {boolean} seesFindings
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
 * @property {Sibling[]} siblings
 * @property {string[]} columns
 * @property {Bytes[][]} rows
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

/** Longer than the node waits for anything. */
const TIMEOUT_MILLIS = 30_000;

/** A paused node keeps its port open, and the page should say soon that it is silent. */
const STATUS_TIMEOUT_MILLIS = 10_000;

/**
 * @param {string} path
 * @param {RequestInit} [options]
 */
async function call(path, options) {
  // The page's own URL may hold a password, which fetch refuses.
  const url = new URL(`api/${path}`, location.origin + location.pathname);
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS), ...options }).catch(() => {
    throw new Error("the node does not answer");
  });
  if (response.status === 413) {
    throw new Error("the value is too long for the console; write it with SET and the token");
  }
  if (!response.ok) {
    throw new Error((await response.text()).trim() || `status ${response.status}`);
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

/** @param {Uint8Array} bytes */
const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

/** @returns {Promise<Session>} */
export const getSession = () => call("session", { signal: AbortSignal.timeout(STATUS_TIMEOUT_MILLIS) });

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

/** @type {(search: {database: number, text: string, type: string}, cursor: string) => Promise<KeyPage>} */
export const searchKeys = ({ database, text, type }, cursor) =>
  call(`keys?db=${database}&text=${encodeURIComponent(text)}&type=${type}&cursor=${cursor}`);

/** @type {(cursor: string) => Promise<KeyPage>} */
export const getConflicts = (cursor) => call(`conflicts?cursor=${cursor}`);

/** @type {(id: KeyId, cursor?: string) => Promise<KeyContents>} */
export const getKey = (id, cursor = "0") => call(`key?${keyQuery(id)}&cursor=${encodeURIComponent(cursor)}`);

/** @type {(id: KeyId) => Promise<Replicas>} */
export const getReplicas = (id) => call(`replicas?${keyQuery(id)}`);

/**
 * Replaces the siblings that the token covers.
 * @param {KeyId} id
 * @param {string} token
 * @param {number | Uint8Array} choice the index of the sibling to keep, or a new value
 * @returns {Promise<unknown>}
 */
export function merge(id, token, choice) {
  const result = typeof choice === "number" ? { keep: choice } : { value: toBase64(choice) };
  return call("merge", {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ database: id.database, key: toBase64(id.key), token, ...result }),
  });
}
