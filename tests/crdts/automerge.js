// Wraps Automerge as a program for `harness fuzz reconcile`.
const A = require("@automerge/automerge");
const { serve, edits } = require("./protocol.js");

/** @typedef {{doc: A.Doc<any>}} Held holds the current document, since each change returns a new one */

const hex = (/** @type {string} */ actor) => Buffer.from(actor).toString("hex");
/** @type {(held: Held, edit: (doc: any) => unknown) => unknown} */
const change = (held, edit) => (held.doc = A.change(held.doc, { time: 0 }, (doc) => void edit(doc)));
/** @type {(doc: A.Doc<any>, key: string) => string[]} */
const valuesAt = (doc, key) =>
  Object.hasOwn(doc, key) ? Object.values(A.getConflicts(doc, key) ?? [doc[key]]).map(String) : [];
/** @type {(doc: A.Doc<any>) => string[]} */
const keysOf = (doc) => Object.keys(doc).filter((key) => key !== "counter" && key !== "text");
/** @type {(held: Held, key: string, value: string | undefined) => unknown} */
const put = (held, key, value) =>
  change(held, (doc) => (value === undefined ? delete doc[key] : (doc[key] = new A.ImmutableString(value))));

// All replicas start from the same initial change, so that they edit the same counter and text objects.
const first = { doc: A.init({ actor: hex("first") }) };
change(first, (doc) => Object.assign(doc, { counter: new A.Counter(), text: "" }));

/** @type {Record<string, import("./protocol.js").Kind<Held>>} */
const kinds = {
  counter: {
    read: ({ doc }) => doc.counter.value,
    update: (held, { amount }) => change(held, (doc) => doc.counter.increment(amount)),
  },
  "mv-register": { read: ({ doc }) => valuesAt(doc, "value"), update: (held, { value }) => put(held, "value", value) },
  "add-wins-set": { read: ({ doc }) => keysOf(doc), update: (held, { item, tag }) => put(held, item, tag) },
  "map:mv-register": {
    read: ({ doc }) => Object.fromEntries(keysOf(doc).map((key) => [key, valuesAt(doc, key)])),
    update: (held, { path, value }) => put(held, path[0], value),
  },
  "laws:text": {
    read: ({ doc }) => doc.text,
    operations: ({ doc }) => edits(doc.text.length),
    update: (held, { operation: [at, deleted, inserted] }) =>
      change(held, (doc) => A.splice(doc, ["text"], at, deleted, inserted)),
  },
};

serve({
  // Automerge refuses the key "__proto__", and this wrapper keeps its counter and its text under the other two.
  description: { deltas: "causal", limits: { reserved: ["__proto__", "counter", "text"] } },
  kinds,
  empty: A.save(first.doc),
  load: ([state, ...more], actor) => ({
    doc: more.reduce((doc, part) => A.loadIncremental(doc, part), A.load(state, { actor: hex(actor) })),
  }),
  save: ({ doc }) => A.save(doc),
  deltaOf(held, update) {
    const heads = A.getHeads(held.doc);
    update();
    return A.saveSince(held.doc, heads);
  },
  free: ({ doc }) => A.free(doc),
});
