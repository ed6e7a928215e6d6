// Builds the elements of all pages. Text from a history is inserted as text, never as HTML.

/** @typedef {Node | string | number | null | undefined | false} Child */

/**
 * Creates an HTML element. Attributes whose names begin with "on" are listeners.
 * @param {string} name
 * @param {Record<string, any>} [attributes]
 * @param {...Child} children
 * @returns {HTMLElement}
 */
export function h(name, attributes = {}, ...children) {
  return /** @type {HTMLElement} */ (fill(document.createElement(name), attributes, children));
}

/**
 * Creates an SVG element. Attributes whose names begin with "on" are listeners.
 * @param {string} name
 * @param {Record<string, any>} [attributes]
 * @param {...Child} children
 * @returns {SVGElement}
 */
export function s(name, attributes = {}, ...children) {
  return /** @type {SVGElement} */ (fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children));
}

/**
 * @param {Element} element
 * @param {Record<string, any>} attributes
 * @param {Child[]} children
 */
function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else if (value === true) {
      element.setAttribute(name, "");
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, String(value));
    }
  }
  for (const child of children) {
    if (child instanceof Node) element.append(child);
    else if (child !== null && child !== undefined && child !== false) element.append(String(child));
  }
  return element;
}

/**
 * The JSON data that is embedded in the page.
 * @returns {any}
 */
export function data() {
  return JSON.parse(/** @type {HTMLElement} */ (document.getElementById("data")).textContent ?? "null");
}

/**
 * Seconds with a useful number of digits: 0.0123, 1.234, 123.4.
 * @param {number} seconds
 */
export function secondsText(seconds) {
  return `${seconds.toFixed(Math.abs(seconds) < 0.1 ? 4 : Math.abs(seconds) < 100 ? 3 : 1)} s`;
}

const COMMAS = new Intl.NumberFormat("en-US");

/** @param {number} number */
export function withCommas(number) {
  return COMMAS.format(number);
}
