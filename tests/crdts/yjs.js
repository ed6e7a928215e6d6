// Wraps Yjs 13 as a program for `harness fuzz reconcile`: yjs.js [PACKAGE].
/** @type {typeof import("yjs")} */
const Y = require(process.argv[2] ?? "yjs");
const { serve, numberOf, richEdits, richUnits, setInMap } = require("./live.js");

/** @type {(shared: any, request: any) => void} */
function edit(shared, { op, index, length, text, values }) {
  if (op === "insert") shared.insert(index, text ?? values);
  else shared.delete(index, length);
}

/** @type {Record<string, import("./live.js").Kind>} */
const kinds = {
  register: {
    read: (doc) => doc.getMap("map").get("value"),
    update: (doc, { value }) => doc.getMap("map").set("value", value),
  },
  "add-wins-set": setInMap,
  list: { read: (doc) => doc.getArray("list").toArray(), update: (doc, request) => edit(doc.getArray("list"), request) },
  text: { read: (doc) => doc.getText("text").toString(), update: (doc, request) => edit(doc.getText("text"), request) },
  // Yjs accepts an index within a surrogate pair, which the kind `text` never uses. Formatting is left out: a replica
  // that receives it makes updates of its own, to remove redundant marks.
  "laws:utf-16": {
    read: (doc) => richUnits(doc.getText("text").toDelta()),
    operations: (doc) => richEdits(doc.getText("text").length, ["x", "😀"]).filter(({ op }) => !op.endsWith("mark")),
    update: (doc, { operation }) => edit(doc.getText("text"), operation),
  },
};

serve({
  description: { deltas: "any", text_unit: "utf-16", intact_runs: "forward" },
  kinds,
  open(actor, state) {
    const doc = new Y.Doc();
    if (state) Y.applyUpdate(doc, state);
    doc.clientID = numberOf(actor);
    return doc;
  },
  save: (doc) => Y.encodeStateAsUpdate(doc),
  transact(doc, change) {
    /** @type {Uint8Array} */
    let delta = new Uint8Array();
    doc.once("update", (update) => (delta = update));
    doc.transact(() => change(doc));
    return delta;
  },
  merge: (doc, state) => Y.applyUpdate(doc, state),
  apply: (doc, delta) => Y.applyUpdate(doc, delta),
  // Yjs computes a difference either from documents or, since 13.5, from their encodings. Each way serves one direction.
  sync(doc, from) {
    if (!Y.diffUpdate || doc.clientID < from.clientID) return Y.applyUpdate(doc, Y.encodeStateAsUpdate(from, Y.encodeStateVector(doc)));
    Y.applyUpdate(doc, Y.diffUpdate(Y.encodeStateAsUpdate(from), Y.encodeStateVectorFromUpdate(Y.encodeStateAsUpdate(doc))));
  },
  free: (doc) => doc.destroy(),
});
