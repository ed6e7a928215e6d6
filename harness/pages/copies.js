// What each node holds for one key: a card for each node, with its versions and its hints. The cards are grouped by the
// sides of a partition.
import { nodesThere, sideOf, troubleOf, handicapsOf } from "live_cluster";
import { h } from "dom";
import { shownIn } from "live";

/**
 * @typedef {string[][]} Versions the siblings. Each is a list: one plain value, or the items of a cart or set
 * @typedef {{ versions: Versions | null, hints: { home: string, versions: Versions }[], more_hints: boolean }} Held
 *   `versions` is null if the node has no record. `more_hints` is true if it has too many hints to search them all.
 * @typedef {{ key: string, homes: string[], held: Record<string, Held | null> }} Copies
 *   As harness/browser/dashboard/key_watch.cc writes it.
 * @typedef {{ name: string, side: number, replica: boolean, answers: boolean, trouble: string, handicaps: string[],
 *   held: Held | null }} Card
 */

const SHADES = 4;
/** @type {Map<string, number>} the shade of each version, so that replicas which differ look different from afar */
const shades = new Map();

/** Versions that are still there keep their shade. @param {Card[]} cards */
function chooseShades(cards) {
  const places = cards.flatMap(({ held }) => (held ? [held, ...held.hints] : []));
  const texts = new Set(places.flatMap(({ versions }) => versions ?? []).map(String));
  const before = [...shades.values()];
  for (const text of shades.keys()) if (!texts.has(text)) shades.delete(text);
  for (const text of texts) {
    const free = [...Array(SHADES).keys()].filter((shade) => ![...shades.values()].includes(shade));
    if (!shades.has(text)) shades.set(text, free.find((shade) => !before.includes(shade)) ?? free[0] ?? 0);
  }
}

/** @param {Versions} versions */
function versionsView(versions) {
  if (versions.length === 0) return [h("p", { class: "faint" }, "tombstone")];
  return versions.map((items) =>
    h("p", { class: `version shade${shades.get(String(items))}` }, items.length > 0 ? items.join(", ") : h("i", {}, "empty")),
  );
}

/** @param {Held} held @param {boolean} replica */
function heldView({ versions, hints, more_hints }, replica) {
  return [
    ...(versions ? versionsView(versions) : replica ? [h("p", { class: "faint" }, "nothing")] : []),
    versions && versions.length > 1 && h("p", { class: "remark unsure" }, `${versions.length} siblings`),
    ...hints.map((hint) =>
      h("div", { class: "kept" }, h("p", { class: "remark" }, `hint for ${hint.home}`), ...versionsView(hint.versions)),
    ),
    more_hints && h("p", { class: "remark faint" }, "too many hints to search"),
  ];
}

/** @param {Card} card */
function cardView({ name, replica, answers, trouble, handicaps, held }) {
  return h(
    "div",
    { class: `copy${replica ? " replica" : ""}${trouble ? " away" : ""}`, role: "group", "aria-label": `${name} holds` },
    h("p", { class: "name" }, h("b", {}, name), " ", replica && h("span", { class: "remark" }, "replica")),
    ...handicaps.map((text) => h("p", { class: "remark unsure" }, text)),
    trouble && h("p", { class: "remark bad" }, `✗ ${trouble}${held && !answers ? "; last seen:" : ""}`),
    ...(held ? heldView(held, replica) : []),
  );
}

export function copiesView() {
  const place = h("div", { class: "copies" });
  const showCards = shownIn(place, (/** @type {Card[]} */ cards) =>
    cards.flatMap((card, i) => [
      i > 0 && cards[i - 1].side !== card.side && h("div", { class: "wall", role: "img", "aria-label": "partition" }),
      cardView(card),
    ]),
  );
  return {
    place,
    /** @param {import("live_cluster").State} state */
    show(state) {
      const { copies } = state;
      if (!copies) return;
      const cards = nodesThere(state).map((node) => ({
        name: node.name,
        side: sideOf(state, node.name),
        replica: copies.homes.includes(node.name),
        answers: node.answers,
        trouble: troubleOf(node),
        handicaps: handicapsOf(node),
        held: copies.held[node.name],
      }));
      const sides = cards.map(({ side }) => side);
      chooseShades(cards);
      showCards(cards.sort((a, b) => sides.indexOf(a.side) - sides.indexOf(b.side)));
    },
  };
}
