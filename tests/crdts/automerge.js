// Wraps Automerge 0.9 to 3 as a program for `harness fuzz reconcile`: automerge.js [PACKAGE].
const { serialize, deserialize } = require("node:v8");
const A = require(process.argv[2] ?? "@automerge/automerge");
const { serve } = require("./live.js");

const hex = (/** @type {string} */ actor) => Buffer.from(actor).toString("hex");
const atom = (/** @type {string} */ text) => (A.Text ? text : new A.ImmutableString(text));

/** Versions differ in whether the conflicts include the winner. @type {(map: any, key: string) => string[]} */
const valuesAt = (map, key) =>
  Object.hasOwn(map, key) ? [...new Set([map[key], ...Object.values(A.getConflicts(map, key) ?? {})].map(String))] : [];
/** @type {(doc: any, key: string, value: string | undefined) => unknown} */
const put = (doc, key, value) => (value === undefined ? delete doc.map[key] : (doc.map[key] = atom(value)));

/** Assignments and deletes anywhere in nested maps and lists. @type {(value: any, path: unknown[]) => unknown[]} */
function jsonEdits(value, path) {
  if (typeof value !== "object" || path.length > 3) return [];
  return (Array.isArray(value) ? [0, 1].slice(0, value.length + 1) : ["a", "b"]).flatMap((key) => [
    ...[1, 2, {}, [0]].map((set) => ({ path, key, set })),
    ...(value[key] === undefined ? [] : [{ path, key }, ...jsonEdits(value[key], [...path, key])]),
  ]);
}

/** Before version 3, a string is no text. @type {(value: any) => unknown} */
function withTexts(value) {
  if (typeof value !== "object") return typeof value === "string" && A.Text ? new A.Text(value) : value;
  return Array.isArray(value) ? value.map(withTexts) : Object.fromEntries(Object.entries(value).map(([k, v]) => [k, withTexts(v)]));
}

/** @type {(doc: any, request: any) => unknown} */
function editDocument(doc, { op, path, index, length = 0, text = "", value, values = [] }) {
  let target = doc.map;
  for (const part of index === undefined ? path.slice(0, -1) : path) target = target[part];
  if (op === "set") target[path.at(-1)] = withTexts(value);
  else if (op === "remove") delete target[path.at(-1)];
  else if (typeof target === "string") A.splice(doc, ["map", ...path], index, length, text);
  else if (op === "delete") target.deleteAt(index, length);
  else target.insertAt(index, ...text, ...values.map(withTexts));
}

// A read gets the replica, and an update the draft of its document.
/** @type {Record<string, import("./live.js").Kind>} */
const kinds = {
  counter: { read: ({ doc }) => doc.counter.value, update: (doc, { amount }) => doc.counter.increment(amount) },
  register: { read: ({ doc }) => doc.map.value?.toString(), update: (doc, { value }) => put(doc, "value", value) },
  "add-wins-set": { read: ({ doc }) => Object.keys(doc.map), update: (doc, { item, tag }) => put(doc, item, tag) },
  "map:mv-register": {
    read: ({ doc }) => Object.fromEntries(Object.keys(doc.map).map((key) => [key, valuesAt(doc.map, key)])),
    update: (doc, { path, value }) => put(doc, path[0], value),
  },
  list: {
    read: ({ doc }) => doc.list.map(String),
    update: (doc, { index, length = 0, values = [] }) => doc.list.splice(index, length, ...values.map(atom)),
  },
  text: {
    read: ({ doc }) => [...doc.text].join(""),
    update(doc, { index, length = 0, text = "" }) {
      if (!A.Text) A.splice(doc, ["text"], index, length, text);
      else if (text) doc.text.insertAt(index, ...text);
      else doc.text.deleteAt(index, length);
    },
  },
  document: { read: ({ doc }) => doc.map, update: editDocument },
  "laws:json": {
    read: ({ doc }) => doc.map,
    operations: ({ doc }) => jsonEdits(doc.map, []),
    update(doc, { operation: { path, key, set } }) {
      let parent = doc.map;
      for (const step of path) parent = parent[step];
      if (set !== undefined) parent[key] = set;
      else if (typeof key === "number") parent.splice(key, 1);
      else delete parent[key];
    },
  },
};

// Before version 1, a saved document is a string, changes have no time, and applyChanges() returns only the document.
const isOld = typeof A.save(A.init()) === "string";
/** @type {(doc: unknown, edit: (draft: any) => unknown) => unknown} */
const change = (doc, edit) => A.change(doc, isOld ? undefined : { time: 0 }, (/** @type {any} */ draft) => void edit(draft));
/** @type {(state: Uint8Array, actor: string) => unknown} */
const load = (state, actor) => A.load(isOld ? Buffer.from(state).toString() : state, hex(actor));

// All replicas start from the same first change, so that they edit the same objects.
const objects = { map: {}, list: [], text: A.Text ? new A.Text() : "", counter: A.Counter ? new A.Counter() : 0 };
const empty = A.save(change(A.init(hex("first")), (doc) => Object.assign(doc, objects)));

serve({
  description: {
    deltas: "causal",
    text_unit: A.Text ? "code-points" : "utf-16",
    intact_runs: "forward",
    limits: { reserved: ["__proto__"] }, // Automerge refuses this key
  },
  kinds,
  open: (actor, state) => ({ doc: load(state ?? empty, actor) }),
  save: ({ doc }) => A.save(doc),
  transact(replica, edit) {
    const before = replica.doc;
    replica.doc = change(before, edit);
    return serialize(A.getChanges(before, replica.doc));
  },
  merge(replica, state) {
    const other = load(state, "other");
    replica.doc = A.merge(replica.doc, other);
    A.free?.(other);
  },
  apply(replica, delta) {
    const applied = A.applyChanges(replica.doc, deserialize(delta));
    replica.doc = isOld ? applied : applied[0];
  },
  sync: (replica, from) => (replica.doc = A.merge(replica.doc, from.doc)),
  free: ({ doc }) => A.free?.(doc),
});
