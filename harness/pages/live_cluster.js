// The dashboard's connection to the harness: the state of the cluster, and the requests that change it.
import { data } from "dom";

/**
 * What the server sends (harness/browser/dashboard/dashboard.cc).
 * @typedef {object} NodeState
 * @property {string} name
 * @property {boolean} takes_part the host has a node, which may be joining or leaving
 * @property {string} membership member, joining, leaving, lost or left
 * @property {boolean} answers
 * @property {number | null} port the port at which redis-cli reaches the node
 * @property {boolean} slow its links are slowed down by its button
 * @property {string[]} undo actions that would end the faults of this node
 * @property {number} [items] this and the following are missing while the node does not answer
 * @property {number} [hints]
 * @property {number} [requests]
 * @property {number} [served]
 * @property {number} [delay_us]
 * @property {number} [table]
 * @property {Record<string, string>} [sees]
 */
/**
 * @typedef {object} State
 * @property {string} about describes the cluster
 * @property {string} phase
 * @property {number | null} left
 * @property {boolean} load the clients are working
 * @property {number} operations
 * @property {number} ok
 * @property {number} fail
 * @property {number} info
 * @property {string} detail
 * @property {string} faults
 * @property {string} failure why a fault or a change of members has failed after its button was accepted, or ""
 * @property {string[][]} sides
 * @property {string[][]} cut_links
 * @property {import("programs").Programs | null} programs
 * @property {import("copies").Copies | null} copies
 * @property {import("scene").Scene | null} scene
 * @property {string | null} change
 * @property {Record<string, number> | null} shares
 * @property {NodeState[]} nodes
 * @property {Record<string, number>} siblings
 * @property {number} conflicts
 * @property {{ seconds: number, text: string }[]} notes
 */
/**
 * Which node owns which slots; null until a node has reported it.
 * @typedef {{ slots: number, ranges: [number, number, string][] } | null} Ranges
 */

/**
 * The settings that the server embeds in the page.
 * `inspected` is true if the nodes report their own state, as those of the built-in store do.
 * `programs` is true if they speak Maelstrom's protocol.
 * `whole` says why this cluster cannot be partitioned, and is empty if it can.
 * `why_not` has the actions skew-clock and slow-links if they get buttons, each with the reason why it is impossible, or "".
 * @type {{ token: string, title: string, whole: string, playground: boolean, members: boolean, values: boolean,
 *          inspected: boolean, programs: boolean, workload: string, replicas: number, why_not: Record<string, string> }}
 */
export const page = data();

/**
 * @param {string} path
 * @param {Record<string, string>} fields
 * @returns {Promise<string>} the answer; a refusal throws the server's message
 */
export async function post(path, fields) {
  const answer = await fetch(path, {
    method: "POST",
    headers: { "X-Token": page.token },
    body: new URLSearchParams(fields),
  });
  const text = (await answer.text()).trim();
  if (!answer.ok) throw new Error(text);
  return text;
}

/**
 * Begins a fault, or undoes one.
 * @param {string} action the name of an action in schedules; or cut-off, reconnect, cut-link, restore-link,
 *   slow-down, speed-up, undo-all, start-load, stop-load
 * @param {string[]} [nodes]
 */
export function act(action, nodes = []) {
  return post("/act", { action, nodes: nodes.join(",") });
}

/**
 * Returns the nodes that are cut off. In `harness up`, these are the nodes that the user chose. In a test run, they are
 * all nodes outside the largest side of the partition.
 * @param {State} state
 * @returns {string[]}
 */
export function cutOff({ sides }) {
  if (page.playground) return sides[1] ?? [];
  const largest = sides.reduce((most, side) => (side.length > most.length ? side : most), sides[0]);
  return sides.filter((side) => side !== largest).flat();
}

/**
 * Returns the index of the partition side that the node is on, or -1. In a test run, the largest side has index 0, as
 * in the report. In `harness up`, the sides keep the server's order.
 * @param {State} state
 * @param {string} name
 */
export function sideOf({ sides }, name) {
  const ordered = page.playground ? sides : [...sides].sort((a, b) => b.length - a.length);
  const its = ordered.filter((side) => side.includes(name));
  return sides.length > 1 && its.length === 1 ? ordered.indexOf(its[0]) : -1;
}

/** @type {Record<string, string>} */
const TROUBLES = { restart: "killed", resume: "paused", "restart-storage": "without storage" };

/**
 * @param {NodeState} node
 * @returns {string} what is wrong with the node, or ""
 */
export function troubleOf(node) {
  const fault = node.undo.map((action) => TROUBLES[action]).find((word) => word !== undefined);
  const troubles = [fault, node.membership !== "member" && node.membership].filter(Boolean);
  return troubles.join(", ") || (node.answers ? "" : "no answer");
}

/**
 * @param {NodeState} node
 * @returns {string[]} the faults with which the node still works
 */
export function handicapsOf(node) {
  return [...(node.undo.includes("true-clock") ? ["wrong clock"] : []), ...(node.slow ? ["slow links"] : [])];
}

/**
 * The nodes of the cluster, without spare hosts.
 * @param {State} state
 */
export function nodesThere(state) {
  return state.nodes.filter((node) => node.takes_part);
}

const RECONNECT_MILLISECONDS = 1000;

/** What a page says while it is not connected. */
export const DISCONNECTED = "The harness has ended or does not answer. This page reconnects when it is back at this address.";

/**
 * Follows the harness. If another one answers at this address, as after a restart, the page is loaded anew.
 * @param {(state: State, ranges: Ranges, past: State[]) => void} show `past` has the last state of each earlier step of a scene
 * @param {(connected: boolean) => void} heard
 */
export function listen(show, heard) {
  /** @type {Ranges} */
  let ranges = null;
  /** @type {State[]} */
  let past = [];
  const source = new EventSource("/events");
  source.addEventListener("identity", (event) => {
    if (JSON.parse(event.data) === page.token) return heard(true);
    source.close();
    location.reload();
  });
  source.addEventListener("ring", (event) => (ranges = JSON.parse(event.data)));
  source.addEventListener("past", (event) => (past = JSON.parse(event.data)));
  source.addEventListener("state", (event) => show(JSON.parse(event.data), ranges, past));
  // An EventSource would reconnect by itself after only some kinds of errors.
  const reconnect = () => {
    source.close();
    heard(false);
    setTimeout(listen, RECONNECT_MILLISECONDS, show, heard);
  };
  source.addEventListener("error", reconnect);
  source.addEventListener("end", reconnect);
}
