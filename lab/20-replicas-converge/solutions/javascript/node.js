#!/usr/bin/env node
// A node of Dynamo (DeCandia et al., 2007) that keeps shopping carts.
const crypto = require("crypto");

/* eslint-disable no-undef, no-global-assign */ // [include protocol.js]

/** @typedef {Object<string, ?{item: string, quantity: number}>} Cart The additions, by their tags. */
// [18] begin
// A removed addition leaves null behind, its tombstone.

const TOKENS = 16; // the places of each node on the ring
const PATIENCE_MS = 200; // a node that is silent for this long may be unreachable
const HANDOFF_MS = 1000; // [19]
const COMPARE_MS = 500; // [20]
const BUCKETS = 32; // replicas are compared in this many parts // [20]
// [18] end

let nodes = [];
let quorums = { n: 0, r: 0, w: 0, sloppy: false };
const ring = []; // places with their nodes, in order // [18]
/** @type {Object<string, Cart>} */
const carts = {}; // by key
// [19] begin
/** @type {Object<string, Object<string, Cart>>} */
const hints = {}; // what other nodes have missed, by home and key
// [19] end
// [20] begin
let dirty = false; // carts or hints have changed since the last write to the disk began
let saving = false;
const outbox = [];
// [20] end

/** JSON with sorted keys, so that equal values give equal texts. @type {(value: any) => string} */
function encode(value) {
  const sorted = (object) => Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)));
  return JSON.stringify(value, (_, part) => (part && part.constructor === Object ? sorted(part) : part));
}

/** A number of 48 bits that is the same on every node. @type {(value: any) => number} */
function hashOf(value) {
  return crypto.createHash("sha256").update(encode(value)).digest().readUIntBE(0, 6);
}

/** A cart as clients see it. @type {(cart: Cart) => Body[]} */
function additions(cart) {
  return Object.entries(cart).flatMap(([tag, entry]) => (entry ? [{ ...entry, tag }] : []));
}

// [18] begin
/**
 * A new cart with all that either knows. Tombstones win, so neither order nor repetition matters.
 * @type {(ours?: Cart, theirs?: Cart) => Cart}
 */
function merge(ours = {}, theirs = {}) {
  return { ...ours, ...Object.fromEntries(Object.entries(theirs).filter(([tag, entry]) => !(tag in ours) || !entry)) };
}
// [18] end

/** The first message: who am I, who are the others, and what are the quorums? @param {Message} message */
function init(message) {
  const { body } = message;
  name = body.node_id;
  nodes = body.node_ids;
  quorums = { n: body.n, r: body.r, w: body.w, sloppy: body.sloppy };
  asked = message.id; // a random number after a restart, so that no msg_id is used twice
  // [18] begin
  for (const node of nodes) {
    for (let token = 0; token < TOKENS; token++) ring.push({ place: hashOf([node, token]), node });
    hints[node] = {}; // [19]
  }
  ring.sort((a, b) => a.place - b.place);
  // [18] end
  // [before 20] reply(message, { type: "init_ok" });
  // [before 20] handOff(); // [19]
  ask("disk", { type: "read", key: "dynamo" }, (answer) => recover(message, answer)); // [20]
}

/** What the story of a failure shows of this node. @returns {Body} */
function state() {
  return {
    carts: Object.keys(carts).length,
    tags: Object.values(carts).flatMap(Object.keys).length,
    hints_for: nodes.filter((home) => Object.keys(hints[home]).length > 0), // [19]
  };
}

// Every message that is not an answer to `ask` goes to the handler of its type.
const handlers = {
  init,
  add,
  remove,
  read,
  dump,
  get, // [18]
  put, // [18]
  compare, // [20]
};

// [18] begin
// ---- The ring (§4.2, §4.3)

/** All nodes, in the order in which a walk around the ring from the key first meets them. @type {(key: string) => string[]} */
function preferenceList(key) {
  const place = hashOf(key);
  return [...new Set([...ring.filter((token) => token.place >= place), ...ring].map((token) => token.node))];
}

/** The nodes that keep this cart. @type {(key: string) => string[]} */
function homes(key) {
  return preferenceList(key).slice(0, quorums.n);
}
// [18] end

