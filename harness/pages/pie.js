// Draws the key ring as a pie chart. The outer ring shows each range in its owner's colour. Inside, each node has one
// slice, sized by its total share of the ring. During a partition, the slices are grouped by side, and each group is
// labelled.
import { s, withCommas } from "dom";
import { sideNumber, sideLook } from "sides";

/**
 * @typedef {object} RingNode
 * @property {string} name
 * @property {number} share percent of the keys whose first home is this node
 * @property {number} [items] records that the node holds
 * @property {string} [trouble] "down", "paused": the reason to draw it faint
 * @property {number} side the node's side of the partition; -1 if the node is on no side
 */
/**
 * @typedef {object} Ring
 * @property {number} slots the number of slots; slot 0 is at the top, the others follow clockwise
 * @property {[number, number, string][]} ranges first slot, last slot, owner
 * @property {RingNode[]} nodes in the order of their colours
 * @property {{ slot: number, name: string }} [mark] a key to point at
 */

const FULL = 2 * Math.PI;

/**
 * The colour of a node. Hues are a golden angle apart, so that neighbours never look alike, however many there are. All
 * are dark enough for white letters.
 * @param {number} place the node's position among all nodes
 */
export function colourOf(place) {
  return `hsl(${Math.round(place * 137.51 + 215) % 360} 60% 34%)`;
}

/**
 * @param {number} turn 0 to 1
 * @param {number} radius
 */
function point(turn, radius) {
  return `${(radius * Math.sin(FULL * turn)).toFixed(2)},${(-radius * Math.cos(FULL * turn)).toFixed(2)}`;
}

/**
 * The outline of a sector of a ring, or of a disc if the inner radius is 0. `from` and `to` are fractions of a full
 * turn.
 * @param {number} from
 * @param {number} to
 * @param {number} inner
 * @param {number} outer
 */
function sector(from, to, inner, outer) {
  const end = Math.min(to, from + 0.9999); // SVG draws nothing for an arc that ends where it begins
  const large = end - from > 0.5 ? 1 : 0;
  const arc = (/** @type {number} */ radius, /** @type {number} */ sweep, /** @type {number} */ turn) =>
    `A${radius},${radius} 0 ${large} ${sweep} ${point(turn, radius)}`;
  return `M${point(from, outer)}${arc(outer, 1, end)}L${point(end, inner)}${inner > 0 ? arc(inner, 0, from) : ""}Z`;
}

/** @param {number} items */
function counted(items) {
  return `${withCommas(items)} ${items === 1 ? "item" : "items"}`;
}

/** @param {RingNode} node */
function words(node) {
  const items = node.items === undefined ? "" : `, ${counted(node.items)}`;
  const side = node.side < 0 ? "" : `, side ${sideNumber(node.side)}`;
  return `${node.name}: ${node.share.toFixed(1)} %${items}${node.trouble ? `, ${node.trouble}` : ""}${side}`;
}

/**
 * A node's slice and its label.
 * @param {RingNode} node
 * @param {number} from
 * @param {number} to
 * @param {number} radius
 * @param {object} look
 */
function slice(node, from, to, radius, look) {
  const path = s("path", { d: sector(from, to, 0, radius), class: "slice", ...look }, s("title", {}, words(node)));
  if (node.share < 6) return [path];
  const [x, y] = point((from + to) / 2, radius * 0.66).split(",");
  const lines = [node.name, `${node.share.toFixed(0)} %`, node.trouble || (node.items === undefined ? "" : counted(node.items))];
  const spans = lines.map((line, i) => s("tspan", { x, dy: i === 0 ? "-0.6em" : "1.1em" }, line));
  return [path, s("text", { y, class: node.trouble ? "faded" : "" }, ...spans)];
}

/**
 * The rim around the slices of one side of a partition, with the side's name.
 * @param {number} side
 * @param {number} from
 * @param {number} to
 */
function rim(side, from, to) {
  const middle = (from + to) / 2;
  const [x, y] = point(middle, 68).split(",");
  const upright = middle * 360 + (middle > 0.25 && middle < 0.75 ? 180 : 0);
  return [
    s("path", { d: sector(from, to, 62, 74), class: `rim ${sideLook(side)}` }),
    s("text", { dy: "0.35em", class: "faded", transform: `translate(${x} ${y}) rotate(${upright})` }, `side ${sideNumber(side)}`),
  ];
}

/**
 * @param {Ring} ring
 * @returns {SVGElement}
 */
export function ringView(ring) {
  const view = s("svg", {
    viewBox: "-112 -112 224 224",
    class: "pie",
    role: "img",
    "aria-label": `The ring. ${ring.nodes.filter((node) => node.share > 0).map(words).join("; ")}`,
  });
  const lookOf = (/** @type {RingNode} */ node) => ({
    fill: colourOf(ring.nodes.indexOf(node)),
    "fill-opacity": node.trouble ? 0.3 : 1,
  });
  for (const node of ring.nodes) {
    const own = ring.ranges.filter(([, , owner]) => owner === node.name);
    const arcs = own.map(([first, last]) => sector(first / ring.slots, (last + 1) / ring.slots, 82, 104));
    view.append(s("path", { d: arcs.join(""), ...lookOf(node) }, s("title", {}, `${node.name}: ${own.length} ranges`)));
  }
  const owners = ring.nodes.filter((node) => node.share > 0);
  const sides = [...new Set(owners.map((node) => node.side))].sort();
  let turn = 0;
  for (const side of sides) {
    const [group, from] = [s("g"), turn];
    for (const node of owners.filter((each) => each.side === side))
      group.append(...slice(node, turn, (turn += node.share / 100), sides.length > 1 ? 62 : 76, lookOf(node)));
    if (sides.length > 1) group.setAttribute("transform", `translate(${point((from + turn) / 2, 5)})`);
    if (sides.length > 1 && side >= 0) group.append(...rim(side, from, turn));
    view.append(group);
  }
  if (ring.mark) {
    const at = (ring.mark.slot + 0.5) / ring.slots;
    const name = `${ring.mark.name} is slot ${ring.mark.slot}`;
    view.append(
      s(
        "path",
        { d: `M${point(at, 103)}L${point(at + 0.012, 112)}L${point(at - 0.012, 112)}Z`, class: "mark" },
        s("title", {}, name),
      ),
    );
  }
  return view;
}
