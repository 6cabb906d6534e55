// The part of the URL after #, such as `#/keys?text=bask&db=0&key=basket`. It names all that a link can share.

import { fromLatin1 } from "./bytes.js";

/** @import {Cluster, KeyId, Search, Session} from "./api.js" */

/** @typedef {{page: string, node: string | null, key: KeyId | null, search: Search}} Route */

/**
 * @typedef {object} Page
 * @property {HTMLElement} element
 * @property {() => void} [onShown] called once the element is in the document
 * @property {(route: Route) => void} [onRoute] called at once, and when the parameters change
 * @property {(session: Session) => void} [onSession] called with each poll, whatever the user's rights
 * @property {(cluster: Cluster, session: Session) => void} [onCluster] called with each new state of the cluster
 * @property {() => void} [dispose]
 */

/** @returns {Route} */
export function currentRoute() {
  const [page = "", query = ""] = location.hash.replace(/^#\/?/, "").split(/\?(.*)/s);
  /** Decodes to one character for each byte, since a key need not be UTF-8. */
  const parameter = (/** @type {string} */ name) =>
    query
      .split("&")
      .find((pair) => pair.startsWith(`${name}=`))
      ?.slice(name.length + 1)
      .replace(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(Number.parseInt(digits, 16))) ?? null;
  const key = parameter("key");
  const database = Number(parameter("db"));
  const text = new TextDecoder().decode(fromLatin1(parameter("text") ?? ""));
  return {
    page,
    node: parameter("node"),
    key: key === null ? null : { database, key: fromLatin1(key) },
    search: { database, text, type: parameter("type") ?? "" },
  };
}
