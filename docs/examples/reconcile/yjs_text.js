// The text of Yjs, with live replicas. It needs `npm install yjs`.
const Y = require("yjs");

/** @type {Record<string, Y.Doc>} */
const docs = {};
const base64 = (/** @type {Uint8Array} */ bytes) => Buffer.from(bytes).toString("base64");

/** @param {Record<"op" | "replica" | "actor" | "state" | "delta" | "text", string> & {index: number, length: number}} request */
function answer({ op, replica, actor, state, delta, text, index, length }) {
  if (op === "describe") return { kinds: ["text"], live: true, deltas: "causal", text_unit: "utf-16" };
  const isNew = op === "create" || op === "load";
  const doc = isNew ? (docs[replica] = new Y.Doc()) : docs[replica];
  if (op === "read") return { value: doc.getText().toString() };
  if (op === "save") return { state: base64(Y.encodeStateAsUpdate(doc)) };
  if (op === "insert" || op === "delete") {
    doc.once("update", (update) => (delta = base64(update)));
    if (op === "insert") doc.getText().insert(index, text);
    else doc.getText().delete(index, length);
    return { delta };
  }
  if (op !== "create") Y.applyUpdate(doc, Buffer.from(state ?? delta, "base64")); // load, merge and apply
  // With Yjs's own random IDs, a failure might not repeat. The actor r2.1 gets 0x2a1.
  if (isNew) doc.clientID = parseInt(actor.slice(1).replace(".", "a"), 16);
  return {};
}

const lines = require("node:readline").createInterface({ input: process.stdin });
lines.on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));
