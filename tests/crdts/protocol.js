// Code shared by the wrappers of CRDT libraries. States and deltas are bytes, sent in Base64.

/**
 * @typedef {object} Request
 * @property {string} op
 * @property {string} kind
 * @property {string} actor
 * @property {string} item
 * @property {string} tag
 * @property {string} value
 * @property {number} amount
 * @property {number} time
 * @property {string[]} path
 * @property {any} operation
 */

/**
 * One kind of CRDT, implemented on a library's document.
 * @template Doc
 * @typedef {object} Kind
 * @property {(doc: Doc) => unknown} read
 * @property {(doc: Doc, request: Request) => unknown} update
 * @property {(doc: Doc) => unknown[]} [operations]
 */

/**
 * @template Doc
 * @typedef {object} Library
 * @property {object} description without the kinds
 * @property {Record<string, Kind<Doc>>} kinds
 * @property {Uint8Array} [empty] the state of a key that nobody wrote
 * @property {(parts: Buffer[], actor: string) => Doc} load a document of `actor` with these states and deltas in it
 * @property {(doc: Doc) => Uint8Array} save
 * @property {(doc: Doc, update: () => unknown) => Uint8Array} deltaOf
 * @property {(doc: Doc) => void} [free]
 */

/**
 * @template Doc
 * @param {Library<Doc>} library
 */
function serve(library) {
  const text = (/** @type {Uint8Array} */ bytes) => Buffer.from(bytes).toString("base64");
  /** @param {any} request */
  function answer(request) {
    if (request.op === "describe") return { kinds: Object.keys(library.kinds), ...library.description };
    const parts = [request.state ?? request.a ?? (library.empty && text(library.empty)), request.b ?? request.delta];
    const bytes = parts.filter((part) => part != null).map((part) => Buffer.from(part, "base64"));
    const doc = library.load(bytes, request.actor ?? "r0");
    const kind = library.kinds[request.kind];
    try {
      if (request.op === "read") return { value: kind.read(doc) ?? null };
      if (request.op === "operations") return { operations: kind.operations?.(doc) };
      if (request.op === "merge" || request.op === "apply") return { state: text(library.save(doc)) };
      const delta = text(library.deltaOf(doc, () => kind.update(doc, request)));
      return { state: text(library.save(doc)), delta };
    } finally {
      library.free?.(doc);
    }
  }
  const lines = require("node:readline").createInterface({ input: process.stdin });
  lines.on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));
}

/** "r2.3" is 2003. */
function numberOf(/** @type {string} */ actor) {
  const [replica, life = "0"] = actor.slice(1).split(".");
  return Number(replica) * 1000 + Number(life);
}

/** The edits of a sequence, each as [position, how many are deleted, what is inserted]. */
function edits(/** @type {number} */ length) {
  const positions = [...Array(length + 1).keys()];
  return positions.flatMap((at) => [[at, 0, "x"], [at, 0, "ab"], ...(at < length ? [[at, 1, ""]] : [])]);
}

module.exports = { serve, numberOf, edits };
