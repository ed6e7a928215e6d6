// Steps through a story whose nodes have reported their states. It shows a card for each node, in which the fields that
// the step has changed are marked, and it marks the row of the story that the step has reached.

import { h, secondsText } from "dom";

/**
 * @typedef {import("./story.js").Story} Story
 * @typedef {Record<string, unknown>} Fields
 * @typedef {{ time: number, text: string, row?: number, node?: string, fields?: Fields }} Step
 *   Either a row of the story, or a state that a node has reported.
 */

/**
 * @param {Story} story
 * @param {HTMLElement[]} rows the elements of story.moments
 * @returns {HTMLElement}
 */
export function stepper(story, rows) {
  const steps = stepsOf(story);
  const nodes = story.nodes.filter((node) => steps.some((step) => step.node === node));
  const cards = h("div", { class: "cards" });
  const caption = h("p", { class: "caption", "aria-live": "polite" });
  const slider = /** @type {HTMLInputElement} */ (h("input", { type: "range", max: steps.length - 1, "aria-label": "Step" }));
  /** @param {number} wanted */
  const show = (wanted) => {
    const at = Math.max(0, Math.min(steps.length - 1, wanted));
    const { time, text, row } = steps[at];
    slider.value = String(at);
    caption.replaceChildren(h("span", { class: "faint" }, `Step ${at + 1} of ${steps.length}, ${secondsText(time)}: `), text);
    cards.replaceChildren(...nodes.map((node) => card(story, node, steps.slice(0, at + 1))));
    const reached = row ?? story.moments.filter((moment) => moment.time <= time && moment.when).length - 1;
    rows.forEach((each, i) => each.classList.toggle("current", i === reached));
  };
  slider.addEventListener("input", () => show(slider.valueAsNumber));
  story.moments.forEach(({ kind, time, node }, row) => {
    const fits = steps.map((step) => (kind === "state" ? step.node === node && step.time <= time : step.row === row));
    if (fits.includes(true)) rows[row].addEventListener("click", () => show(fits.lastIndexOf(true)));
  });
  /** @param {string} label @param {number} by */
  const button = (label, by) => h("button", { type: "button", onclick: () => show(slider.valueAsNumber + by) }, label);
  show(steps.length - 1);
  return h("div", { class: "stepper" }, h("div", { class: "controls" }, button("Back", -1), slider, button("Next", 1)), caption, cards);
}

/**
 * @param {Story} story
 * @returns {Step[]}
 */
function stepsOf({ moments, states = [] }) {
  const ofRows = moments.flatMap(({ time, text, kind }, row) => (kind === "state" || kind === "remark" ? [] : [{ time, text, row }]));
  const ofStates = states.map((state) => ({ ...state, text: `${state.node} reports its state` }));
  return [...ofRows, ...ofStates].sort((a, b) => a.time - b.time);
}

/**
 * @param {Story} story
 * @param {string} node
 * @param {Step[]} past the steps up to the one that is shown
 */
function card(story, node, past) {
  const step = past[past.length - 1];
  const [now = {}, before] = past.flatMap((each) => (each.node === node && each.fields ? [each.fields] : [])).reverse();
  /** @param {unknown} value */
  const text = (value) => (typeof value === "string" ? value : JSON.stringify(value ?? null));
  const lines = Object.entries(now).flatMap(([name, value]) => {
    const changed = step.node === node && before !== undefined && text(before[name]) !== text(value);
    const shown = changed ? [h("del", {}, text(before[name])), " ", h("mark", {}, text(value))] : [text(value)];
    return [h("dt", { class: "faint" }, name), h("dd", {}, ...shown)];
  });
  const fault = story.bands.find(
    (band) => band.node === node && ["down", "paused"].includes(band.kind) && band.from <= step.time && step.time < (band.to ?? Infinity),
  );
  return h("section", { class: `card ${fault?.kind ?? ""}` }, h("strong", {}, node, fault && ` (${fault.kind})`), h("dl", {}, ...lines));
}
