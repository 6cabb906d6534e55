// The frame around the pages: navigation, theme, and the loop that polls the cluster's state.

import { getCluster, getSession } from "./api.js";
import { conflictsPage } from "./conflicts.js";
import { byId, h, patch } from "./dom.js";
import { shortCount, timeOfDay } from "./format.js";
import { hotKeysPage } from "./hotkeys.js";
import { keysPage } from "./keys.js";
import { conflictCount } from "./nodes.js";
import { overviewPage } from "./overview.js";
import { ringPage } from "./ring.js";
import { currentRoute } from "./route.js";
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

/** @type {{name: string, title: string, create: () => Page, page: Page} | null} */
let shown = null;

/** @type {Cluster | null} */
let cluster = null;

/** @type {Session | null} */
let session = null;

/** The pages that show nothing but the cluster's state. */
const STATUS_PAGES = ["overview", "ring"];

/** @returns {Page} */
function forbiddenPage() {
  // The refusal makes the browser ask a visitor who has not signed in for a password.
  getCluster().catch(() => {});
  return { element: emptyState("This page needs the right to INFO", "Keys and Conflicts work without it.") };
}

function navigate() {
  const route = currentRoute();
  const wanted = PAGES.find((page) => page.name === route.page) ?? PAGES[0];
  const { name, title } = wanted;
  const create = session?.seesCluster === false && STATUS_PAGES.includes(name) ? forbiddenPage : wanted.create;
  if (shown?.name !== name || shown.create !== create) {
    shown?.page.dispose?.();
    shown = { name, title, create, page: create() };
    byId("page").replaceChildren(shown.page.element);
    scrollTo(0, 0);
  }
  shown.page.onRoute?.(route);
  render();
}

function render() {
  const conflicts = cluster ? conflictCount(cluster) : 0;
  patch(
    byId("navigation"),
    PAGES.map(({ name, title }) =>
      h(
        "a",
        { href: `#/${name}`, "aria-current": name === shown?.name && "page" },
        icon(name),
        h("span", {}, title),
        name === "conflicts" && conflicts > 0 && badge(shortCount(conflicts), "warning"),
      ),
    ),
  );
  document.title = [shown?.title, cluster?.name, cluster?.site?.name, "Cartwheel"].filter(Boolean).join(" · ");
  if (session) {
    shown?.page.onSession?.(session);
  }
  if (cluster) {
    const { level, summary } = cluster.health;
    patch(
      byId("identity"),
      h("strong", {}, h("span", { class: `dot ${level}`, role: "img", "aria-label": summary }), cluster.name),
      cluster.site && muted(`site ${cluster.site.name}`),
      muted(`via ${cluster.self}`),
      muted(`version ${cluster.version}`),
    );
    shown?.page.onCluster?.(cluster);
  } else {
    patch(byId("identity"));
  }
}

async function refresh() {
  try {
    const sawCluster = session?.seesCluster ?? true;
    session = await getSession();
    if (session.seesCluster !== sawCluster) {
      navigate();
    }
    cluster = session.seesCluster ? await getCluster() : null;
  } catch (error) {
    const age = cluster ? ` The page shows the state at ${timeOfDay(cluster.timeMillis)}.` : "";
    const reason = error instanceof Error ? error.message : error;
    patch(byId("offline"), notice("critical", `No update: ${reason}.${age} Any other node serves this console too.`));
    document.body.classList.add("offline");
    return;
  }
  patch(byId("offline"));
  document.body.classList.remove("offline");
  render();
}

async function poll() {
  try {
    // A hidden tab costs the cluster nothing.
    if (!document.hidden) {
      await refresh();
    }
  } finally {
    setTimeout(poll, POLL_MILLIS);
  }
}

startTheme(byId("theme"));
byId("skip").addEventListener("click", () => byId("main").focus());
addEventListener("hashchange", navigate);
navigate();
poll();
