// The page that lists the saved runs, newest first.
import { data, h, withCommas } from "dom";

/**
 * @typedef {object} Run
 * @property {string} run its folder
 * @property {string} workload
 * @property {string} nemesis
 * @property {string} seed
 * @property {string} system
 * @property {string} mode what the store promises, or how it is set up
 * @property {string} world "real" or "simulated"; empty until the run has ended
 * @property {string} bug
 * @property {number} nodes
 * @property {string | null} verdict null: there is none yet
 * @property {string} broke the checkers that found a violation, each with its first anomaly
 * @property {string} operations
 * @property {boolean} report
 */
/** @typedef {{ runs: Run[], all: number, more: boolean }} Batch */

/** @type {Batch & { store: string }} */
const page = data();

/** @type {Record<string, [sign: string, look: string]>} */
const VERDICTS = { valid: ["✓", "good"], invalid: ["✗", "bad"], unknown: ["?", "unsure"] };

/** @param {string} run @param {string} [name] */
function address(run, name = "") {
  return `/store/${[...run.split("/"), ...name.split("/")].map(encodeURIComponent).join("/")}`;
}

/** "20261122T151033.042Z" @param {string} run */
function when(run) {
  const [, date, time] = run.match(/\/(\d{8})T(\d{6})/) ?? [];
  if (!date) return run;
  return `${date.slice(0, 4)}-${date.slice(4, 6)}-${date.slice(6)} ${time.slice(0, 2)}:${time.slice(2, 4)}:${time.slice(4)}`;
}

/** @param {number} bytes */
function size(bytes) {
  return bytes < 1e6 ? `${withCommas(Math.ceil(bytes / 1e3))} kB` : `${withCommas(Math.round(bytes / 1e6))} MB`;
}

/** @param {Run} run */
function files(run) {
  const list = h("ul", {}, h("li", { class: "faint" }, "…"));
  let asked = false;
  async function ask() {
    if (asked) return;
    asked = true;
    /** @type {{ name: string, bytes: number }[]} */
    const found = await (await fetch(`/files?${new URLSearchParams({ run: run.run })}`)).json();
    list.replaceChildren(
      ...found.map(({ name, bytes }) =>
        h("li", {}, h("a", { href: address(run.run, name), download: name.replaceAll("/", "-") }, name), ` ${size(bytes)}`),
      ),
    );
  }
  return h("details", { ontoggle: ask }, h("summary", { "aria-label": `Files of ${run.run}` }, "files"), list);
}

/** @param {Run} run */
function row(run) {
  const [sign, look] = VERDICTS[run.verdict ?? ""] ?? ["…", "faint"];
  return h(
    "tr",
    {},
    h("td", { class: look }, `${sign} ${run.verdict ?? "unfinished"}`),
    h("td", {}, run.report ? h("a", { href: address(run.run, "report.html") }, when(run.run)) : when(run.run)),
    h("td", {}, run.workload),
    h("td", {}, run.nemesis),
    h("td", {}, `${run.nodes} × ${run.system}${run.bug ? `, bug ${run.bug}` : ""}`),
    h("td", {}, run.mode),
    h("td", {}, run.world),
    h("td", { class: "bad" }, run.broke),
    h("td", { class: "number" }, run.operations && withCommas(Number(run.operations))),
    h("td", { class: "number" }, run.seed),
    h("td", {}, files(run)),
  );
}

// The number of rows shown at a time. A table of thousands of rows would be slow.
const PAGE = 200;
let most = PAGE;

/** @type {{ run: Run, text: string, element?: HTMLElement }[]} */
const runs = [];
const body = h("tbody");
const count = h("p", { class: "faint", role: "status" });
const filter = /** @type {HTMLInputElement} */ (
  h("input", { id: "filter", type: "search", autocomplete: "off", placeholder: "invalid kill", oninput: () => search() })
);
const more = h("button", { type: "button", onclick: () => show((most += PAGE)) }, "Show more");

/** @param {Run} run */
function wordsOf({ run, verdict, broke, workload, nemesis, system, mode, world, bug, seed }) {
  const words = [verdict ?? "unfinished", broke, run, when(run), workload, nemesis, system, mode, world, bug, seed];
  return ` ${words.join(" ").toLowerCase()}`;
}

function search() {
  most = PAGE;
  show();
}

function show(upTo = most) {
  // Match each search term only at the start of a word, so that "valid" does not find "invalid".
  const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
  const found = runs.filter(({ text }) => words.every((word) => text.includes(` ${word}`)));
  const shown = found.slice(0, upTo).map((each) => (each.element ??= row(each.run)));
  if (shown.length !== body.children.length || shown.some((element, i) => element !== body.children[i])) {
    body.replaceChildren(...shown);
  }
  more.hidden = found.length <= upTo;
  const read = runs.length < page.all ? `, ${withCommas(runs.length)} of them read so far` : "";
  count.textContent = `${withCommas(found.length)} of ${withCommas(page.all)} runs${read}`;
}

/** @param {Batch} batch */
function add(batch) {
  runs.push(...batch.runs.map((run) => ({ run, text: wordsOf(run) })));
  show();
}

const heads = ["verdict", "time (UTC)", "workload", "faults", "store", "mode", "world", "what broke", "operations", "seed", "files"];
const numbers = ["operations", "seed"];
document
  .querySelector("main")
  ?.append(
    h("h1", {}, "Runs"),
    h("p", { class: "faint" }, "in ", h("code", {}, page.store)),
    h("p", {}, h("label", { for: "filter" }, "Filter ", filter)),
    count,
    h(
      "div",
      { class: "scroll", tabindex: 0, role: "region", "aria-label": "Runs" },
      h(
        "table",
        {},
        h(
          "thead",
          {},
          h("tr", {}, ...heads.map((head) => h("th", { scope: "col", class: numbers.includes(head) && "number" }, head))),
        ),
        body,
      ),
    ),
    h("p", {}, more),
  );
add(page);
for (let batch = /** @type {Batch} */ (page); batch.more;) {
  const { run } = batch.runs[batch.runs.length - 1];
  batch = await (await fetch(`/runs?${new URLSearchParams({ after: run })}`)).json();
  add(batch);
}
