// Wraps Yjs 13 as a program for `harness fuzz reconcile`: yjs.js [PACKAGE [undo]].
/** @type {typeof import("yjs")} */
const Y = require(process.argv[2] ?? "yjs");
const { serve, undoes, numberOf, richEdits, richUnits, setInMap } = require("./live.js");

/** @type {(shared: any, request: any) => void} */
function edit(shared, { op, index, length, text, values }) {
  if (op === "insert") shared.insert(index, text ?? values);
  else shared.delete(index, length);
}

/** @type {WeakMap<object, import("yjs").UndoManager>} */
const undoManagers = new WeakMap();
const NO_UPDATE = Y.encodeStateAsUpdate(new Y.Doc());
const LOCAL = "local"; // the origin of the transactions that can be undone

/** Turns JSON into shared types. @type {(value: any) => unknown} */
function shared(value) {
  if (typeof value === "number") return value;
  if (typeof value === "string") return new Y.Text(value);
  if (!Array.isArray(value)) {
    const map = new Y.Map();
    for (const [key, inner] of Object.entries(value)) map.set(key, shared(inner));
    return map;
  }
  const list = new Y.Array();
  list.insert(0, value.map(shared));
  return list;
}

/** @type {(doc: import("yjs").Doc, request: any) => unknown} */
function editDocument(doc, request) {
  const { op, path, value, values } = request;
  if (op === "undo" || op === "redo") return undoManagers.get(doc)?.[/** @type {"undo" | "redo"} */ (op)]();
  /** @type {any} */
  let target = doc.getMap("root");
  for (const part of "index" in request ? path : path.slice(0, -1)) target = target.get(part);
  const last = path.at(-1);
  if ("index" in request) return edit(target, { ...request, values: values?.map(shared) });
  if (typeof last === "string") return op === "set" ? target.set(last, shared(value)) : target.delete(last);
  target.delete(last); // an array cannot overwrite
  target.insert(last, [shared(value)]);
}

/** toJSON() loses the key "__proto__". @type {(value: any) => unknown} */
function plain(value) {
  if (value instanceof Y.Map) return Object.fromEntries([...value.entries()].map(([key, inner]) => [key, plain(inner)]));
  return value instanceof Y.Array ? value.toArray().map(plain) : value instanceof Y.Text ? value.toString() : value;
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
  document: {
    read: (doc) => plain(doc.getMap("root")),
    update: editDocument,
    prepare(doc) {
      if (undoes) undoManagers.set(doc, new Y.UndoManager(doc.getMap("root"), { captureTimeout: -1, trackedOrigins: new Set([LOCAL]) }));
    },
  },
  // Yjs accepts an index within a surrogate pair, which the kind `text` never uses. Formatting is left out: a replica
  // that receives it makes updates of its own, to remove redundant marks.
  "laws:utf-16": {
    read: (doc) => richUnits(doc.getText("text").toDelta()),
    operations: (doc) => richEdits(doc.getText("text").length, ["x", "😀"]).filter(({ op }) => !op.endsWith("mark")),
    update: (doc, { operation }) => edit(doc.getText("text"), operation),
  },
};

serve({
  description: { deltas: "any", text_unit: "utf-16", intact_runs: "forward", undo: undoes, redo: undoes },
  kinds,
  open(actor, state) {
    const doc = new Y.Doc();
    if (state) Y.applyUpdate(doc, state);
    doc.clientID = numberOf(actor);
    return doc;
  },
  save: (doc) => Y.encodeStateAsUpdate(doc),
  transact(doc, change, isUndo) {
    let delta = NO_UPDATE; // an undo may change nothing
    const keep = (/** @type {Uint8Array} */ update) => (delta = update);
    doc.on("update", keep);
    if (isUndo) change(doc);
    else doc.transact(() => change(doc), LOCAL);
    doc.off("update", keep);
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