// ---- Requests of clients (§4.5)

/** A client puts something into a cart. @param {Message} message */
function add(message) {
  const { key, tag, item, quantity } = message.body;
  const change = { [tag]: { item, quantity } };
  // [before 18] carts[key] = { ...carts[key], ...change };
  // [before 18] reply(message, { type: "add_ok" });
  write(key, change, () => reply(message, { type: "add_ok" })); // [18]
}

/** A client takes out the additions that it has seen. @param {Message} message */
function remove(message) {
  const { key, tags } = message.body;
  // [before 18] for (const tag of tags) delete (carts[key] || {})[tag];
  // [before 18] reply(message, { type: "remove_ok" });
  write(key, Object.fromEntries(tags.map((tag) => [tag, null])), () => reply(message, { type: "remove_ok" })); // [18]
}

/** A client looks into a cart. @param {Message} message */
function read(message) {
  const { key } = message.body;
  // [before 18] reply(message, { type: "read_ok", value: additions(carts[key] || {}) });
  // [18] begin
  const merged = () => [...answers.values()].reduce((cart, answer) => merge(cart, answer.cart), {});
  const repair = () => {
    const cart = merged();
    for (const home of homes(key)) {
      if (answers.has(home) && encode(answers.get(home).cart) !== encode(cart)) send(home, { type: "put", key, cart });
    }
  };
  const answers = gather({ type: "get", key }, quorums.r, () => {
    reply(message, { type: "read_ok", value: additions(merged()) });
    sleep(PATIENCE_MS, repair); // by then the slower homes have answered too
  });
  // [18] end
}

/** The harness asks what this replica holds. @param {Message} message */
function dump(message) {
  const value = Object.fromEntries(Object.entries(carts).map(([key, cart]) => [key, additions(cart)]));
  reply(message, { type: "dump_ok", value });
}

// [18] begin
// ---- Quorums (§4.5)

/**
 * Calls `then` when W nodes have the change, which is itself a small cart.
 * @type {(key: string, change: Cart, then: () => void) => void}
 */
function write(key, change, then) {
  // [before 19] gather({ type: "put", key, cart: change }, quorums.w, then);
  // [19] begin
  const answers = gather({ type: "put", key, cart: change }, quorums.w, then);
  // A silent home needs the change even if the quorum was reached without it, or not at all.
  sleep(PATIENCE_MS, () => keepHints(silentHomes(key, answers), key, change));
  // [19] end
}

/**
 * Asks the replicas of a key, and calls `then` when a quorum has answered. The result fills as answers come.
 * @type {(body: Body, quorum: number, then: () => void) => Map<string, Body>}
 */
function gather(body, quorum, then) {
  const answers = new Map();
  const hear = (node) => (answer) => {
    answers.set(node, answer);
    if (answers.size === quorum) then();
  };
  // [19] begin
  const askStandIns = (rest) => {
    if (answers.size >= quorum || rest.length === 0) return;
    const silent = silentHomes(body.key, answers);
    for (const node of rest.slice(0, silent.length)) ask(node, { ...body, for: silent }, hear(node));
    sleep(PATIENCE_MS, () => askStandIns(rest.slice(silent.length)));
  };
  // [19] end
  for (const home of homes(body.key)) ask(home, body, hear(home));
  if (quorums.sloppy) sleep(PATIENCE_MS, () => askStandIns(preferenceList(body.key).slice(quorums.n))); // [19]
  return answers;
}

// ---- A replica (§4.4)

/** A coordinator asks for all that this node knows of a cart, with the tombstones. @param {Message} message */
function get(message) {
  const { key } = message.body;
  // [before 19] const cart = carts[key] || {};
  const cart = nodes.reduce((known, home) => merge(known, hints[home][key]), carts[key]); // [19]
  reply(message, { type: "get_ok", cart });
}

/** Another node sends a cart, or a part of one. @param {Message} message */
function put(message) {
  const { body } = message;
  // [before 19] mergeInto(carts, body.key, body.cart);
  if (body.for) keepHints(body.for, body.key, body.cart); // [19]
  else mergeInto(carts, body.key, body.cart); // [19]
  if ("msg_id" in body) reply(message, { type: "put_ok" });
}

