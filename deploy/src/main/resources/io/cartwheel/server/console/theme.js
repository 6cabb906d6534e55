// Light or dark: as the system prefers, until the user chooses.

import { h } from "./dom.js";
import { icon } from "./widgets.js";

const STORAGE_KEY = "cartwheel-theme";

/** @param {HTMLElement} toggle */
export function startTheme(toggle) {
  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  const isDark = () => (localStorage.getItem(STORAGE_KEY) ?? (prefersDark.matches ? "dark" : "light")) === "dark";
  const apply = () => {
    const label = isDark() ? "Light theme" : "Dark theme";
    document.documentElement.dataset.theme = isDark() ? "dark" : "light";
    toggle.replaceChildren(icon("theme"), h("span", {}, label));
    toggle.ariaLabel = label;
    dispatchEvent(new Event("themechange"));
  };
  toggle.addEventListener("click", () => {
    localStorage.setItem(STORAGE_KEY, isDark() ? "light" : "dark");
    apply();
  });
  prefersDark.addEventListener("change", apply);
  apply();
}

/**
 * The present value of a colour of the style sheet, for drawing on a canvas.
 * @param {string} variable such as `--accent`
 */
export function colour(variable, opacity = 1) {
  const probe = document.body.appendChild(h("span"));
  probe.style.color = `var(${variable})`;
  const channels = getComputedStyle(probe).color.match(/[\d.]+/g) ?? [];
  probe.remove();
  return `rgb(${channels.slice(0, 3).join(" ")} / ${opacity})`;
}
