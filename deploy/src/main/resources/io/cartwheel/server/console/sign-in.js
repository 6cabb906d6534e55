// The form with which a user signs in, and the line that says who has.

import { getSession, Refusal } from "./api.js";
import { h } from "./dom.js";
import { storedLogin, storeLogin } from "./login.js";
import { button, card, failure, muted, notice, pageHeading } from "./widgets.js";

/** @import {Session} from "./api.js" */

/**
 * @param {(session: Session) => void} onSignedIn
 * @param {(() => void) | null} onCancel null if nothing can be seen without signing in
 * @returns {import("./route.js").Page}
 */
export function signInPage(onSignedIn, onCancel) {
  const user = h("input", {
    type: "text",
    name: "user",
    placeholder: "default",
    autocomplete: "username",
    autocapitalize: "none",
    spellcheck: "false",
  });
  const password = h("input", { type: "password", name: "password", autocomplete: "current-password" });
  const problem = h("div");
  const submit = h("button", { class: "primary" }, "Sign in");
  const form = h(
    "form",
    { id: "sign-in" },
    h("label", {}, "User", user),
    h("label", {}, "Password", password),
    problem,
    h("div", { class: "controls" }, submit, onCancel && button("Cancel", onCancel)),
  );
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const login = { user: user.value.trim() || "default", password: password.value };
    submit.disabled = true;
    try {
      const session = await getSession(login);
      storeLogin(login);
      onSignedIn(session);
    } catch (error) {
      const isWrong = error instanceof Refusal && error.status === 401;
      problem.replaceChildren(
        isWrong ? notice("critical", "The user or the password is wrong.") : failure("Cannot sign in", error),
      );
      password.select();
    }
    submit.disabled = false;
  });
  return {
    element: h(
      "div",
      { class: "stack sign-in" },
      pageHeading("Sign in", "The console acts with the rights of a user of the cluster."),
      card("Your login", null, form),
    ),
    onShown: () => user.focus(),
  };
}

/**
 * Who is signed in, with a button whose `data-action` is `sign-in` or `sign-out`.
 * @param {Session} session
 */
export function account({ user, isSignedIn }) {
  const canSignOut = storedLogin() !== null;
  return [
    h("div", {}, muted(isSignedIn ? "Signed in as" : "Not signed in, acting as"), " ", h("strong", {}, user)),
    h(
      "button",
      { type: "button", "data-action": canSignOut ? "sign-out" : "sign-in" },
      canSignOut ? "Sign out" : "Sign in",
    ),
  ];
}
