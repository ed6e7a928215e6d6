// The page of `harness up --scene`: one caption at a time, what each node holds, and what the clients were told. It fills
// a projector's screen.
import { copiesView } from "copies";
import { h } from "dom";
import { shownIn, write } from "live";
import { DISCONNECTED, listen, page, post } from "live_cluster";

/**
 * @typedef {{ verb: string, value: string, node: string, answer: import("try_value").Told }} Asked
 * @typedef {{ step: number, steps: number, caption: string, ended: boolean, requests: Asked[], problem: string }} Scene
 *   As harness/browser/dashboard/scene_player.cc writes it.
 * @typedef {import("live_cluster").State} State
 */

const FORWARD = [" ", "ArrowRight", "ArrowDown", "PageDown"];
const BACK = ["ArrowLeft", "ArrowUp", "PageUp"];
const SHOWN_REQUESTS = 2;

/** @type {State[]} as the harness reports them: how each earlier step ended, and then the live cluster */
let states = [];
/** @type {number | undefined} an earlier step that is shown instead of the live cluster */
let past;
let connected = true;

/** @param {Asked} asked */
function requestView({ verb, value, node, answer: { error, values, acks = [] } }) {
  const result = error ? `✗ ${error}` : values ? [...values].sort().join(", ") || "nothing" : "OK";
  return h(
    "p",
    {},
    `${verb} ${value} via ${node} → `,
    h("b", { class: error ? "bad" : values ? "read" : "good" }, result),
    acks.length > 0 && h("span", { class: "faint" }, ` from ${[...acks].sort().join(", ")}`),
  );
}

const caption = h("p", { class: "caption", "aria-live": "polite" });
const progress = h("span", { class: "progress" });
const key = h("span");
const copies = copiesView();
const requests = h("div", { class: "requests" });
const showRequests = shownIn(requests, (/** @type {Asked[]} */ all) => all.slice(-SHOWN_REQUESTS).map(requestView));
const problem = h("p", { class: "problem bad", role: "alert" });
const hint = h("span", { role: "status" });

/** @param {Scene} scene */
function hintFor({ step, steps, ended }) {
  if (past !== undefined) return "An earlier step. Press space";
  if (!ended) return "Working…";
  return step + 1 === steps ? "The end" : "Press space";
}

function show() {
  const state = states.at(past ?? -1);
  if (!state?.scene) return;
  write(caption, state.scene.caption);
  write(progress, `${state.scene.step + 1} / ${state.scene.steps}`);
  write(key, `key ${state.copies?.key}`);
  write(hint, hintFor(state.scene));
  write(problem, connected ? state.scene.problem : DISCONNECTED);
  copies.show(state);
  showRequests(state.scene.requests);
}

function forward() {
  const live = states.length - 1;
  if (past === undefined) return void post("/next", { step: String(states[live]?.scene?.step ?? 0) }).catch(() => show());
  past = past + 1 < live ? past + 1 : undefined;
  show();
}

function back() {
  const earlier = (past ?? states.length - 1) - 1;
  if (earlier >= 0) past = earlier;
  show();
}

// Space goes forward even while a button has the focus. Enter presses that button.
document.addEventListener("keydown", (event) => {
  const move = FORWARD.includes(event.key) ? forward : BACK.includes(event.key) ? back : undefined;
  if (!move || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  if (!event.repeat) move();
});
document.addEventListener("keyup", (event) => {
  if (event.key === " ") event.preventDefault(); // some browsers press a button only now
});

document.querySelector("main")?.append(
  h("header", {}, h("h1", {}, page.title), key, progress),
  caption,
  h("section", { tabindex: 0, "aria-label": "What each node holds" }, copies.place),
  requests,
  problem,
  h(
    "footer",
    {},
    h("a", { href: "/scene.txt", download: true }, "Copy this scene"),
    hint,
    h("button", { type: "button", onclick: back, "aria-label": "Back" }, "←"),
    h("button", { type: "button", onclick: forward, "aria-label": "Next" }, "→"),
  ),
);
listen(
  (state, _, earlier) => {
    states = [...earlier, state];
    show();
  },
  (isConnected) => {
    connected = isConnected;
    show();
  },
);
