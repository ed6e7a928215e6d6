// Wraps one type of delta-crdts as a program for `harness fuzz reconcile`: delta_crdts.js TYPE.
const crdt = require("delta-crdts");
const { encode, decode } = require("delta-crdts-msgpack-codec");

/** @type {Record<string, string>} */
const KINDS = {
  gcounter: "grow-only-counter",
  pncounter: "counter",
  lexcounter: "counter",
  ccounter: "counter",
  gset: "grow-only-set",
  "2pset": "two-phase-set",
  aworset: "add-wins-set",
  rworset: "remove-wins-set",
  mvreg: "mv-register",
  lwwreg: "lww-register",
  ewflag: "enable-wins-flag",
  dwflag: "disable-wins-flag",
};
const type = process.argv[2];

// The library leaves keys that are arrays in its causal contexts. It never looks them up, and once decoded they are no longer
// equal, so each merge would double them until an answer takes too long.
/** @param {any} data */
function text(data) {
  const context = data?.cc?.cc;
  for (const key of context?.keys() ?? []) if (Array.isArray(key)) context.delete(key);
  return encode(data).toString("base64");
}

/** @type {(replica: any, request: any) => unknown} */
function update(replica, { op, item, value, time, amount }) {
  if (op === "increment") return amount > 0 ? replica.inc() : replica.dec();
  return type === "lwwreg" ? replica.write(time, value) : replica[op](item ?? value);
}

/** @param {any} request */
function answer(request) {
  const { op, state, a, b, delta, actor = "r0" } = request;
  if (op === "describe") return { kinds: [KINDS[type]], deltas: "any", amounts: [1, -1] };
  const replica = crdt(type)(actor);
  for (const part of [state ?? a, b ?? delta]) if (part) replica.apply(decode(Buffer.from(part, "base64")));
  if (op === "merge" || op === "apply") return { state: text(replica.state()) };
  if (op !== "read") return { delta: text(update(replica, request)), state: text(replica.state()) };
  const value = replica.value() ?? null;
  return { value: value instanceof Set ? [...value] : value };
}

const lines = require("node:readline").createInterface({ input: process.stdin });
lines.on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));
