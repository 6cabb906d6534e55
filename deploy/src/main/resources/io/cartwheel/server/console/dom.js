// Builds the page from elements and text nodes. Nothing is ever parsed as HTML, so stored data cannot become markup.

/** @typedef {Node | string | null | false} Child */
/** @typedef {Record<string, string | number | boolean | null | undefined>} Attributes False or nothing omits one. */

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {(Child | Child[])[]} children
 */
function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? "" : String(value));
    }
  }
  for (const child of children.flat()) {
    if (child) {
      element.append(child);
    }
  }
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Attributes} [attributes]
 * @param {(Child | Child[])[]} children
 */
export function h(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/**
 * @param {keyof SVGElementTagNameMap} tag
 * @param {Attributes} attributes
 * @param {(Child | Child[])[]} children
 */
export function svg(tag, attributes, ...children) {
  return filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/**
 * Gives an element new children by changing only what differs, so that focus, selection and scroll positions
 * survive a refresh. Listeners of the new children are lost: listen on the parent.
 * @param {Element} parent
 * @param {(Child | Child[])[]} children
 */
export function patch(parent, ...children) {
  patchChildren(parent, h("div", {}, ...children));
}

/** @type {(current: Element, wanted: Element) => void} */
function patchChildren(current, wanted) {
  const wantedChildren = [...wanted.childNodes];
  wantedChildren.forEach((child, index) => {
    const existing = current.childNodes[index];
    if (!existing) {
      current.append(child);
    } else if (existing instanceof Element && child instanceof Element && existing.tagName === child.tagName) {
      patchAttributes(existing, child);
      patchChildren(existing, child);
    } else if (!existing.isEqualNode(child)) {
      existing.replaceWith(child);
    }
  });
  while (current.childNodes.length > wantedChildren.length) {
    current.lastChild?.remove();
  }
}

/** @type {(current: Element, wanted: Element) => void} */
function patchAttributes(current, wanted) {
  for (const name of current.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) {
      current.removeAttribute(name);
    }
  }
  for (const { name, value } of wanted.attributes) {
    if (current.getAttribute(name) !== value) {
      current.setAttribute(name, value);
    }
  }
}

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}
