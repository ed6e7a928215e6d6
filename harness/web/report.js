// The report of a run: the verdict, the violations, the timeline, charts, the replicas, and how to repeat the run.

import { charts } from "charts";
import { data, h, withCommas } from "dom";
import { explorer } from "explorer";
import { unpackHistory } from "history";
import { differingTable, dumpsTable, scrolling } from "replicas";
import { ringPicture } from "ring";
import { stalenessTable } from "staleness";
import { View } from "view";
import { contradictingOf, witnessCard } from "witness";

/** @typedef {import("./witness.js").Witness} Witness */
/** @typedef {{checker: string, verdict: string, promise: string, summary: string, evidence: Record<string, number>, violations: number, witnesses: Witness[], details: any}} Result */

const report = data();
const history = unpackHistory(report.history);
/** @type {Result[]} */
const results = report.judgement.results;

/**
 * Maps a witness (the evidence for a violation) to its story, if it has one. A story is a diagram of the events that
 * led to the violation (story.js).
 * @type {Map<Witness | undefined, import("./story.js").Story>}
 */
const storyOf = new Map(
  report.stories.map((/** @type {any} */ each) => [
    results.find(({ checker }) => checker === each.checker)?.witnesses[each.witness],
    each.story,
  ]),
);

/** The operations that show a violation. */
const contradicting = new Set(
  results
    .filter(({ verdict }) => verdict === "invalid")
    .flatMap(({ witnesses }) => witnesses.flatMap((witness) => contradictingOf(history, witness, storyOf.get(witness)))),
);

/** A sentence that says what data loss the run's settings permit, or "". @type {string} */
const losses = report.losses;

/**
 * @param {string} label
 * @param {string} look
 * @param {string[]} lines
 */
function labelled(label, look, lines) {
  return lines.map((line) => h("p", {}, h("strong", { class: look }, `${label}: `), line));
}

/** @param {string} checker */
const nameOf = (checker) => report.names[checker] ?? checker;

const verdicts = /** @type {Record<string, {sign: string, look: string, says: string}>} */ ({
  invalid: { sign: "✗", look: "bad", says: "A promise was broken." },
  unknown: { sign: "?", look: "unsure", says: "No violation was found, but there was too little evidence." },
  valid: { sign: "✓", look: "good", says: "No violation of what was promised was found." },
  reported: { sign: "·", look: "faint", says: "" },
});

function verdictSection() {
  const { verdict } = report.judgement;
  const { sign, look, says } = verdicts[verdict];
  const failed = results.filter((result) => result.verdict === "invalid");
  const lossy = verdict === "valid" && losses !== "";
  const order = Object.keys(verdicts);
  const sorted = [...results].sort((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict));
  return h(
    "section",
    { class: "verdict" },
    h("h1", {}, h("span", { class: lossy ? "unsure" : look }, lossy ? "! valid, with losses:" : `${sign} ${verdict}`), ` ${report.title}`),
    losses !== "" && h("p", { class: "headline unsure" }, `${losses}.`),
    failed.length === 0 && !lossy && h("p", { class: "headline" }, says),
    ...failed.map(({ checker, summary, witnesses }) =>
      h(
        "p",
        { class: "headline" },
        h("strong", {}, nameOf(checker)),
        `: ${summary}`,
        ...(storyOf.get(witnesses[0])?.conclusions ?? []).slice(0, 1).flatMap((why) => [h("br"), `For example: ${why}`]),
      ),
    ),
    ...labelled("Allowed", "faint", verdict === "invalid" ? [] : report.judgement.allowed),
    ...labelled("Not tested", "unsure", report.judgement.not_tested),
    ...labelled("Next step", "unsure", report.judgement.advice),
    ...report.notes.map((/** @type {string} */ note) => h("p", { class: "faint" }, note)),
    scrolling(
      "What each checker found",
      h(
        "table",
        { class: "results" },
        h(
          "thead",
          {},
          h(
            "tr",
            {},
            h("th", { scope: "col" }, "verdict"),
            h("th", { scope: "col" }, "checker"),
            h("th", { scope: "col" }, "what it found"),
          ),
        ),
        h("tbody", {}, ...sorted.map(resultRow)),
      ),
    ),
  );
}

