// The doctor's findings, each with its advice.

import { getCheckup } from "./api.js";
import { h, patch } from "./dom.js";
import { plural } from "./format.js";
import { badge, card, muted } from "./widgets.js";

/** @import {Checkup, Finding, Session} from "./api.js" */

/** Further findings are folded, so that the rest of the overview stays in sight. */
const MAX_UNFOLDED = 4;

const RIGHTS = "Its findings need the rights to INFO, CONFIG GET, RING NODES and RING GATEWAYS.";

/** @returns {{element: HTMLElement, refresh: (session: Session) => void}} */
export function doctorCard() {
  const verdict = h("span");
  const first = h("div");
  const summary = h("summary");
  const rest = h("div");
  // Never patched itself, so it stays open across refreshes.
  const folded = h("details", { hidden: true }, summary, rest);
  let isAsking = false;

  /** @param {string} text */
  function showNote(text) {
    patch(verdict);
    patch(first, muted(text));
    patch(rest);
    folded.hidden = true;
  }

  /** @param {Checkup} checkup */
  function show({ failures, warnings, findings }) {
    const total = failures + warnings;
    if (total === 0) {
      showNote("All checks have passed.");
      return;
    }
    const counts = [failures > 0 && plural(failures, "failure"), warnings > 0 && plural(warnings, "warning")];
    patch(verdict, muted(counts.filter(Boolean).join(", ")));
    patch(first, list(findings.slice(0, MAX_UNFOLDED)));
    folded.hidden = total <= MAX_UNFOLDED;
    patch(summary, plural(Math.max(0, total - MAX_UNFOLDED), "more finding"));
    patch(
      rest,
      list(findings.slice(MAX_UNFOLDED)),
      total > findings.length && muted(`cartwheel doctor lists the other ${total - findings.length}.`),
    );
  }

  async function ask() {
    isAsking = true;
    try {
      const { checkup } = await getCheckup();
      if (checkup) {
        show(checkup);
      } else {
        showNote("Checking the nodes…");
      }
    } catch (error) {
      showNote(`No findings could be fetched: ${error instanceof Error ? error.message : error}.`);
    } finally {
      isAsking = false;
    }
  }

  return {
    element: h("div", { id: "doctor" }, card("Doctor", verdict, first, folded)),
    refresh({ seesFindings }) {
      if (!seesFindings) {
        showNote(RIGHTS);
      } else if (!isAsking) {
        ask();
      }
    },
  };
}

/** @param {Finding[]} findings */
function list(findings) {
  const items = findings.map(({ check, isFailure, problem, advice }) =>
    h(
      "li",
      { "data-check": check },
      isFailure ? badge("Failure", "critical") : badge("Warning", "warning"),
      h("div", {}, h("p", {}, muted(`${check}: `), h("strong", {}, problem)), h("p", { class: "advice" }, advice)),
    ),
  );
  return h("ul", { class: "findings" }, items);
}
