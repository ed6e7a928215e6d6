// The story of one key or item as a picture: a column for each node, time downwards, and beside each moment what
// happened. A node's line is thick while it has the item, dashed while it keeps it for another one.

import { h, s } from "dom";

/**
 * @typedef {{ time: number, when: string, kind: string, text: string, node?: string, peer?: string, write?: number,
 *             hint?: boolean }} Moment
 * @typedef {{ node: string, kind: string, from: number, to: number | null, text: string }} Band
 * @typedef {{ title: string, nodes: string[], homes: { from: number, nodes: string[] }[], bands: Band[],
 *             moments: Moment[], conclusions: string[], among_clients?: boolean }} Story  As harness/report/story/output.cc writes it.
 */

const kHeader = 34;

/** By kind: its sign, and the class that colours it. */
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
});

/**
 * @param {Story} story
 * @returns {HTMLElement}
 */
export function storyView(story) {
  const rows = story.moments.map((moment) => {
    const [sign, colour] = kSigns[moment.kind] ?? ["·", "faint"];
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
  list.style.setProperty("--header", `${kHeader}px`);
  const picture = h("div", { class: "picture", tabindex: 0, role: "group", "aria-label": story.title }, list);
  const view = h(
    "div",
    { class: "story" },
    ...story.conclusions.map((text) => h("p", { class: "conclusion" }, text)),
    picture,
    legend(story),
  );
  // Texts wrap as the window wants, so that only the page knows where a moment stands.
  const redraw = () => {
    picture.querySelector("svg")?.remove();
    if (list.offsetWidth > 0) picture.append(draw(story, rows));
  };
  new ResizeObserver(redraw).observe(list);
  return view;
}

/** What the lines and shades mean that this picture has. @param {Story} story */
function legend(story) {
  const shades = new Set(shadesOf(story).map(({ shade }) => shade));
  const held = new Set(story.moments.map(({ kind }) => kHolds[kind]));
  const entries = story.among_clients
    ? [
        ["has", "from the call to the answer"],
        ["failed", "the same, and it failed"],
        ["keeps", "no certain answer: it may happen at any time"],
      ]
    : [
        ...[
          ["has", "has it"],
          ["keeps", "keeps it for another node"],
        ].filter(([state]) => held.has(state)),
        ...[
          ["down", "down"],
          ["paused", "paused"],
          ["cut0", "cut off: nodes of one shade hear each other"],
          ["some", "hears only some of the others"],
        ].filter(([shade]) => shades.has(shade)),
      ];
  return h(
    "p",
    { class: "legend faint" },
    ...entries.map(([kind, text]) => h("span", {}, h("span", { class: `key ${kind}` }), ` ${text}`)),
  );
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
  /** Where a time stands: at the first moment that is not before it.
   * @param {number} time */
  const y = (time) => {
    const next = story.moments.findIndex((moment) => moment.time >= time);
    return next < 0 ? height : next === 0 && story.moments[0].time > time ? kHeader : middles[next];
  };
  const svg = s("svg", { width, height, role: "img", "aria-label": `Which nodes had it when: ${story.title}` });
  svg.style.left = `${left}px`;
  svg.append(...bands(story, x, y, column, height), ...names(story, x));
  for (const node of story.nodes) svg.append(...line(story, node, x(node), middles, height));
  story.moments.forEach((moment, i) => {
    if (!moment.node) return;
    const at = x(moment.node);
    const { peer } = moment;
    if (peer && peer !== moment.node && story.nodes.includes(peer)) svg.append(arrow(x(peer), at, middles[i]));
    const [sign, colour] = kSigns[moment.kind] ?? ["·", "faint"];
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
        s("tspan", { x: x(node), dy: 13, class: "faint" }, story.among_clients ? "process" : "home"),
    ),
  );
}

/**
 * The bands of a story that are drawn, what hides others last. The sides of a cut have a shade each; where some nodes hear
 * both sides there are none.
 * @param {Story} story
 * @returns {{ band: Band, shade: string }[]}
 */
function shadesOf(story) {
  const cuts = story.bands
    .filter((band) => band.kind === "cut")
    .map((band) => {
      const named = band.text.split("is heard by").map((names) => names.split(/[\s,]+/)); // else both ways
      const side = story.nodes.filter((node) => node === band.node || named.every((names) => names.includes(node)));
      return { band, side };
    });
  const shaded = cuts.map(({ band, side }) => {
    const others = cuts.filter(
      ({ band: { from, to } }) => from < (band.to ?? Infinity) && band.from < (to ?? Infinity),
    );
    const whole = side.every((node) =>
      others.some((other) => other.band.node === node && other.side.join() === side.join()),
    );
    const sides = [...new Set(others.map((other) => other.side.join()))].sort();
    return { band, shade: whole ? `cut${sides.indexOf(side.join()) % 3}` : "some" };
  });
  const rest = ["paused", "down"].flatMap((kind) => story.bands.filter((band) => band.kind === kind));
  return [...shaded, ...rest.map((band) => ({ band, shade: band.kind }))].filter(({ band }) => story.nodes.includes(band.node));
}

/**
 * @param {Story} story
 * @param {(node: string) => number} x
 * @param {(time: number) => number} y
 * @param {number} column
 * @param {number} height
 */
function bands(story, x, y, column, height) {
  return shadesOf(story).flatMap(({ band, shade }) => {
    const top = y(band.from);
    const bottom = band.to === null ? height : y(band.to);
    if (bottom <= top) return [];
    return [
      s(
        "rect",
        { x: x(band.node) - column / 2 + 2, y: top, width: column - 4, height: bottom - top, class: `band ${shade}` },
        s("title", {}, `${band.node}: ${band.text}`),
      ),
    ];
  });
}

/** What a node has of the first write after a moment of this kind. @type {Record<string, string>} */
const kHolds = { taken: "has", kept: "keeps", dropped: "lacks", lost: "lacks" };

/**
 * How a line looks after a moment of its node, or of its client; nothing if it stays as it is.
 * @param {Story} story
 * @param {number} i
 * @returns {string | undefined}
 */
function lookAfter({ moments, among_clients }, i) {
  const { kind, node } = moments[i];
  if (!among_clients) return kHolds[kind];
  if (kind !== "asked") return kind === "open" ? "keeps" : "lacks";
  const answer = moments.slice(i + 1).find((later) => later.node === node);
  if (!answer) return "keeps";
  return answer.kind === "failed" ? "failed" : "has";
}

/**
 * A node's line, in pieces: what it had of the first write; or a client's: when it had asked for something.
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
  story.moments.forEach((moment, i) => {
    if (moment.node !== node || (!story.among_clients && moment.write !== 0)) return;
    const next = lookAfter(story, i);
    if (next === undefined || (state === "has" && (next === "keeps" || moment.hint) && !story.among_clients)) return;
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
 */
function arrow(from, to, y) {
  const way = Math.sign(to - from);
  const end = to - way * 9;
  return s("path", { d: `M${from} ${y}H${end}m${-way * 5} -4l${way * 5} 4l${-way * 5} 4`, class: "arrow" });
}
