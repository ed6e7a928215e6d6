// Wraps Loro 1 as a program for `harness fuzz reconcile`: loro.js [PACKAGE].
/** @type {typeof import("loro-crdt")} */
const { LoroDoc } = require(process.argv[2] ?? "loro-crdt");
const { serve, numberOf, richEdits, richUnits, setInMap } = require("./live.js");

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
  "laws:rich-text": {
    read: (doc) => richUnits(doc.getText("text").toDelta()),
    operations: (doc) => richEdits(doc.getText("text").length, ["x", "ab"]),
    update: (doc, { operation }) => edit(doc.getText("text"), operation),
  },
};

serve({
  description: { deltas: "causal", text_unit: "utf-16", intact_runs: "both" },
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
  free: (doc) => doc.free(),
});
