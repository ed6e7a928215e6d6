// The dashboard of a running cluster: the ring, the nodes, their failure detectors, and the faults in force.
import { DISCONNECTED, act, listen, page, sideOf, troubleOf } from "live_cluster";
import { copiesView } from "copies";
import { h, withCommas } from "dom";
import { shownIn, write } from "live";
import { nodesTable } from "nodes_table";
import { opinions } from "opinions";
import { ringView } from "pie";
import { errorsPart, linksPart, messagesPart, requestsPart, statesPart } from "programs";
import { actionButton } from "refusal";
import { tryValue } from "try_value";

/** @typedef {import("live_cluster").State} State */
/** @typedef {import("live_cluster").Ranges} Ranges */

/** @type {State | undefined} */
let state;
/** @type {Ranges} */
let ranges = null;
/** @type {{ slot: number, name: string } | undefined} */
let mark;

// ---- The run's phase and its rate of operations

/** @type {{ at: number, operations: number }[]} */
const counted = [];

/** The rate of operations over the last two seconds. @param {State} now */
function operationsASecond(now) {
  const at = performance.now() / 1000;
  counted.push({ at, operations: now.operations });
  while (counted.length > 2 && counted[0].at < at - 2) counted.shift();
  const [first] = counted;
  return at > first.at ? Math.max(0, (now.operations - first.operations) / (at - first.at)) : 0;
}

const about = h("p", { class: "faint" });
const status = h("p", { class: "status" });
const faults = h("p", { class: "status", role: "status" });

/** @param {State} now */
function showStatus(now) {
  const parts = [now.phase, now.detail];
  if (now.left !== null) parts.push(`${Math.max(0, now.left / 1000).toFixed(0)} s left`);
  if (now.operations > 0) parts.push(`${withCommas(now.operations)} operations`, `${operationsASecond(now).toFixed(0)} a second`);
  if (now.fail + now.info > 0) parts.push(`${withCommas(now.fail)} failed`, `${withCommas(now.info)} unknown`);
  write(about, now.about);
  write(failure, now.failure && `✗ ${now.failure}`);
  write(load, now.load ? "Stop the load" : "Start a load");
  write(status, parts.filter((part) => part !== "").join(", "));
  const wrong = [now.faults, now.change ?? ""].filter((part) => part !== "").join("; ");
  write(faults, wrong ? `✗ ${wrong}` : "✓ no fault in force");
  for (const line of [faults, status, failure]) line.title = line.textContent ?? ""; // a long line is cut off
  faults.className = wrong ? "status bad" : "status good";
}

// ---- Buttons

const failure = h("span", { role: "alert", class: "bad" });
const load = actionButton("Start a load", () => act(state?.load ? "stop-load" : "start-load"));

// ---- The page

const ring = h("div", { class: "ring-place" });
const showRing = shownIn(ring, (/** @type {import("pie").Ring} */ what) => [ringView(what)]);
const nodes = nodesTable();
const seen = opinions();
const values = page.values
  ? tryValue((name, slot) => {
      mark = { name, slot };
      if (state) show(state, ranges);
    })
  : undefined;

const copies = copiesView();
const copiesTitle = h("h2");

const parts = { states: statesPart(), links: linksPart(), requests: requestsPart(), messages: messagesPart(), errors: errorsPart() };

const siblings = h("div");
const showSiblings = shownIn(siblings, (/** @type {{ of: Record<string, number>, all: number }} */ { of, all }) => [
  h("h2", {}, "Siblings"),
  h("p", { class: all > 0 ? "unsure" : "faint" }, `${all === 0 ? "No" : all} ${all > 1 ? "keys have" : "key has"} several values.`),
  h(
    "ul",
    {},
    ...Object.entries(of).map(([key, count]) =>
      h(
        "li",
        {},
        values ? h("button", { type: "button", onclick: () => values.get(key) }, key) : h("code", {}, key),
        ` ${count} values`,
      ),
    ),
  ),
]);

const notes = h("ol", { class: "notes", reversed: true, tabindex: 0, "aria-label": "What happened" });
const showNotes = shownIn(notes, (/** @type {State["notes"]} */ all) =>
  [...all].reverse().map(({ seconds, text }) => h("li", {}, h("span", { class: "faint" }, `${seconds.toFixed(1)} s `), text)),
);

/** @param {State} now @param {Ranges} owned */
function show(now, owned) {
  state = now;
  ranges = owned;
  showStatus(now);
  nodes.show(now);
  seen.show(now);
  values?.show(now);
  write(copiesTitle, `What each node holds for ${now.copies?.key || "a key"}`);
  copies.show(now);
  if (now.programs) for (const part of Object.values(parts)) part.show(now, now.programs);
  showSiblings({ of: now.siblings, all: now.conflicts });
  showNotes(now.notes);
  if (ranges) {
    showRing({
      ...ranges,
      mark,
      nodes: now.nodes.map((node) => ({
        name: node.name,
        share: now.shares?.[node.name] ?? 0,
        items: node.items,
        side: sideOf(now, node.name),
        trouble: troubleOf(node),
      })),
    });
  }
}

const lost = h("p", { role: "alert", class: "lost bad" });
const buttons = h(
  "p",
  { class: "buttons" },
  load,
  page.members && actionButton("Add a node", () => act("join")),
  actionButton("Undo all faults", () => act("undo-all")),
  failure,
);

/** @param {string} title @param {...Node} parts */
function section(title, ...parts) {
  return h("section", {}, h("h2", {}, title), ...parts);
}

// Whatever changes its height comes below the buttons.
const nodesSection = h(
  "section",
  {},
  h("div", { class: "heading" }, h("h2", {}, "Nodes"), page.playground && buttons),
  nodes.place,
  page.programs && parts.links.place,
);
const notesSection = section("What happened", notes);

function layout() {
  const columns = (/** @type {import("dom").Child[]} */ ...sections) => h("div", { class: "columns" }, ...sections);
  if (page.programs) {
    return [
      h("div", { class: "columns controls" }, nodesSection, section("Send a request", parts.requests.place)),
      parts.states.place,
      columns(section("Messages, the newest first", parts.messages.place)),
      columns(notesSection, section("Standard error", parts.errors.place)),
    ];
  }
  if (!page.inspected) return [nodesSection, notesSection];
  const detector = section("Failure detector", seen.place);
  if (!values) return [h("div", { class: "columns first" }, ring, nodesSection), columns(detector, siblings), notesSection];
  return [
    nodesSection,
    values.place,
    h("section", {}, copiesTitle, copies.place),
    h("div", { class: "columns first" }, ring, columns(detector, siblings)),
    notesSection,
  ];
}

const header = h("header", {}, h("h1", {}, page.title), about);
document.querySelector("main")?.append(header, lost, h("div", { class: "statuses" }, faults, status), ...layout());
listen(show, (connected) => write(lost, connected ? "" : `${DISCONNECTED} It shows the last known state.`));
