// Draws a story: a sequence diagram of what happened to one key or item. Each node has a column, time runs downwards,
// and each event has a sentence beside it. A node's line is thick while the node has the item, and dashed while the
// node keeps the item as a hint. Arrows are messages.

import { cycleGraph } from "cycle";
import { h, s } from "dom";
import { labelOf, shadeOf, sideNumber } from "sides";
import { stepper } from "stepper";

/**
 * @typedef {{ time: number, when: string, kind: string, text: string, node?: string, peer?: string, event?: number,
 *             wrong?: boolean, holders?: Record<string, "copy" | "hint"> }} Moment
 * @typedef {import("./bands.js").Band} Band
 * @typedef {{ title: string, nodes: string[], homes: { from: number, nodes: string[] }[], bands: Band[], moments: Moment[],
 *             cycle?: import("./cycle.js").Step[], sentence?: string, anomaly?: string, circumstances?: string[],
 *             conclusions: string[], among_clients?: boolean,
 *             stepper?: import("./stepper.js").Steps | null }} Story
 *   As harness/report/story/output.cc writes it.
 */

const kHeader = 34;

/** The first wrong read looks like the one that the proof cites. @param {Moment} moment */
const shownAs = ({ kind, wrong }) => (wrong ? "found" : kind);

/** For each kind of event in the diagram: its symbol, and the CSS class that colours it. */
const kSigns = /** @type {Record<string, [string, string]>} */ ({
  asked: ["→", "asks"],
  answered: ["✓", "good"],
  failed: ["✗", "bad"],
  open: ["?", "unsure"],
  taken: ["●", "good"],
  kept: ["◐", "hint"],
  dropped: ["○", "faint"],
  lost: ["✗", "bad"],
  fault: ["⚡", "unsure"],
  found: ["✗", "bad"],
  before: ["↳", "bad"],
  delivered: ["•", "faint"],
  repeated: ["‼", "unsure"],
  undelivered: ["×", "unsure"],
  remark: ["…", "faint"],
  state: ["◆", "hint"],
});

/**
 * @param {Story} story
 * @returns {HTMLElement}
 */
export function storyView(story) {
  const rows = story.moments.map((moment) => {
    const [sign, colour] = kSigns[shownAs(moment)] ?? ["·", "faint"];
    return h(
      "li",
      { class: `moment ${moment.kind}` },
      h("span", { class: "when faint" }, moment.when),
      h("span", { class: "columns" }),
      h(
        "span",
        { class: "what" },
        h("span", { class: `sign ${colour}`, "aria-hidden": "true" }, sign),
        " ",
        moment.text,
      ),
    );
  });
  const list = h("ol", { class: "moments" }, ...rows);
  list.style.setProperty("--nodes", String(story.nodes.length));
  list.style.setProperty("--letters", String(Math.max(0, ...story.nodes.map((node) => node.length))));
  list.style.setProperty("--header", `${kHeader}px`);
  const picture = h("div", { class: "picture", tabindex: 0, role: "group", "aria-label": story.title }, list);
  const view = h(
    "div",
    { class: "story" },
    story.cycle && cycleGraph(story.cycle),
    story.stepper && stepper(story.stepper, story.moments, rows),
    picture,
    legend(story),
    ...story.conclusions.map((text) => h("p", { class: "conclusion" }, text)),
  );
  // The rows change their height when their text wraps, so the drawing follows the layout.
  const redraw = () => {
    picture.querySelector("svg")?.remove();
    if (list.offsetWidth > 0) picture.append(draw(story, rows));
  };
  new ResizeObserver(redraw).observe(list);
  return view;
}

/** Explains the lines and shades that this picture has. @param {Story} story */
function legend(story) {
  const looks = new Set(story.nodes.flatMap((node) => story.moments.map((_, i) => lookAfter(story, i, node))));
  const lines = story.among_clients
    ? [
        ["has", "from request to response"],
        ["failed", "failed"],
        ["wrong", "returned a wrong value"],
        ["keeps", "no definite answer: it may take effect at any time"],
      ]
    : [
        ["has", "has the write"],
        ["keeps", "has it as a hint for another node"],
      ];
  const shades = new Map(shadedBands(story).map((band) => [shadeOf(band), meaningOf(band)]));
  const entries = [...lines.filter(([look]) => looks.has(look)), ...[...shades].sort()];
  return h(
    "p",
    { class: "legend faint" },
    ...entries.map(([kind, text]) => h("span", {}, h("span", { class: `key ${kind}` }), ` ${text}`)),
  );
}

/** @param {Band} band */
function meaningOf({ kind, side }) {
  if (side !== null) return `side ${sideNumber(side)} of a partition`;
  return kind === "cut" ? "reaches only some of the others" : kind;
}

/**
 * @param {Story} story
 * @param {HTMLElement[]} rows
 */