/** @param {Result} result */
function resultRow(result) {
  const allowed = report.lossy_checkers.includes(result.checker);
  const { sign, look } = allowed ? { sign: "!", look: "unsure" } : verdicts[result.verdict];
  const evidence = Object.entries(result.evidence).map(([what, count]) => `${what}: ${withCommas(count)}`);
  return h(
    "tr",
    {},
    h("td", { class: `sign ${look}` }, `${sign} ${allowed ? "allowed" : result.verdict}`),
    h("th", { scope: "row" }, nameOf(result.checker)),
    h(
      "td",
      {},
      h(
        "details",
        {},
        h("summary", {}, result.summary),
        h("p", {}, result.promise),
        evidence.length > 0 && h("p", {}, ["Evidence", ...evidence].join(" · ")),
        result.details !== null && h("pre", {}, JSON.stringify(result.details, null, 1)),
      ),
    ),
  );
}

/** @type {import("./bands.js").Band[]} */
const bands = report.bands;

const first = history.count === 0 ? 0 : Math.min(history.start[0], ...bands.slice(0, 1).map((band) => band.from));
const last = Math.max(
  history.end.reduce((latest, end) => Math.max(latest, end), first + 1),
  ...report.moments.map((/** @type {any} */ moment) => moment.time),
);
const view = new View(first, last + (last - first) * 0.03); // leaves room for the last time marker's label

const explored = explorer({ history, nodes: report.nodes, bands, moments: report.moments, contradicting }, view);

function witnessSection() {
  const withWitnesses = results.filter((result) => result.witnesses.length > 0);
  if (withWitnesses.length === 0) return null;
  const run = { history, nodes: report.nodes, bands };
  const card = (/** @type {Witness} */ witness) => witnessCard(run, witness, storyOf.get(witness), explored);
  return h(
    "section",
    {},
    h("h2", {}, results.some((result) => result.verdict === "invalid") ? "What went wrong" : "What was seen"),
    ...withWitnesses.map(({ checker, violations, witnesses: [first, ...others] }) =>
      h(
        "div",
        {},
        h(
          "p",
          { class: "faint" },
          `${nameOf(checker)}, ${withCommas(violations)} ${violations === 1 ? "violation" : "violations"}`,
        ),
        card(first),
        others.length > 0 &&
          h("details", {}, h("summary", {}, `${others.length} more of ${nameOf(checker)}`), ...others.map(card)),
      ),
    ),
  );
}

function replicasSection() {
  const parts = [
    differingTable(report.nodes, report.differing),
    dumpsTable(report.nodes, report.dumps),
    stalenessTable(results),
    ringPicture(report.ring ?? [], report.places ?? {}),
  ];
  return parts.every((part) => part === null) ? null : h("section", {}, h("h2", {}, "Replicas"), ...parts);
}

function runSection() {
  if (report.facts.length === 0) return null; // the history does not come from a run of the harness
  return h(
    "section",
    {},
    h("h2", {}, "This run"),
    h(
      "dl",
      { class: "facts" },
      ...report.facts.flatMap((/** @type {string[]} */ [name, value]) => [
        h("dt", {}, name),
        h("dd", {}, name === "again" ? h("pre", { tabindex: 0 }, value) : value),
      ]),
    ),
    report.schedule !== "" &&
      h("details", {}, h("summary", {}, "Schedule of the faults"), h("pre", { tabindex: 0 }, report.schedule)),
    report.promises.length > 0 &&
      h(
        "details",
        {},
        h("summary", {}, "What was promised"),
        h(
          "table",
          {},
          h(
            "tbody",
            {},
            ...report.promises.map((/** @type {any} */ promise) =>
              h(
                "tr",
                {},
                h("th", { scope: "row" }, nameOf(promise.checker)),
                h("td", {}, promise.status),
                h("td", {}, promise.text),
              ),
            ),
          ),
        ),
      ),
  );
}

const overTime = charts(history, view, bands, report.polls, report.dumps, results, contradicting);
const shading = bands.length > 0 && h("p", { class: "faint" }, "Grey: a fault was in force. Drag over a chart to zoom in.");
const sections = [
  verdictSection(),
  witnessSection(),
  history.count > 0 && explored.section,
  history.count > 0 && history.timed && h("section", {}, h("h2", {}, "Over time"), shading, overTime.element),
  replicasSection(),
  runSection(),
];
/** @type {HTMLElement} */ (document.querySelector("main")).append(
  ...sections.filter((section) => section instanceof HTMLElement),
);
if (history.count > 0 && history.timed) overTime.draw();
