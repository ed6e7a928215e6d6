// Makes a store of many runs, with just the files that the list of runs reads.
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const quorums = { mode: "strict", replicas: 3, read_quorum: 2, write_quorum: 2 };

/** The timestamp of the run with index `number`. @param {number} number */
function time(number) {
  const [date, clock] = new Date(Date.UTC(2026, 0, 1) + number * 60_000).toISOString().replaceAll(/[-:]/g, "").split("T");
  return `${date}T${clock}`;
}

/** Returns a new folder, which the caller removes. Only run number 7 is invalid. @param {number} runs */
export function storeOf(runs) {
  const store = mkdtempSync(join(tmpdir(), "web-test-"));
  for (let i = 0; i < runs; ++i) {
    const folder = join(store, i % 3 === 0 ? "set-none" : "cart-kill", time(i));
    mkdirSync(folder, { recursive: true });
    const [workload, nemesis] = i % 3 === 0 ? ["set", "none"] : ["cart", "kill"];
    const test = { type: "test", workload, nemesis: [nemesis], system: "dynamo", seed: i, nodes: ["n1", "n2", "n3"], bug: null, ...quorums };
    writeFileSync(join(folder, "history.jsonl"), `${JSON.stringify(test)}\n`);
    writeFileSync(
      join(folder, "results.json"),
      JSON.stringify({ verdict: i === 7 ? "invalid" : "valid", run: { operations: 1000 + i, hosts: "simulated, on virtual time" } }),
    );
  }
  return store;
}
