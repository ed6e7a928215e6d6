// The report of a run: the verdict, the violations, the timeline, charts, the replicas, and how to repeat the run.

import { charts } from "charts";
import { data, h, withCommas } from "dom";
import { explorer } from "explorer";
import { unpackHistory } from "history";
import { unpackLogs } from "logs";
import { differingTable, dumpsTable, scrolling } from "replicas";
import { figuresOf } from "result_tables";
import { ringPicture } from "ring";
import { stalenessTable } from "staleness";
import { circumstancesOf, storyView } from "story";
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

/** The results that have witnesses, grouped by what they saw. The plainest comes first. @type {Result[][]} */
const findings = report.findings.map((/** @type {string[]} */ names) =>
  names.map((name) => results.find(({ checker }) => checker === name)),
);
/** The violation that the page begins with. */
const leading = findings[0]?.[0].verdict === "invalid" ? findings[0][0] : undefined;

/** @param {import("./story.js").Story | undefined} story  that of the first loss that the run's settings allow */
function lossParts(story) {
  if (!story) return [];
  const sentence = h("p", { class: "sentence" }, story.sentence);
  return [h("article", { class: "card witness" }, h("h3", {}, story.anomaly), sentence, ...circumstancesOf(story), storyView(story))];
}

function verdictSection() {
  const { verdict } = report.judgement;
  const { sign, look, says } = verdicts[verdict];
  const lossy = verdict === "valid" && losses !== "";
  const failed = leading ?? results.find((result) => result.verdict === "invalid");
  const sentence = storyOf.get(leading?.witnesses[0])?.sentence ?? (failed && `${nameOf(failed.checker)}: ${figuresOf(failed).line}`);
  return h(
    "section",
    { class: "verdict" },
    h(
      "h1",
      {},
      h("span", { class: lossy ? "unsure" : look }, lossy ? "! valid, with losses:" : `${sign} ${verdict}`),
      ...(report.store === "" ? [` ${report.title}`] : [` ${report.store}`, h("span", { class: "faint" }, ` · ${report.title}`)]),
    ),
    !lossy && h("p", { class: "headline" }, sentence ?? says),
    ...circumstancesOf(storyOf.get(leading?.witnesses[0])),
    losses !== "" && h("p", { class: lossy ? "headline unsure" : "unsure" }, `${losses}.`),
    ...(leading ? findingParts(findings[0]) : lossParts(report.story_of_loss)),
    ...labelled("Allowed", "faint", verdict === "invalid" ? [] : report.judgement.allowed),
    ...labelled("Not tested", "unsure", report.judgement.not_tested),
    ...labelled("Next step", "unsure", report.judgement.advice),
    ...report.notes.map((/** @type {string} */ note) => h("p", { class: "faint" }, note)),
  );
}

function checkersSection() {
  const order = Object.keys(verdicts);
  const sorted = [...results].sort((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict));
  return h(
    "section",
    {},
    h("h2", {}, "Checkers"),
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
  const { line, table } = figuresOf(result);
  const evidence = Object.entries(result.evidence).map(([what, count]) => `${what}: ${withCommas(count)}`);
  return h(
    "tr",
    {},
    h("td", { class: `sign ${look}` }, `${sign} ${allowed ? "allowed" : result.verdict.replace("reported", "info only")}`),
    h("th", { scope: "row" }, nameOf(result.checker)),
    h(
      "td",
      {},
      h(
        "details",
        {},
        h("summary", {}, line),
        h("p", {}, result.promise),
        evidence.length > 0 && h("p", {}, ["Evidence", ...evidence].join(" · ")),
        result.details !== null && h("pre", {}, JSON.stringify(result.details, null, 1)),
      ),
      table,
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

const logs = unpackLogs(report.logs ?? [], view);
const explored = explorer({ history, nodes: report.nodes, bands, moments: report.moments, contradicting, logs }, view);

/**
 * The first violation of a finding in full, and beneath it, closed, all others.
 * @param {Result[]} finding
 */
function findingParts([lead, ...others]) {
  const run = { history, nodes: report.nodes, bands };
  const card = (/** @type {Witness} */ witness) =>
    witnessCard(run, witness, storyOf.get(witness), explored, witness === leading?.witnesses[0]);
  const closed = (/** @type {string} */ label, /** @type {Witness[]} */ witnesses) =>
    h("details", { class: "also" }, h("summary", {}, label), ...witnesses.map(card));
  const [first, ...more] = lead.witnesses;
  return [
    h("p", { class: "also faint" }, h("strong", {}, nameOf(lead.checker)), `: ${figuresOf(lead).line}`),
    ...others.map(({ checker, witnesses }) =>
      closed(`${nameOf(checker)} reports the same keys or operations: ${witnesses[0].title}`, witnesses),
    ),
    card(first),
    more.length > 0 && closed(`${more.length} more from ${nameOf(lead.checker)}`, more),
  ];
}

function otherFindingsSection() {
  const rest = findings.slice(leading ? 1 : 0);
  if (rest.length === 0) return null;
  return h("section", {}, h("h2", {}, leading ? "Other anomalies" : "Anomalies"), ...rest.flatMap(findingParts));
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
      h("details", {}, h("summary", {}, "Fault schedule"), h("pre", { tabindex: 0 }, report.schedule)),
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
const shading = bands.length > 0 && h("p", { class: "faint" }, "Grey: a fault was active. Drag over a chart to zoom in.");
const sections = [
  verdictSection(),
  checkersSection(),
  otherFindingsSection(),
  (history.count > 0 || logs.length > 0) && explored.section,
  history.count > 0 && history.timed && h("section", {}, h("h2", {}, "Over time"), shading, overTime.element),
  replicasSection(),
  runSection(),
];
/** @type {HTMLElement} */ (document.querySelector("main")).append(
  ...sections.filter((section) => section instanceof HTMLElement),
);
if (history.count > 0 && history.timed) overTime.draw();
