// The frame around the pages: navigation, the user, the theme, and the loop that polls the cluster's state.

import { getCluster, getSession, Refusal } from "./api.js";
import { conflictsPage } from "./conflicts.js";
import { byId, h, patch } from "./dom.js";
import { shortCount, timeOfDay } from "./format.js";
import { hotKeysPage } from "./hotkeys.js";
import { keysPage } from "./keys.js";
import { forgetLogin, storedLogin } from "./login.js";
import { conflictCount } from "./nodes.js";
import { overviewPage } from "./overview.js";
import { ringPage } from "./ring.js";
import { currentRoute } from "./route.js";
import { account, signInPage } from "./sign-in.js";
import { slowLogPage } from "./slowlog.js";
import { startTheme } from "./theme.js";
import { badge, emptyState, icon, muted, notice } from "./widgets.js";

/** @import {Cluster, Session} from "./api.js" */
/** @import {Page} from "./route.js" */

const POLL_MILLIS = 2_000;

const PAGES = /** @type {const} */ ([
  { name: "overview", title: "Overview", create: overviewPage },
  { name: "ring", title: "Ring", create: ringPage },
  { name: "keys", title: "Keys", create: keysPage },
  { name: "conflicts", title: "Conflicts", create: conflictsPage },
  { name: "hotkeys", title: "Hot keys", create: hotKeysPage },
  { name: "slowlog", title: "Slow log", create: slowLogPage },
]);

/**
 * The page on the screen. It is built anew when its `key` changes, so no user sees what another has loaded.
 * @type {{key: string, name: string, title: string, page: Page} | null}
 */
let shown = null;

/** @type {Cluster | null} */
let cluster = null;

/**
 * Null until the node has answered, and while it asks for a login.
 * @type {Session | null}
 */
let session = null;

let isSigningIn = false;

/** Counts the changes of user, so that an answer for the former one is dropped. */
let userChanges = 0;

/** @type {(command: string, user: string) => Page} */
const forbiddenPage = (command, user) => ({
  element: emptyState(`This page needs the right to ${command}`, `The user ${user} does not have it.`),
});

/** @returns {{key: string, name: string, title: string, create: () => Page} | null} */
function wantedPage() {
  const known = session;
  if (isSigningIn) {
    const create = () => signInPage(changeUser, known && (() => showSignIn(false)));
    return { key: `sign-in ${known !== null}`, name: "sign-in", title: "Sign in", create };
  }
  if (!known) {
    return null;
  }
  const { name, title, create } = PAGES.find((page) => page.name === currentRoute().page) ?? PAGES[0];
  const missing = known.missingRights[name];
  const key = JSON.stringify([name, known.user, missing]);
  return { key, name, title, create: () => (missing ? forbiddenPage(missing, known.user) : create(known)) };
}

/** Returns whether another page is on the screen now. */
function showWantedPage() {
  const wanted = wantedPage();
  if (wanted?.key === shown?.key) {
    return false;
  }
  shown?.page.dispose?.();
  shown = wanted && { ...wanted, page: wanted.create() };
  byId("page").replaceChildren(shown?.page.element ?? "");
  scrollTo(0, 0);
  shown?.page.onShown?.();
  shown?.page.onRoute?.(currentRoute());
  return true;
}

function navigate() {
  isSigningIn &&= session === null;
  if (!showWantedPage()) {
    shown?.page.onRoute?.(currentRoute());
  }
  render();
}

/** @param {boolean} isWanted */
function showSignIn(isWanted) {
  isSigningIn = isWanted;
  render();
}

/** @param {Session | null} next null to ask the node who a visitor without a login is */
function changeUser(next) {
  userChanges++;
  session = next;
  cluster = null;
  showSignIn(false);
  refresh();
}

function signOut() {
  forgetLogin();
  changeUser(null);
}

/** @param {Session} known */
function navigation({ missingRights }) {
  const conflicts = cluster ? conflictCount(cluster) : 0;
  return PAGES.map(({ name, title }) =>
    h(
      "a",
      {
        href: `#/${name}`,
        "aria-current": name === shown?.name && "page",
        class: name in missingRights && "forbidden",
        title: name in missingRights && `Needs the right to ${missingRights[name]}`,
      },
      icon(name),
      h("span", {}, title),
      name === "conflicts" && conflicts > 0 && badge(shortCount(conflicts), "warning"),
    ),
  );
}

function render() {
  showWantedPage();
  patch(byId("navigation"), session ? navigation(session) : []);
  patch(byId("account"), session ? account(session) : []);
  document.title = [shown?.title, cluster?.name, cluster?.site?.name, "Cartwheel"].filter(Boolean).join(" · ");
  if (session) {
    shown?.page.onSession?.(session);
  }
  if (cluster && session) {
    const { level, summary } = cluster.health;
    patch(
      byId("identity"),
      h("strong", {}, h("span", { class: `dot ${level}`, role: "img", "aria-label": summary }), cluster.name),
      cluster.site && muted(`site ${cluster.site.name}`),
      muted(`via ${cluster.self}`),
      muted(`version ${cluster.version}`),
    );
    shown?.page.onCluster?.(cluster, session);
  } else {
    patch(byId("identity"));
  }
}

/** @param {unknown} error */
function showOffline(error) {
  const age = cluster ? ` The page shows the state at ${timeOfDay(cluster.timeMillis)}.` : "";
  const reason = error instanceof Error ? error.message : error;
  patch(byId("offline"), notice("critical", `No update: ${reason}.${age} Any other node serves this console too.`));
  document.body.classList.add("offline");
}

/**
 * Null if the node wants another login, or any.
 * @returns {Promise<Session | null>}
 */
async function currentSession() {
  try {
    return await getSession(storedLogin());
  } catch (error) {
    // 403 is for a visitor from another machine, where `default` has no password.
    if (error instanceof Refusal && (error.status === 401 || error.status === 403)) {
      return null;
    }
    throw error;
  }
}

async function refresh() {
  const changesBefore = userChanges;
  try {
    const nextSession = await currentSession();
    if (changesBefore !== userChanges) {
      return;
    }
    if (!nextSession) {
      forgetLogin();
      isSigningIn = true;
    }
    session = nextSession;
    // Keys can be browsed while the cluster's state waits for a silent node.
    if (showWantedPage()) {
      render();
    }
    const nextCluster = session && !session.missingRights.overview ? await getCluster() : null;
    if (changesBefore !== userChanges) {
      return;
    }
    cluster = nextCluster;
  } catch (error) {
    showOffline(error);
    return;
  }
  patch(byId("offline"));
  document.body.classList.remove("offline");
  render();
}

async function poll() {
  try {
    // A hidden tab costs the cluster nothing, and neither does one that waits for a login.
    if (!document.hidden && (session || !isSigningIn)) {
      await refresh();
    }
  } finally {
    setTimeout(poll, POLL_MILLIS);
  }
}

startTheme(byId("theme"));
byId("skip").addEventListener("click", () => byId("main").focus());
byId("account").addEventListener("click", ({ target }) => {
  const action = target instanceof HTMLElement && target.dataset.action;
  if (action === "sign-in") {
    showSignIn(true);
  } else if (action === "sign-out") {
    signOut();
  }
});
// A link to the page behind the sign-in form changes no hash.
byId("navigation").addEventListener("click", ({ target }) => {
  if (isSigningIn && target instanceof Element && target.closest("a")?.hash === location.hash) {
    showSignIn(false);
  }
});
addEventListener("hashchange", navigate);
poll();
