// Serves a library's documents as live replicas. States and deltas are bytes, sent in Base64.

/**
 * One kind of CRDT, implemented on a library's document.
 * @typedef {object} Kind
 * @property {(doc: any) => unknown} read
 * @property {(doc: any, request: any) => unknown} update
 * @property {(doc: any) => unknown[]} [operations]
 * @property {(doc: any, setting: any) => void} [prepare] is called for each new replica
 */

/**
 * @template Replica
 * @typedef {object} Library
 * @property {object} description what it adds to that of all wrappers
 * @property {Record<string, Kind>} kinds
 * @property {(actor: string, state: Uint8Array | undefined) => Replica} open
 * @property {(replica: Replica) => Uint8Array | string} save
 * @property {(replica: Replica, edit: (doc: unknown) => void, isUndo: boolean) => Uint8Array | string} transact
 *   returns the delta
 * @property {(replica: Replica, state: Uint8Array) => unknown} merge
 * @property {(replica: Replica, delta: Uint8Array) => unknown} apply
 * @property {(replica: Replica, from: Replica) => unknown} sync
 * @property {(replica: Replica) => void} free
 */

/**
 * @template Replica
 * @param {Library<Replica>} library
 */
function serve(library) {
  /** @type {Record<string, Replica>} */
  const replicas = {};
  const text = (/** @type {Uint8Array | string} */ data) => Buffer.from(data).toString("base64");
  const bytes = (/** @type {string} */ base64) => new Uint8Array(Buffer.from(base64, "base64"));
  /** @param {any} request */
  function answer(request) {
    const { op, state } = request;
    const replica = replicas[request.replica];
    const kind = library.kinds[request.kind];
    if (op === "describe")
      return { kinds: Object.keys(library.kinds), live: true, sync: true, transactions: true, ...library.description };
    if (op === "read") return { value: kind.read(replica) ?? null };
    if (op === "operations") return { operations: kind.operations?.(replica) };
    if (op === "save") return { state: text(library.save(replica)) };
    if (op === "create" || op === "load") {
      if (replica) library.free(replica);
      replicas[request.replica] = library.open(request.actor, state && bytes(state));
      kind.prepare?.(replicas[request.replica], request.setting);
    } else if (op === "merge") library.merge(replica, bytes(state));
    else if (op === "apply") library.apply(replica, bytes(request.delta));
    else if (op === "sync") library.sync(replica, replicas[request.from]);
    else {
      /** @type {unknown[]} */
      const updates = request.updates ?? [request];
      const edit = (/** @type {unknown} */ doc) => updates.forEach((update) => kind.update(doc, update));
      return { delta: text(library.transact(replica, edit, op === "undo" || op === "redo")) };
    }
    return {};
  }
  console.log = console.error; // libraries print warnings, and standard output is for answers
  const lines = require("node:readline").createInterface({ input: process.stdin });
  lines.on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));
}

/** "r2.3" is 2003. */
function numberOf(/** @type {string} */ actor) {
  const [replica, life = "0"] = actor.slice(1).split(".");
  return Number(replica) * 1000 + Number(life);
}

/**
 * The edits of a formatted text, at up to eight indexes.
 * @param {number} length
 * @param {string[]} texts what may be inserted
 */
function richEdits(length, texts) {
  const indexes = [...Array(length + 1).keys()].filter((index) => index < 4 || index > length - 4);
  return indexes.flatMap((index) => [
    ...texts.map((text) => ({ op: "insert", index, text })),
    ...[1, 3].flatMap((n) => (index + n > length ? [] : ["delete", "mark", "unmark"].map((op) => ({ op, index, length: n })))),
  ]);
}

/**
 * Lists each UTF-16 unit of a formatted text, with a star if it is bold. So it does not matter how the text is split.
 * @param {{insert: string, attributes?: {bold?: boolean}}[]} spans
 */
function richUnits(spans) {
  return spans.flatMap(({ insert, attributes }) => insert.split("").map((unit) => escape(unit) + (attributes?.bold ? "*" : "")));
}

/**
 * An add-wins set in a library's map. Each addition has its tag as its key. If the item were the key, a removal could
 * win over a concurrent addition.
 * @type {Kind}
 */
const setInMap = {
  read: (doc) => [...new Set(doc.getMap("map").values())],
  update(doc, { op, item, tag }) {
    const map = doc.getMap("map");
    if (op === "add") map.set(tag, item);
    else for (const [key, held] of [...map.entries()]) if (held === item) map.delete(key);
  },
};

// Whether documents have an undo manager. It keeps deleted content, so it hides bugs in garbage collection.
const undoes = process.argv[3] === "undo";

module.exports = { serve, undoes, numberOf, richEdits, richUnits, setInMap };
