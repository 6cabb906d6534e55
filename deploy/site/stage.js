// Copies the manual into target/pages, from which VitePress builds the site. A link that leaves the manual gets a page
// that shows the file or directory, so the site works without the repository.
import fs from "node:fs";
import path from "node:path/posix";
import { fileURLToPath } from "node:url";

const checkout = fileURLToPath(new URL("../..", import.meta.url));
const pages = path.join(checkout, "deploy/site/target/pages");

const LANGUAGES = { ".java": "java", ".json": "json", ".yaml": "yaml", ".yml": "yaml", ".conf": "ini" };
const CODE_OR_LINK = /^ *```[\s\S]*?^ *```|`[^`\n]*`|\]\(([^)#]+)(#[^)]*)?\)/gm;

const inCheckout = (file) => path.join(checkout, file);
const isInManual = (file) => path.basename(file) === "README.md" || /^docs\/.*\.\w+$/.test(file);
const stagedName = (file) => file.replace(/(^|\/)README\.md$/, "$1index.md");

function write(file, content) {
  const target = path.join(pages, file);
  fs.mkdirSync(path.dirname(target), { recursive: true });
  fs.writeFileSync(target, content);
}

function filesIn(directory) {
  return fs
    .readdirSync(inCheckout(directory), { recursive: true })
    .map((name) => path.join(directory, name))
    .filter((file) => fs.statSync(inCheckout(file)).isFile())
    .sort();
}

function codeBlock(file) {
  const text = fs.readFileSync(inCheckout(file), "utf8");
  const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map((run) => run.length)) + 1);
  return `${fence}${LANGUAGES[path.extname(file)] ?? "text"}\n${text.trimEnd()}\n${fence}`;
}

/** Returns the address of the page. */
function stageSource(file) {
  const body = fs.statSync(inCheckout(file)).isDirectory()
    ? filesIn(file)
        .map((entry) => `- [\`${path.relative(file, entry)}\`](${stageSource(entry)})`)
        .join("\n")
    : codeBlock(file);
  write(`source/${file}.md`, `---\nsearch: false\naside: false\nnext: false\n---\n\n# \`${file}\`\n\n${body}\n`);
  return `/source/${file}.md`;
}

const stagedPages = new Set();

/** Also stages the READMEs beside the code to which the page links. */
function stagePage(page) {
  if (stagedPages.has(page)) return;
  stagedPages.add(page);
  const text = fs.readFileSync(inCheckout(page), "utf8");
  const staged = text.replace(CODE_OR_LINK, (whole, address, anchor = "") => {
    if (address === undefined || URL.canParse(address)) return whole;
    const target = path.join(address.startsWith("/") ? "." : path.dirname(page), address).replace(/\/$/, "");
    if (target.startsWith("..") || !fs.existsSync(inCheckout(target))) {
      console.error(`${page}: broken link to ${address}`);
      process.exitCode = 1;
      return whole;
    }
    if (path.basename(target) === "README.md") stagePage(target);
    return `](${isInManual(target) ? stagedName(address) : stageSource(target)}${anchor})`;
  });
  write(stagedName(page), staged);
}

fs.rmSync(pages, { recursive: true, force: true });
for (const file of ["README.md", ...filesIn("docs")]) {
  if (file.endsWith(".md")) stagePage(file);
  else write(file, fs.readFileSync(inCheckout(file)));
}
const assets = [
  "deploy/src/main/resources/io/cartwheel/server/console/icon.svg",
  // Ready-made, because bundling Mermaid takes longer than the rest of the build.
  "deploy/site/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
];
for (const file of assets) write(`public/${path.basename(file)}`, fs.readFileSync(inCheckout(file)));
