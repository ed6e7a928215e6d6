// A form to read or write a value through a chosen node. It shows the coordinator, and which replicas answered.
import { nodesThere, page, post } from "live_cluster";
import { h } from "dom";
import { shownIn } from "live";

/**
 * The result of a request (Inspector::answer).
 * @typedef {object} Told
 * @property {string} [error]
 * @property {string[]} [values] of a read
 * @property {string} [kind] cart, set, counter or register, if `values` are not the siblings of a plain value
 * @property {string} [context]
 * @property {string} [coordinator]
 * @property {string[]} [acks]
 * @property {string[]} [homes]
 * @property {number} [slot]
 * @property {number} milliseconds
 */

/** @typedef {{ context: string, values: string[] }} Seen what a client has last read or written under a key */

/** @param {string} key @param {Told} told */
function getText(key, { kind, values = [] }) {
  if (kind) return `got the ${kind} ${key}${values.length === 0 ? ", which is empty" : ""}`;
  return values.length === 0 ? `the nodes that answered have no value for ${key}` : `got ${key}`;
}

/** @param {string} key @param {string[]} replaced */
function putText(key, replaced) {
  if (replaced.length === 0) return `put ${key}; it replaces nothing, so any other value stays as a sibling`;
  return `put ${key}; it replaces ${replaced.map((value) => `“${value}”`).join(" and ")}`;
}

/** @param {Told} told @param {string} done @param {boolean} isSettled the members are not changing */
function result(told, done, isSettled) {
  // While the members change, the old and the new replicas answer, and the preference list names only one of these groups.
  const isStandIn = (/** @type {string} */ node) => isSettled && told.homes?.slice(0, page.replicas).includes(node) === false;
  const facts = [
    ["coordinator", told.coordinator],
    ["answered by", told.acks?.map((node) => (isStandIn(node) ? `${node} (stand-in)` : node)).join(", ")],
    ["preference list", told.homes?.join(", ")],
    ["slot", told.slot],
    ["took", `${told.milliseconds.toFixed(1)} ms`],
  ];
  const values = told.values ?? [];
  return [
    h("p", { class: told.error ? "bad" : "good" }, told.error ? `✗ ${told.error}` : `✓ ${done}`),
    values.length > 1 && !told.kind && h("p", { class: "unsure" }, `${values.length} siblings: they were written concurrently`),
    values.length > 0 && h("ul", { class: "values" }, ...values.map((value) => h("li", {}, h("code", {}, value)))),
    h(
      "dl",
      { class: "facts" },
      ...facts.filter(([, fact]) => fact !== undefined).flatMap(([name, fact]) => [h("dt", {}, name), h("dd", {}, fact)]),
    ),
  ];
}

/** @param {(key: string, slot: number) => void} mark marks a key's position on the ring */
export function tryValue(mark) {
  const node = /** @type {HTMLSelectElement} */ (h("select", { id: "try-node" }));
  const key = /** @type {HTMLInputElement} */ (
    h("input", { id: "try-key", value: "greeting", required: true, autocomplete: "off" })
  );
  const value = /** @type {HTMLInputElement} */ (h("input", { id: "try-value", value: "hello", autocomplete: "off" }));
  const replaces = /** @type {HTMLInputElement} */ (h("input", { id: "try-replaces", type: "checkbox", checked: true }));
  const told = h("div", { role: "status" });
  // The form is a separate client at each node. One client for all would carry its context across a partition, and a put
  // on one side would replace the value of the other.
  /** @type {Map<string, Seen>} by node and key */
  const seen = new Map();
  let isSettled = true;

  // Looking at a key's copies is no read, so it repairs nothing.
  const watch = () => post("/watch", { key: key.value }).catch(() => {}); // the page reports a lost connection anyway
  key.addEventListener("input", watch);
  watch();

  /** @param {boolean} writes */
  async function send(writes) {
    const name = key.value;
    const client = `${node.value} ${name}`;
    const replaced = writes && replaces.checked ? seen.get(client) : undefined;
    watch();
    /** @type {Record<string, string>} */
    const fields = { node: node.value, key: name };
    if (writes) fields.value = value.value;
    if (replaced) fields.context = replaced.context;
    /** @type {Told} */
    let answer;
    try {
      answer = JSON.parse(await post("/try", fields));
    } catch (error) {
      answer = { error: /** @type {Error} */ (error).message, milliseconds: 0 };
    }
    if (answer.context !== undefined) seen.set(client, { context: answer.context, values: answer.values ?? [fields.value] });
    if (answer.slot !== undefined) mark(name, answer.slot);
    const done = writes ? putText(name, replaced?.values ?? []) : getText(name, answer);
    told.replaceChildren(...result(answer, done, isSettled).filter((part) => part !== false));
  }

  // Enter elsewhere submits the form, which is a get.
  value.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    send(true);
  });

  const showNodes = shownIn(node, (/** @type {string[]} */ names) => names.map((name) => h("option", {}, name)));
  const field = (/** @type {HTMLElement} */ input, /** @type {string} */ word) => h("label", { for: input.id }, word, input);
  return {
    place: h(
      "form",
      { class: "card try", onsubmit: (/** @type {Event} */ event) => (event.preventDefault(), send(false)) },
      h("h2", {}, "Try a value"),
      h("p", { class: "fields" }, field(node, "through"), field(key, "key"), field(value, "value")),
      h("p", {}, h("button", {}, "Get"), " ", h("button", { type: "button", onclick: () => send(true) }, "Put")),
      h(
        "p",
        {},
        h("label", { for: replaces.id }, replaces, " Put replaces what this form last got or put through this node"),
      ),
      told,
    ),
    /** @param {import("live_cluster").State} state */
    show(state) {
      const names = nodesThere(state).map(({ name }) => name);
      isSettled = !state.change;
      const chosen = node.value;
      showNodes(names);
      if (names.includes(chosen)) node.value = chosen;
    },
    /** @param {string} name */
    get(name) {
      key.value = name;
      return send(false);
    },
  };
}
