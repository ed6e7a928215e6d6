// The dashboard's table of nodes. Each row has buttons that begin and end a node's faults, and then its state and its
// statistics. The buttons come first and have a fixed width, so that no text can move them.
import { act, cutOff, handicapsOf, page, sideOf, troubleOf } from "live_cluster";
import { h, withCommas } from "dom";
import { write } from "live";
import { colourOf } from "pie";
import { actionButton } from "refusal";
import { sideNumber, sideLook } from "sides";

/** @typedef {import("live_cluster").State} State */
/** @typedef {import("live_cluster").NodeState} NodeState */

// The columns with statistics. Only the built-in store reports them.
const FIGURES = page.inspected ? ["share", "items", "hints", "requests/s", "epoch"] : [];

/**
 * @param {State} state
 * @param {NodeState} node
 * @returns {string[]} for FIGURES
 */
function figuresOf(state, node) {
  const share = state.shares?.[node.name];
  const count = (/** @type {number | undefined} */ number) => (number === undefined ? "" : withCommas(number));
  return [
    share === undefined || !node.takes_part ? "" : `${share.toFixed(1)} %`,
    count(node.items),
    count(node.hints),
    count(node.requests === undefined ? undefined : node.requests + (node.served ?? 0)),
    count(node.table),
  ];
}

/** @typedef {[word: string, press: () => Promise<string>]} Choice */

/**
 * The buttons of a node. Each button keeps its place when its label changes, as from Kill to Restart.
 * @param {State} state
 * @param {NodeState} node
 * @returns {Choice[]}
 */
function choicesFor(state, node) {
  const { name, undo } = node;
  const killed = undo.includes("restart");
  /** @type {Choice[]} */
  const choices = [
    undo.includes("resume") ? ["Resume", () => act("resume", [name])] : ["Pause", () => act("pause", [name])],
    killed ? ["Restart", () => act("restart", [name])] : ["Kill", () => act("kill", [name])],
  ];
  if (!page.whole) {
    const cut = cutOff(state).includes(name);
    choices.unshift(cut ? ["Reconnect", () => act("reconnect", [name])] : ["Cut off", () => act("cut-off", [name])]);
  }
  if ("slow-links" in page.why_not) {
    choices.push(node.slow ? ["Speed up", () => act("speed-up", [name])] : ["Slow down", () => act("slow-down", [name])]);
  }
  if ("skew-clock" in page.why_not) {
    const wrong = undo.includes("true-clock");
    choices.push(wrong ? ["Fix clock", () => act("true-clock", [name])] : ["Skew clock", () => act("skew-clock", [name])]);
  }
  if (page.programs) choices.push(["Lose disk", () => act("lose-disk", [name])]);
  if (page.members) choices.push(["Remove", () => act(killed ? "remove" : "leave", [name])]);
  return choices;
}

/**
 * @param {string} name
 * @param {number} place the node's position among all nodes
 */
function makeRow(name, place) {
  const [state, side] = [h("span"), h("span")];
  const figures = FIGURES.map(() => h("td", { class: "number" }));
  const actions = h("td", { class: "actions" });
  const title = h("th", { scope: "row" }, h("span", { class: "swatch", style: `background: ${colourOf(place)}` }), name);
  const row = h("tr", {}, title, page.playground && actions, h("td", { class: "state" }, side, state), ...figures);
  /** @type {Choice[]} */
  let choices = [];
  /** @param {State} now @param {NodeState} node */
  const show = (now, node) => {
    const trouble = troubleOf(node);
    const cut = cutOff(now).includes(name);
    const health = trouble ? `✗ ${trouble}${cut ? ", cut off" : ""}` : cut ? "≠ cut off" : "✓ up";
    write(state, node.takes_part ? [health, ...handicapsOf(node)].join(", ") : "not in the cluster");
    state.title = state.textContent ?? ""; // a long state is cut off
    state.className = !node.takes_part ? "faint" : trouble || cut ? "bad" : "good";
    row.className = node.takes_part ? "" : "vacant";
    const itsSide = sideOf(now, name);
    write(side, itsSide < 0 ? "" : `side ${sideNumber(itsSide)}`);
    side.className = `side ${sideLook(itsSide)}`;
    const texts = figuresOf(now, node);
    figures.forEach((cell, i) => write(cell, texts[i]));
    if (node.port !== null) title.title = `redis-cli -p ${node.port}`;
    if (!page.playground) return;
    choices = choicesFor(now, node);
    choices.forEach(([word], i) => {
      const button = actions.children[i] ?? actions.appendChild(actionButton(word, () => choices[i][1]()));
      write(button, word);
      button.setAttribute("aria-label", `${word} ${name}`);
    });
  };
  return { row, show };
}

export function nodesTable() {
  const body = h("tbody");
  const words = page.playground ? ["node", "do", "state"] : ["node", "state"];
  const heads = words.map((word) => h("th", { scope: "col" }, word));
  const figures = FIGURES.map((figure) => h("th", { scope: "col", class: "number" }, figure));
  const head = h("tr", {}, ...heads, ...figures);
  /** @type {ReturnType<typeof makeRow>[]} */
  const rows = [];
  return {
    place: h(
      "div",
      { class: "scroll", tabindex: 0, role: "region", "aria-label": "Nodes" },
      h("table", { class: "nodes" }, h("thead", {}, head), body),
    ),
    /** @param {State} state */
    show(state) {
      // A node that has left keeps its row while others follow it, or their buttons would move up.
      const shown = state.nodes.slice(0, state.nodes.findLastIndex((node) => node.takes_part) + 1);
      for (const { row } of rows.splice(shown.length)) row.remove();
      shown.forEach((node, place) => {
        if (place === rows.length) {
          rows.push(makeRow(node.name, place));
          body.append(rows[place].row);
        }
        rows[place].show(state, node);
      });
    },
  };
}
