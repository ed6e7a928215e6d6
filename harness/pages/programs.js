// The parts of the dashboard for Maelstrom's nodes: their states, links, messages and logs, and a form for requests.
import { arrowsView } from "arrows";
import { h } from "dom";
import { shownIn, write } from "live";
import { act, cutOff, page, post, troubleOf } from "live_cluster";
import { statesView } from "node_states";
import { actionButton } from "refusal";

/**
 * What the server sends (harness/browser/dashboard/programs.cc).
 * @typedef {object} Programs
 * @property {Record<string, import("node_states").Fields>} states
 * @property {Record<string, string[]>} logs
 * @property {(import("arrows").Arrow & { count: number })[]} messages
 * @property {{ node: string, body: string, answer?: string }[]} requests
 */
/** @typedef {import("live_cluster").State} State */
/** @typedef {{ place: HTMLElement, show: (state: State, programs: Programs) => void }} Part */

const READ = { type: "read" };
const COUNTER = [{ type: "add", delta: 1 }, READ];

/** Requests to start from, by workload. @type {Record<string, ({ type: string } & Record<string, unknown>)[]>} */
const EXAMPLES = {
  echo: [{ type: "echo", echo: "hello" }],
  "unique-ids": [{ type: "generate" }],
  broadcast: [{ type: "broadcast", message: 1 }, READ],
  "g-set": [{ type: "add", element: 1 }, READ],
  "g-counter": COUNTER,
  "pn-counter": COUNTER,
  "retried-counter": [{ type: "add", delta: 1, request_id: "a" }, READ],
  "lin-kv": [{ type: "write", key: 1, value: 7 }, { type: "read", key: 1 }, { type: "cas", key: 1, from: 7, to: 8 }],
  "quorum-kv": [{ type: "write", key: "a", value: "7" }, { type: "read", key: "a" }],
  cart: [
    { type: "add", key: "cart:1", item: "milk", quantity: 1, tag: "me:1" },
    { type: "read", key: "cart:1" },
    { type: "remove", key: "cart:1", item: "milk", tags: ["me:1"] },
    { type: "dump" },
  ],
  election: [{ type: "status" }],
  "txn-list-append": [{ type: "txn", txn: [["append", 1, 7], ["r", 1, null]] }],
  "txn-rw-register": [{ type: "txn", txn: [["w", 1, 7], ["r", 1, null]] }],
  kafka: [{ type: "send", key: "a", msg: 7 }, { type: "poll", offsets: { a: 0 } }],
};

/** @param {State} state */
const namesIn = (state) => state.nodes.map(({ name }) => name);

/** @returns {Part} */
export function statesPart() {
  const place = h("div");
  const advice = ["A node shows its state here if it writes ", h("code", {}, 'state {"term": 3}'), " or the like to standard error."];
  const show = shownIn(place, (/** @type {import("node_states").Shown[]} */ nodes) => [
    nodes.some(({ fields }) => fields) ? statesView(nodes) : h("p", { class: "faint" }, ...advice),
  ]);
  return {
    place,
    show(state, { states }) {
      const troubles = state.nodes.map((node) => troubleOf(node) || (cutOff(state).includes(node.name) ? "cut off" : ""));
      show(namesIn(state).map((name, i) => ({ name, fields: states[name], trouble: troubles[i] })));
    },
  };
}

/** @returns {Part} */
export function linksPart() {
  const place = h("p", { class: "links" }, "Cut one link: ");
  /** @param {string[]} ends */
  const toggle = (ends) => {
    /** @type {HTMLElement} */
    const button = actionButton(ends.join("–"), () => act(button.ariaPressed === "true" ? "restore-link" : "cut-link", ends));
    return place.appendChild(button);
  };
  return {
    place,
    show(state) {
      const links = namesIn(state).flatMap((one, i, all) => all.slice(i + 1).map((other) => [one, other]));
      place.hidden = links.length === 0;
      links.forEach((ends, i) => {
        const isCut = state.cut_links.some((link) => ends.every((end) => link.includes(end)));
        (place.children[i] ?? toggle(ends)).ariaPressed = String(isCut);
      });
    },
  };
}

/** @returns {Part} */
export function requestsPart() {
  const examples = EXAMPLES[page.workload] ?? [READ];
  const body = /** @type {HTMLInputElement} */ (h("input", { class: "mono", "aria-label": "Request", value: JSON.stringify(examples[0]) }));
  const fills = examples.map((each) => h("button", { type: "button", onclick: () => (body.value = JSON.stringify(each)) }, each.type));
  const [senders, error] = [h("p"), h("p", { class: "bad", role: "alert" })];
  const answers = h("div", { class: "answers scroll", tabindex: 0, role: "group", "aria-label": "Answers" });
  const send = (/** @type {string} */ node) =>
    post("/request", { node, body: body.value }).then(() => write(error, ""), ({ message }) => write(error, `✗ ${message}`));
  const showSenders = shownIn(senders, (/** @type {string[]} */ nodes) =>
    nodes.map((node) => h("button", { type: "button", onclick: () => send(node) }, `Send to ${node}`)),
  );
  const showAnswers = shownIn(answers, (/** @type {Programs["requests"]} */ all) =>
    all.flatMap(({ node, body, answer }) => [
      h("div", { class: "faint" }, `to ${node}: `, h("code", {}, body)),
      h("div", {}, "↳ ", answer ? h("code", {}, answer) : h("span", { class: "unsure" }, "no answer yet")),
    ]),
  );
  return {
    place: h("div", { class: "requests" }, h("p", {}, "Examples: ", ...fills), body, senders, error, answers),
    show(state, { requests }) {
      showSenders(namesIn(state));
      showAnswers(requests);
    },
  };
}

/** @returns {Part} */
export function messagesPart() {
  const frozen = /** @type {HTMLInputElement} */ (h("input", { type: "checkbox" }));
  const list = h("div", { class: "live-traffic scroll", tabindex: 0, role: "group", "aria-label": "Messages" });
  const show = shownIn(list, (/** @type {Parameters<typeof arrowsView>} */ what) => [arrowsView(...what)]);
  return {
    place: h("div", {}, h("label", {}, frozen, " Freeze this list"), list),
    show(state, { messages }) {
      if (!frozen.checked) show([namesIn(state), messages.map((each) => ({ ...each, note: each.count > 1 ? `(sent ${each.count}×)` : "" }))]);
    },
  };
}

/** @returns {Part} */
export function errorsPart() {
  const place = h("div", { class: "errors" });
  const show = shownIn(place, (/** @type {[string, string[]][]} */ logs) =>
    logs.length === 0
      ? [h("p", { class: "faint" }, "What the nodes print there, except their states, appears here.")]
      : logs.flatMap(([node, lines]) => [h("b", {}, node), h("pre", {}, lines.join("\n"))]),
  );
  return { place, show: (_, { logs }) => show(Object.entries(logs).filter(([, lines]) => lines.length > 0)) };
}
