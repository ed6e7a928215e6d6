// The page that lists the saved runs and searches, newest first. The address #FOLDER opens one of them, or a finding.
import { data, h, withCommas } from "dom";
import { address, commandPart, countsPart, detailsOf } from "run_details";
import { searchableText, termsOf } from "run_filter";

/**
 * @typedef {object} Run
 * @property {string} run its folder
 * @property {string | null} verdict null: there is none yet
 * @property {string} workload
 * @property {string} nemesis
 * @property {string} seed
 * @property {string} system
 * @property {string} mode what the store promises, or how it is set up
 * @property {string} world "real" or "simulated"; empty until the run has ended
 * @property {string} bug
 * @property {number} nodes
 * @property {string[]} broke the checkers that found a violation, each with its first anomaly
 * @property {string} losses a sentence about the data that was lost as the settings allow, or ""
 * @property {string} exempted counts of the allowed anomalies other than stale reads, or ""
 * @property {string} operations
 * @property {boolean} report
 */
/**
 * A class of failures of a search. Without a search.json, its seeds are unknown.
 * @typedef {object} Finding
 * @property {string} name
 * @property {string} folder within that of the search; empty if it was not shrunk
 * @property {boolean} report
 * @property {number} [seeds] how many runs had this failure
 * @property {string} [first_seed]
 * @property {string} [command] runs and shrinks the first seed
 * @property {string} [picture] only for `fuzz reconcile`, whose findings have no folder: a file of the search, or ""
 */
/**
 * @typedef {object} OfSearch
 * @property {Finding[]} findings the most frequent first
 * @property {string} problem why it stopped, or why its verdict is unknown
 * @property {boolean} [ended]
 * @property {number} [runs]
 * @property {string} [took]
 * @property {{ name: string, seeds: number }[]} [known]
 * @property {{ name: string, seeds: number }[]} [coverage]
 * @property {string} [command]
 */
/** @typedef {Pick<Run, "run" | "verdict"> & Partial<Run & OfSearch>} Entry a run, or a search if it has `findings` */
/** @typedef {{ runs: Entry[], all: number, more: boolean }} Batch */
/** @typedef {import("./dom.js").Child} Child */

/** @type {Batch & { store: string }} */
const page = data();

/** @type {Record<string, [sign: string, look: string]>} */
const STATES = {
  invalid: ["✗", "bad"],
  "valid, with losses": ["!", "unsure"],
  unknown: ["?", "unsure"],
  valid: ["✓", "good"],
  finished: ["·", "faint"], // a search of an older version, which did not record its verdict
  unfinished: ["…", "faint"],
};
const HEADS = ["Verdict", "What broke", "Test", "Store", "Size", "Started (UTC)", "Open"];

/** @param {Entry} entry */
function stateOf({ verdict, losses, exempted, ended }) {
  if (verdict === null) return ended ? "finished" : "unfinished";
  if (verdict === "valid" && (losses || exempted)) return "valid, with losses";
  return Object.hasOwn(STATES, verdict) ? verdict : "unknown";
}

/** @param {Entry} entry */
const brokenIn = (entry) => entry.findings?.map(({ name }) => name) ?? entry.broke ?? [];

/** @param {number} number @param {string} one @param {string} [many] */
const counted = (number, one, many = `${one}s`) => `${withCommas(number)} ${number === 1 ? one : many}`;

/** The date and the time in a folder's name, such as "20261122T151033.042Z". @param {string} run */
function when(run) {
  const parts = run.match(/\/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)/);
  return parts ? [parts.slice(1, 4).join("-"), parts.slice(4).join(":")] : [run, ""];
}

/** A cell with a second line in smaller type. @param {Child} first @param {Child[]} notes @param {string} [look] */
function cell(first, notes, look) {
  return h("td", { class: look }, first, " ", h("small", { class: "faint" }, notes.filter(Boolean).join(" · ")));
}

/**
 * Adds to `row` its links, and a button that opens a panel beneath it.
 * @param {HTMLElement} row
 * @param {string} folder
 * @param {boolean} hasReport
 * @param {() => Promise<Child[]>} load returns the content of the panel
 */