function draw(story, rows) {
  const list = /** @type {HTMLElement} */ (rows[0]?.parentElement);
  const height = list.offsetHeight;
  const { offsetLeft: left, offsetWidth: width } = /** @type {HTMLElement} */ (rows[0]?.querySelector(".columns"));
  const column = width / story.nodes.length;
  const middles = rows.map((row) => row.offsetTop + row.offsetHeight / 2);
  /** @param {string | undefined} node */
  const x = (node) => story.nodes.indexOf(node ?? "") * column + column / 2;
  /**
   * Returns the y position for `time`, which is the position of the first event at or after `time`.
   * @param {number} time
   */
  const y = (time) => {
    const next = story.moments.findIndex((moment) => moment.time >= time);
    return next < 0 ? height : next === 0 && story.moments[0].time > time ? kHeader : middles[next];
  };
  const svg = s("svg", { width, height, role: "img", "aria-label": `What happened at each node: ${story.title}` });
  svg.style.left = `${left}px`;
  svg.append(...bands(story, x, y, column, height), ...names(story, x));
  for (const node of story.nodes) svg.append(...line(story, node, x(node), middles, height));
  story.moments.forEach((moment, i) => {
    if (!moment.node) return;
    const at = x(moment.node);
    const { peer } = moment;
    if (peer && peer !== moment.node && story.nodes.includes(peer)) svg.append(arrow(x(peer), at, middles[i], moment.kind));
    const [sign, colour] = kSigns[shownAs(moment)] ?? ["·", "faint"];
    svg.append(
      s("circle", { cx: at, cy: middles[i], r: 8, class: "paper" }),
      s("text", { x: at, y: middles[i] + 5, class: `mark ${colour}` }, sign),
    );
  });
  return svg;
}

/**
 * @param {Story} story
 * @param {(node: string) => number} x
 */
function names(story, x) {
  const homes = new Set(story.homes.flatMap((each) => each.nodes));
  return story.nodes.map((node) =>
    s(
      "text",
      { x: x(node), y: 14, class: "name" },
      node,
      (story.among_clients || homes.has(node)) &&
        s("tspan", { x: x(node), dy: 13, class: "faint" }, story.among_clients ? "process" : "replica"),
    ),
  );
}

/**
 * Returns the faults of the diagram's nodes, in the order in which their shading is drawn. Later ones cover earlier
 * ones.
 * @param {Story} story
 */
function shadedBands(story) {
  const ofNodes = story.bands.filter((band) => story.nodes.includes(band.node));
  return ["cut", "paused", "down"].flatMap((kind) => ofNodes.filter((band) => band.kind === kind));
}

/**
 * @param {Story} story
 * @param {(node: string) => number} x
 * @param {(time: number) => number} y
 * @param {number} column
 * @param {number} height
 */
function bands(story, x, y, column, height) {
  return shadedBands(story).flatMap((band) => {
    const top = y(band.from);
    const bottom = band.to === null ? height : y(band.to);
    if (bottom <= top) return [];
    const left = x(band.node) - column / 2 + 2;
    const shade = s(
      "rect",
      { x: left, y: top, width: column - 4, height: bottom - top, class: `band ${shadeOf(band)}` },
      s("title", {}, `${band.node}: ${labelOf(band)}`),
    );
    if (band.side === null) return [shade];
    return [shade, s("text", { x: left + 6, y: top + 11, class: "side" }, sideNumber(band.side))];
  });
}

/**
 * Returns the style of a node's or client's vertical line after event `i`; undefined if that event does not change it.
 * @param {Story} story
 * @param {number} i
 * @param {string} node
 * @returns {string | undefined}
 */
function lookAfter({ moments, among_clients }, i, node) {
  const { kind, holders } = moments[i];
  if (kind === "remark" || (among_clients && moments[i].node !== node)) return undefined;
  if (!among_clients) return { copy: "has", hint: "keeps", none: "lacks" }[holders?.[node] ?? "none"];
  if (kind !== "asked") return kind === "open" ? "keeps" : "lacks";
  const answer = moments.slice(i + 1).find((later) => later.node === node);
  if (!answer) return "keeps";
  return { failed: "failed", open: "keeps", found: "wrong" }[shownAs(answer)] ?? "has";
}

/**
 * Returns the segments of one column's vertical line. For a node, they show when it stored the first write in the
 * diagram. For a client, they show when it waited for an answer.
 * @param {Story} story
 * @param {string} node
 * @param {number} x
 * @param {number[]} middles
 * @param {number} height
 */
function line(story, node, x, middles, height) {
  /** @type {SVGElement[]} */
  const pieces = [];
  let from = kHeader;
  let state = "lacks";
  /** @param {number} to */
  const piece = (to) => pieces.push(s("line", { x1: x, x2: x, y1: from, y2: to, class: `life ${state}` }));
  story.moments.forEach((_, i) => {
    const next = lookAfter(story, i, node);
    if (next === undefined || next === state) return;
    piece(middles[i]);
    from = middles[i];
    state = next;
  });
  piece(height);
  return pieces;
}

/**
 * @param {number} from
 * @param {number} to
 * @param {number} y
 * @param {string} kind the kind of the moment that the arrow belongs to
 */
function arrow(from, to, y, kind) {
  const way = Math.sign(to - from);
  const end = to - way * 9;
  return s("path", { d: `M${from} ${y}H${end}m${-way * 5} -4l${way * 5} 4l${-way * 5} 4`, class: `arrow ${kind}` });
}

/**
 * The paragraphs that follow a story's sentence.
 * @param {Story | undefined} story
 */
export const circumstancesOf = (story) => (story?.circumstances ?? []).map((text) => h("p", { class: "circumstance" }, text));