/**
 * Replaces the cart by a new one, so whoever still refers to the old one sees no change.
 * @type {(table: Object<string, Cart>, key: string, change: Cart) => void}
 */
function mergeInto(table, key, change) {
  const cart = merge(table[key], change);
  if (encode(cart) !== encode(table[key])) dirty = true; // [20]
  table[key] = cart;
}
// [18] end

// [19] begin
// ---- Hinted handoff (§4.6)

/** The homes that have not answered so far. @type {(key: string, answers: Map<string, Body>) => string[]} */
function silentHomes(key, answers) {
  return homes(key).filter((home) => !answers.has(home));
}

/** Remembers that these homes still need the change. @type {(silent: string[], key: string, change: Cart) => void} */
function keepHints(silent, key, change) {
  for (const home of silent) mergeInto(hints[home], key, change);
}

/** Offers each hint to its home, again and again. */
function handOff() {
  for (const home of nodes) {
    for (const [key, cart] of Object.entries(hints[home])) ask(home, { type: "put", key, cart }, () => dropHint(home, key, cart));
  }
  sleep(HANDOFF_MS, handOff);
}

/**
 * The home has confirmed a hint. One that has grown meanwhile must be delivered again.
 * @type {(home: string, key: string, delivered: Cart) => void}
 */
function dropHint(home, key, delivered) {
  if (encode(hints[home][key]) !== encode(delivered)) return;
  delete hints[home][key];
  dirty = true; // [20]
}
// [19] end

// [20] begin
// ---- Anti-entropy (§4.7), with one level of hashes in place of a Merkle tree

/** The carts of which the peer is a home too, by bucket and key. @type {(peer: string) => Map<number, Object<string, Cart>>} */
function sharedWith(peer) {
  const buckets = new Map();
  for (const [key, cart] of Object.entries(carts)) {
    const bucket = hashOf(key) % BUCKETS;
    if (homes(key).includes(peer)) buckets.set(bucket, { ...buckets.get(bucket), [key]: cart });
  }
  return buckets;
}

/** Tells one node after another what this one holds. @param {number} turn */
function sendHashes(turn) {
  const peer = nodes[turn % nodes.length];
  if (peer !== name) {
    const hashes = Object.fromEntries([...sharedWith(peer)].map(([bucket, shared]) => [bucket, hashOf(shared)]));
    send(peer, { type: "compare", hashes });
  }
  sleep(COMPARE_MS, () => sendHashes(turn + 1));
}

/**
 * Sends a peer the buckets in which it differs. What this node lacks comes when it sends its own hashes.
 * @param {Message} message
 */
function compare(message) {
  for (const [bucket, shared] of sharedWith(message.src)) {
    if (message.body.hashes[bucket] === hashOf(shared)) continue;
    for (const [key, cart] of Object.entries(shared)) send(message.src, { type: "put", key, cart });
  }
}

// ---- The disk

/**
 * Goes on with what the disk holds. A new disk holds nothing, and anti-entropy fills it.
 * @type {(message: Message, answer: Body) => void}
 */
function recover(message, answer) {
  if (answer.type === "read_ok") {
    Object.assign(carts, answer.value.carts);
    Object.assign(hints, answer.value.hints);
  }
  reply(message, { type: "init_ok" });
  handOff();
  sendHashes(nodes.indexOf(name));
}

/** Saves what has changed, and only then lets out the messages that were made meanwhile. */
function flush() {
  if (saving) return;
  const messages = outbox.splice(0);
  const release = () => {
    saving = false;
    for (const { dest, body } of messages) transmit(dest, body);
  };
  saving = dirty;
  dirty = false;
  if (saving) ask("disk", { type: "write", key: "dynamo", value: { carts, hints } }, release);
  else release();
}
// [20] end

// [20] begin
// A message to a node or a client waits until the present state is on the disk.
send = (dest, body) => (dest === "clock" || dest === "disk" ? transmit(dest, body) : outbox.push({ dest, body }));
// [20] end

// [before 20] run((message) => handlers[message.body.type](message), state);
run((message) => handlers[message.body.type](message), state, flush); // [20]