function openable(row, folder, hasReport, load) {
  const panel = h("td", { colspan: HEADS.length });
  const below = h("tr", { class: "panel", hidden: true }, panel);
  const button = h("button", { type: "button", "aria-expanded": "false", onclick: toggle }, "Details");
  async function toggle() {
    below.hidden = !below.hidden;
    button.setAttribute("aria-expanded", String(!below.hidden));
    if (below.hidden) return;
    history.replaceState(null, "", `#${encodeURI(folder)}`);
    const parts = await load().catch(() => ["The details could not be loaded. Is harness serve still running?"]);
    panel.replaceChildren(h("div", {}, ...parts));
  }
  row.append(h("td", { class: "open" }, hasReport && h("a", { href: address(folder, "report.html") }, "Report"), button));
  if (location.hash === `#${encodeURI(folder)}`) toggle().then(() => row.scrollIntoView({ block: "nearest" }));
  return [row, below];
}

/** @param {Entry} search @param {Finding} finding */
function findingRows({ run, runs = 0 }, { name, folder, report, seeds, first_seed, picture, command = "" }) {
  const frequency =
    seeds !== undefined &&
    h(
      "span",
      { class: "frequency" },
      h("span", { class: "bar" }, h("span", { style: `width: ${(100 * seeds) / runs}%` })),
      `${withCommas(seeds)} of ${counted(runs, "run")}`,
    );
  const row = h(
    "tr",
    { class: "finding" },
    h("td"),
    h("td", { colspan: 2, class: "bad" }, name),
    h("td", {}, frequency),
    h("td", { colspan: 2, class: "faint" }, first_seed && `first at seed ${first_seed}`, folder === "" && ", not shrunk"),
  );
  if (picture !== undefined) {
    const image = () => h("div", { class: "scroll" }, h("img", { src: address(run, picture), alt: `The failing history of ${name}` }));
    return openable(row, `${run}/${name}`, false, async () => [picture && image(), commandPart("Replay", command)]);
  }
  if (folder === "") return openable(row, `${run}/${name}`, false, async () => [commandPart("Replay and shrink", command)]);
  return openable(row, `${run}/${folder}`, report, () => detailsOf(page.store, `${run}/${folder}`));
}

/** @param {Entry} entry */
function outcomeCell({ findings, problem, broke = [], losses, exempted, ended, known = [] }) {
  if (findings) {
    const none = known.length > 0 ? "no new failure" : "no failure";
    const found = findings.length > 0 ? counted(findings.length, "finding") : ended ? none : `${none} so far`;
    return cell(h("span", { class: findings.length === 0 && "faint" }, found), [problem]);
  }
  if (broke.length > 0) return cell(h("span", { class: "bad" }, broke[0]), broke.slice(1));
  return h("td", { class: "unsure" }, losses || (exempted && `allowed: ${exempted}`));
}

/** The rows of a run, or of a search and its findings. @param {Entry} entry */
function rowsOf(entry) {
  const { run, findings, nemesis, nodes, bug, seed, runs, operations, command } = entry;
  const [sign, look] = STATES[stateOf(entry)];
  const [date, time] = when(run);
  const size = findings ? runs !== undefined && counted(runs, "run") : operations && counted(Number(operations), "op");
  const row = h(
    "tr",
    {},
    h("td", {}, h("span", { class: `badge ${look}` }, `${sign} ${stateOf(entry)}`)),
    outcomeCell(entry),
    cell(h("span", { class: "short" }, findings && h("span", { class: "tag" }, "search"), " ", entry.workload), [nemesis && `faults: ${nemesis}`]),
    cell(`${entry.system ?? ""}${bug ? `, bug ${bug}` : ""}`, [nodes && counted(nodes, "node"), entry.mode, entry.world]),
    cell(size, [findings ? entry.took : seed && `seed ${seed}`], "short"),
    cell(time, [date], "short"),
  );
  if (!findings) return h("tbody", {}, ...openable(row, run, entry.report === true, () => detailsOf(page.store, run)));
  const panel = async () => [
    commandPart("Repeat this search", command ?? ""),
    countsPart("Known findings", entry.known),
    countsPart("Coverage, the rarest first", entry.coverage),
  ];
  const own = command ? openable(row, run, false, panel) : [row];
  return h("tbody", {}, ...own, ...findings.flatMap((finding) => findingRows(entry, finding)));
}

/** An entry, whose rows are made when they are first shown or searched. @param {Entry} entry */
function listed(entry) {
  /** @type {{ element: HTMLElement, text: string } | undefined} */
  let rows;
  const make = () => {
    const element = rowsOf(entry);
    return { element, text: searchableText(element, entry.run) };
  };
  return { entry, rows: () => (rows ??= make()) };
}

// The number of entries shown at a time. A table of thousands of rows would be slow.
const PAGE = 200;
const MAX_CHIPS = 12;
let limit = PAGE;

