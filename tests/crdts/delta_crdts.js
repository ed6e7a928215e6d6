// Wraps one type of delta-crdts as a program for `harness fuzz reconcile`: delta_crdts.js TYPE.
const crdt = require("delta-crdts");
const { encode, decode } = require("delta-crdts-msgpack-codec");
const { serve } = require("./protocol.js");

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

/** @type {import("./protocol.js").Kind<ReturnType<ReturnType<typeof crdt>>>} */
const kind = {
  read(replica) {
    const value = replica.value();
    return value instanceof Set ? [...value] : value;
  },
  update(replica, { op, item, value, time, amount }) {
    if (op === "increment") return amount > 0 ? replica.inc() : replica.dec();
    return type === "lwwreg" ? replica.write(time, value) : replica[op](item ?? value);
  },
};

serve({
  description: { deltas: "any", amounts: [1, -1] },
  kinds: { [KINDS[type]]: kind },
  load(parts, actor) {
    const replica = crdt(type)(actor);
    for (const part of parts) replica.apply(decode(part));
    return replica;
  },
  save: (replica) => encode(replica.state()),
  deltaOf: (_, update) => encode(update()),
});
