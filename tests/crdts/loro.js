// Wraps Loro 1 as a program for `harness fuzz reconcile`: loro.js [PACKAGE [undo]].
/** @type {typeof import("loro-crdt")} */
const { LoroDoc, LoroMap, LoroMovableList, LoroText, UndoManager } = require(process.argv[2] ?? "loro-crdt");
const { serve, undoes, numberOf, richEdits, richUnits, setInMap } = require("./live.js");

/** @typedef {{id: string, meta: {name: string}, children: TreeNode[]}} TreeNode */

/** The living nodes, after a root that has no id. @type {(doc: any) => TreeNode[]} */
function nodesOf(doc) {
  const nodes = [/** @type {TreeNode} */ ({ meta: { name: "root" }, children: doc.getTree("tree").toJSON() })];
  for (const node of nodes) nodes.push(...node.children);
  return nodes;
}

/** @type {(container: any, request: any) => void} */
function edit(container, { op, index, length, text, values = [text] }) {
  if (op === "insert") for (const [i, value] of values.entries()) container.insert(index + i, value);
  else if (op === "delete") container.delete(index, length);
  else container[op]({ start: index, end: index + length }, "bold", true);
}

/** @type {WeakMap<object, import("loro-crdt").UndoManager>} */
const undoManagers = new WeakMap();

/** Writes JSON as containers. @type {(parent: any, how: string, at: string | number, value: any) => unknown} */
function write(parent, how, at, value) {
  if (typeof value === "number") return parent[how](at, value);
  const Container = typeof value === "string" ? LoroText : Array.isArray(value) ? LoroMovableList : LoroMap;
  const made = parent[`${how}Container`](at, new Container());
  if (typeof value === "string") return made.insert(0, value);
  if (Array.isArray(value)) value.forEach((inner, i) => write(made, "insert", i, inner));
  else for (const [key, inner] of Object.entries(value)) write(made, "set", key, inner);
}

/** @type {(doc: any, request: any) => unknown} */
function editDocument(doc, request) {
  const { op, path, index, value, values } = request;
  if (op === "undo" || op === "redo") return undoManagers.get(doc)?.[/** @type {"undo" | "redo"} */ (op)]();
  let target = doc.getMap("root");
  for (const part of "index" in request ? path : path.slice(0, -1)) target = target.get(part);
  if (op === "set") write(target, "set", path.at(-1), value);
  else if (op === "remove") target.delete(path.at(-1));
  else if (values) for (const [i, inner] of values.entries()) write(target, "insert", index + i, inner);
  else edit(target, request);
}

/** toJSON() loses the key "__proto__". @type {(value: any) => unknown} */
function plain(value) {
  if (value instanceof LoroMap) return Object.fromEntries(value.entries().map(([key, inner]) => [key, plain(inner)]));
  return value instanceof LoroMovableList ? value.toArray().map(plain) : value instanceof LoroText ? value.toString() : value;
}

/** @type {Record<string, import("./live.js").Kind>} */
const kinds = {
  counter: {
    read: (doc) => doc.getCounter("counter").value,
    update: (doc, { amount }) => doc.getCounter("counter").increment(amount),
  },
  register: {
    read: (doc) => doc.getMap("map").get("value"),
    update: (doc, { value }) => doc.getMap("map").set("value", value),
  },
  "add-wins-set": setInMap,
  list: { read: (doc) => doc.getList("list").toArray(), update: (doc, request) => edit(doc.getList("list"), request) },
  text: { read: (doc) => doc.getText("text").toString(), update: (doc, request) => edit(doc.getText("text"), request) },
  tree: {
    read: (doc) => Object.fromEntries(nodesOf(doc).map(({ meta, children }) => [meta.name, children.map((c) => c.meta.name)])),
    update(doc, { op, node, parent }) {
      const tree = doc.getTree("tree");
      const ids = Object.fromEntries(nodesOf(doc).map(({ id, meta }) => [meta.name, id]));
      if (op === "add") tree.createNode(ids[parent]).data.set("name", node);
      else if (op === "move") tree.move(ids[node], ids[parent]);
      else tree.delete(ids[node]);
    },
  },
  document: {
    read: (doc) => plain(doc.getMap("root")),
    update: editDocument,
    prepare(doc, setting) {
      if (undoes) undoManagers.set(doc, new UndoManager(doc, { mergeInterval: 0, maxUndoSteps: setting.undo_depth }));
    },
  },
  "laws:rich-text": {
    read: (doc) => richUnits(doc.getText("text").toDelta()),
    operations: (doc) => richEdits(doc.getText("text").length, ["x", "ab"]),
    update: (doc, { operation }) => edit(doc.getText("text"), operation),
  },
};

serve({
  description: {
    deltas: "causal",
    text_unit: "utf-16",
    intact_runs: "both",
    ...(undoes && { undo: true, redo: true, settings: [1, 3, 1000].map((depth) => ({ undo_depth: depth })) }),
  },
  kinds,
  open(actor, state) {
    const doc = new LoroDoc();
    if (state) doc.import(state);
    doc.setPeerId(numberOf(actor));
    return doc;
  },
  save: (doc) => doc.export({ mode: "snapshot" }),
  transact(doc, change) {
    const from = doc.oplogVersion();
    change(doc);
    return doc.export({ mode: "update", from });
  },
  merge: (doc, state) => doc.import(state),
  apply: (doc, delta) => doc.import(delta),
  sync: (doc, from) => doc.import(from.export({ mode: "update", from: doc.oplogVersion() })),
  free(doc) {
    undoManagers.get(doc)?.free();
    doc.free();
  },
});