/** @type {ReturnType<typeof listed>[]} */
const entries = [];
/** What the buttons above the table have selected; "" for everything. */
const chosen = { state: "", broken: "" };

const head = h("thead", {}, h("tr", {}, ...HEADS.map((name) => h("th", { scope: "col" }, name))));
const table = h("table", { class: "runs" }, head);
const tiles = h("div", { class: "tiles", role: "group", "aria-label": "Select by verdict" });
const chips = h("div", { class: "chips", role: "group", "aria-label": "Select by what broke" });
const status = h("span", { class: "faint", role: "status" });
const nothing = h("p", { class: "nothing faint" });
const more = h("button", { type: "button", onclick: () => show(limit + PAGE) }, "Show more");
const filter = /** @type {HTMLInputElement} */ (
  h("input", { type: "search", autocomplete: "off", "aria-label": "Filter", placeholder: "Filter, such as: cart kill" })
);
filter.addEventListener("input", () => show(PAGE));

/** A button that selects `value`, or everything if it is pressed again. @param {keyof typeof chosen} by @param {string} value @param {...Child} label */
function choice(by, value, ...label) {
  function choose(/** @type {Event} */ { currentTarget }) {
    chosen[by] = chosen[by] === value ? "" : value;
    for (const button of (by === "state" ? tiles : chips).children)
      button.setAttribute("aria-pressed", String(button === currentTarget && chosen[by] !== ""));
    show(PAGE);
  }
  return h("button", { type: "button", "aria-pressed": String(chosen[by] === value), onclick: choose }, ...label);
}

/** Counts equal names. @param {string[]} names */
function tally(names) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

function showTotals() {
  const states = tally(entries.map(({ entry }) => stateOf(entry)));
  tiles.replaceChildren(
    ...Object.entries(STATES)
      .filter(([state, [, look]]) => look !== "faint" || states.has(state))
      .map(([state, [sign, look]]) =>
        choice("state", state, h("strong", { class: states.has(state) ? look : "faint" }, withCommas(states.get(state) ?? 0)), ` ${sign} ${state}`),
      ),
  );
  const broken = [...tally(entries.flatMap(({ entry }) => brokenIn(entry)))].sort((a, b) => b[1] - a[1]);
  chips.replaceChildren(
    ...broken.slice(0, MAX_CHIPS).map(([name, times]) => choice("broken", name, name, " ", h("strong", {}, withCommas(times)))),
  );
}

/** Shows the entries that are selected. @param {number} atMost */
function show(atMost) {
  limit = atMost;
  const terms = filter.value === "" ? [] : termsOf(filter.value, entries.map(({ rows }) => rows().text));
  const found = entries.filter(
    ({ entry, rows }) =>
      terms.every((term) => rows().text.includes(term)) &&
      (chosen.state === "" || stateOf(entry) === chosen.state) &&
      (chosen.broken === "" || brokenIn(entry).includes(chosen.broken)),
  );
  const shown = [head, ...found.slice(0, limit).map(({ rows }) => rows().element)];
  if (shown.length !== table.children.length || shown.some((element, i) => element !== table.children[i])) {
    table.replaceChildren(...shown);
  }
  more.hidden = found.length <= limit;
  nothing.hidden = found.length > 0;
  nothing.textContent = page.all > 0 ? "Nothing matches." : "There are no runs yet. Start one with harness run, and reload this page.";
  const loaded = entries.length < page.all ? `, ${withCommas(entries.length)} loaded so far` : "";
  status.textContent = `${withCommas(found.length)} of ${withCommas(page.all)} match${loaded}`;
}

/** @param {Batch} batch */
function add(batch) {
  entries.push(...batch.runs.map(listed));
  showTotals();
  show(limit);
}

document
  .querySelector("main")
  ?.append(
    h("header", {}, h("span", { class: "brand" }, "DynamoCS"), h("h1", {}, "Runs and searches"), h("code", { class: "faint" }, page.store)),
    tiles,
    chips,
    h("p", { class: "filter" }, filter, status),
    h("div", { class: "scroll sheet", tabindex: 0, role: "region", "aria-label": "Runs and searches" }, table, nothing),
    h("p", {}, more),
  );
add(page);
for (let batch = /** @type {Batch} */ (page); batch.more;) {
  const { run } = batch.runs[batch.runs.length - 1];
  batch = await (await fetch(`/runs?${new URLSearchParams({ after: run })}`)).json();
  add(batch);
}
