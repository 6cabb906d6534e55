/** Finds links to headings that do not exist. VitePress checks only that their pages do. */
export class AnchorCheck {
  #ids = new Set();
  #links = [];

  /** Takes a built page, and the path of its Markdown file below the site's origin. */
  add(source, html) {
    const page = new URL(
      source.replace(/(index)?\.md$/, (_, index) => (index ? "" : ".html")),
      "file:",
    );
    for (const [, id] of html.matchAll(/ id="([^"]+)"/g)) this.#ids.add(`${page}#${id}`);
    for (const [, address] of html.matchAll(/<a [^>]*?href="([^":]*#[^"]+)"/g)) {
      this.#links.push({ source, target: new URL(address.replace(/(^|\/)index\.html#/, "$1#"), page) });
    }
  }

  verify() {
    const broken = this.#links.filter(({ target }) => !this.#ids.has(target.href));
    if (broken.length > 0) {
      const lines = broken.map(({ source, target }) => `${source}: broken link to ${target.pathname}${target.hash}`);
      throw new Error(lines.join("\n"));
    }
  }
}
