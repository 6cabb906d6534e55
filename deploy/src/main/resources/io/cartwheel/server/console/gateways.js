// The gateways that serve or are lost, and the dismissal of a lost one.

import { dismissGateway } from "./api.js";
import { h, patch } from "./dom.js";
import { count, duration, shortCount } from "./format.js";
import { badge, card, failure, muted, table } from "./widgets.js";

/** @import {Gateway, Session} from "./api.js" */

const HEADINGS = ["Gateway", "State", "Host and port", "Release", "Clients", "Requests per second"];

const ADVICE = "The applications of a lost gateway are refused. Start it again, or dismiss it if it is gone for good.";

/** @type {(gateway: Gateway, mayDismiss: boolean) => HTMLElement} */
function state({ name, problem, lostMillis }, mayDismiss) {
  if (!problem) {
    return badge("Up", "ok");
  }
  if (lostMillis === null) {
    return badge(problem.label, "warning");
  }
  return h(
    "span",
    { class: "meter" },
    badge(problem.label, "critical"),
    muted(`${duration(lostMillis)} ago`),
    h(
      "button",
      { type: "button", "data-gateway": name, "aria-label": `Dismiss ${name}`, disabled: !mayDismiss },
      "Dismiss",
    ),
  );
}

/** @type {(gateway: Gateway, mayDismiss: boolean) => HTMLElement} */
function row(gateway, mayDismiss) {
  const { name, address, reachable, requestsPerSecond, status } = gateway;
  const cells = [
    name,
    state(gateway, mayDismiss),
    address ?? "–",
    status?.version ?? "–",
    status ? count(status.clients) : "–",
    reachable ? shortCount(requestsPerSecond) : "–",
  ];
  return h(
    "tr",
    {},
    cells.map((content) => h("td", {}, content)),
  );
}

/** @returns {{element: HTMLElement, show: (gateways: Gateway[], session: Session) => void}} */
export function gatewaysCard() {
  const list = h("div");
  const problem = h("div");
  const element = h(
    "div",
    { id: "gateways", hidden: true },
    card("Gateways", muted("They serve clients, and store no data"), problem, list),
  );
  list.addEventListener("click", async ({ target }) => {
    if (!(target instanceof HTMLButtonElement && target.dataset.gateway)) {
      return;
    }
    target.disabled = true;
    try {
      await dismissGateway(target.dataset.gateway);
      patch(problem);
    } catch (error) {
      patch(problem, failure("Cannot dismiss the gateway", error));
    }
  });
  return {
    element,
    show(gateways, { dismissalRefusal }) {
      element.hidden = gateways.length === 0;
      const headings = HEADINGS.map((text) => h("th", {}, text));
      const rows = gateways.map((gateway) => row(gateway, dismissalRefusal === null));
      const hasLost = gateways.some(({ lostMillis }) => lostMillis !== null);
      patch(
        list,
        table("Gateways", headings, rows),
        hasLost && h("p", { class: "caption" }, `${ADVICE} ${dismissalRefusal ?? ""}`),
      );
    },
  };
}
