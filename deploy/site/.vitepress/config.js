import fs from "node:fs";
import { defineConfig } from "vitepress";
import { AnchorCheck } from "./anchors.js";

const anchors = new AnchorCheck();

/** The sections and links of the manual's index. */
function sidebar() {
  const index = fs.readFileSync(new URL("../../../docs/README.md", import.meta.url), "utf8");
  return index
    .split(/^## /m)
    .slice(1)
    .map((section, number) => ({
      text: section.slice(0, section.indexOf("\n")),
      collapsed: number > 1,
      items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\.md\)/gm)].map(([, text, page]) => ({
        text,
        link: `/docs/${page}`,
      })),
    }));
}

function drawDiagrams(markdown) {
  const showCode = markdown.renderer.rules.fence;
  markdown.renderer.rules.fence = (tokens, at, ...rest) =>
    tokens[at].info === "mermaid"
      ? `<MermaidDiagram source="${markdown.utils.escapeHtml(tokens[at].content)}" />`
      : showCode(tokens, at, ...rest);
}

/** Vue would evaluate double braces in the text. */
function keepBraces(markdown) {
  for (const rule of ["text", "code_inline"]) {
    const render = markdown.renderer.rules[rule];
    markdown.renderer.rules[rule] = (...parts) => render(...parts).replaceAll("{{", "&#123;&#123;");
  }
}

export default defineConfig({
  title: "Cartwheel",
  description: "A replicated, durable key-value store that speaks the Redis protocol",
  srcDir: "target/pages",
  cacheDir: "target/cache",
  outDir: "../target/site",
  // Addresses of a local cluster. Any other dead link fails the build.
  ignoreDeadLinks: "localhostLinks",
  // The search index is one chunk, which is loaded with the first search.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  markdown: {
    // The pages are written for GitHub: its anchors, and no syntax of VitePress's own.
    anchor: {
      slugify: (heading) =>
        heading
          .toLowerCase()
          .replace(/[^\w -]/g, "")
          .replaceAll(" ", "-"),
    },
    attrs: { disable: true },
    languageAlias: { hocon: "ini" },
    config: (markdown) => markdown.disable("emoji").use(drawDiagrams).use(keepBraces),
  },
  themeConfig: {
    logo: "/icon.svg",
    nav: [
      { text: "Manual", link: "/docs/" },
      { text: "Commands", link: "/docs/reference/commands" },
      { text: "Settings", link: "/docs/reference/settings" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
  },
  transformHead: ({ siteData }) => [["link", { rel: "icon", href: `${siteData.base}icon.svg` }]],
  transformHtml: (html, _file, { page, siteData }) => anchors.add(siteData.base + page, html),
  buildEnd: () => anchors.verify(),
});
