// A counter. For each actor, the state holds the number of its increments and their sum.
/** @typedef {Record<string, [number, number]> | null} State */
/** @param {{op: string, state: State, a: State, b: State, actor: string, amount: number}} request */
function answer({ op, state, a, b, actor, amount }) {
  const held = state ?? a ?? {};
  if (op === "describe") return { kinds: ["counter"] };
  if (op === "read") return { value: Object.values(held).reduce((sum, [, total]) => sum + total, 0) };
  if (op === "increment") {
    const [count, total] = held[actor] ?? [0, 0];
    return { state: { ...held, [actor]: [count + 1, total + amount] } };
  }
  // A merge: the entry with more increments is the later one.
  for (const [name, entry] of Object.entries(b ?? {})) if (entry[0] > (held[name]?.[0] ?? 0)) held[name] = entry;
  return { state: held };
}

const lines = require("node:readline").createInterface({ input: process.stdin });
lines.on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));
