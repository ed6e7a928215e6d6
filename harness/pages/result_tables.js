// The figures of the checkers `availability` and `stats`, as a line and a table each. Their own summaries count different
// parts of the history, so these lines give shares, and the timeline has the report's one count of operations.
import { h, withCommas } from "dom";
import { scrolling } from "replicas";

/** @typedef {{ line: string, table: HTMLElement | false }} Figures */

/** The share is never rounded up to 100 %. @param {number} part @param {number} all */
const percent = (part, all) => `${(part === all ? 100 : Math.min((100 * part) / all, 99.9)).toFixed(1)} %`;

/** @param {number[]} numbers */
const sumOf = (numbers) => numbers.reduce((sum, number) => sum + number, 0);

/** @param {number | undefined} nanoseconds */
function latency(nanoseconds) {
  if (nanoseconds === undefined) return "–";
  const [unit, size] = nanoseconds < 1e3 ? ["ns", 1] : nanoseconds < 1e6 ? ["µs", 1e3] : nanoseconds < 1e9 ? ["ms", 1e6] : ["s", 1e9];
  return `${Number((nanoseconds / size).toPrecision(3))} ${unit}`;
}

/** @param {string} label @param {string[]} heads @param {string[][]} rows each begins with its name */
function tableOf(label, heads, rows) {
  const head = h("tr", {}, ...heads.map((text, i) => h("th", { scope: "col", class: i > 0 && "number" }, text)));
  const body = rows.map(([name, ...cells]) => h("tr", {}, h("td", {}, name), ...cells.map((text) => h("td", { class: "number" }, text))));
  return scrolling(label, h("table", { class: "figures" }, h("thead", {}, head), h("tbody", {}, ...body)));
}

/** @param {{ places: Record<string, { answered: number, operations: number }> }} details @returns {Figures} */
function availability(details) {
  const places = Object.entries(details.places);
  const share = percent(sumOf(places.map(([, { answered }]) => answered)), sumOf(places.map(([, { operations }]) => operations)));
  const rows = places.map(([place, { answered, operations }]) => [place, percent(answered, operations), withCommas(operations - answered)]);
  return {
    line: `${share} of the operations of the main phase were answered`,
    table: rows.length > 1 && tableOf("Availability", ["client's node in", "answered", "not answered"], rows),
  };
}

/** @param {Record<string, { count: number, ok: number, latency_ns: Record<string, number> | null }>} details @returns {Figures} */
function stats(details) {
  const kinds = Object.entries(details);
  const share = percent(sumOf(kinds.map(([, { ok }]) => ok)), sumOf(kinds.map(([, { count }]) => count)));
  const rows = kinds.map(([name, { count, ok, latency_ns }]) => [name, percent(ok, count), latency(latency_ns?.p50), latency(latency_ns?.p99)]);
  return { line: `${share} of the operations were ok`, table: tableOf("Latencies", ["operation", "ok", "p50", "p99"], rows) };
}

/**
 * What the report shows of a result. For any other checker, that is its summary.
 * @param {{ checker: string, verdict: string, summary: string, witnesses: { title: string }[], details: any }} result
 * @returns {Figures}
 */
export function figuresOf({ checker, verdict, summary, witnesses, details }) {
  const make = details === null ? undefined : checker === "availability" ? availability : checker === "stats" ? stats : undefined;
  if (!make) return { line: summary, table: false };
  const { line, table } = make(details);
  // A share explains neither a violation nor an unknown verdict.
  return { line: verdict === "unknown" ? summary : (witnesses[0]?.title ?? line), table };
}
