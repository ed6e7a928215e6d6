// Tests the web page that lists all saved runs.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { accessible, close, open } from "./browser.js";
import { start } from "./program.js";

const RUNS = 3000;
const quorums = { mode: "strict", replicas: 3, read_quorum: 2, write_quorum: 2 };
const store = mkdtempSync(join(tmpdir(), "web-test-"));
/** @type {Awaited<ReturnType<typeof start>>} */
let server;

/** The timestamp of the run with index `number`. @param {number} number */
function time(number) {
  const [date, clock] = new Date(Date.UTC(2026, 0, 1) + number * 60_000).toISOString().replaceAll(/[-:]/g, "").split("T");
  return `${date}T${clock}`;
}

before(async () => {
  for (let i = 0; i < RUNS; ++i) {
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
  server = await start(["serve", "--store", store, "--listen", "127.0.0.1:0"]);
});
after(async () => {
  await close();
  assert.equal(await server.stop(), 0);
  rmSync(store, { recursive: true });
});

test("thousands of runs are listed, newest first", async () => {
  await open(server.url, async (page) => {
    const first = page.locator("tbody tr").first();
    await first.waitFor();
    assert.match((await first.textContent()) ?? "", /✓ valid2026-01-03 01:59:00cartkill3 × dynamostrict, N=3 R=2 W=2simulated/);
    await page.getByText("3,000 of 3,000 runs").waitFor();
  });
});

test("runs are found by their words, and their files are there", async () => {
  await open(server.url, async (page) => {
    await page.getByText("3,000 of 3,000 runs").waitFor();
    await page.getByLabel("Filter").fill("invalid cart");
    await page.getByText("1 of 3,000 runs").waitFor();
    await page.getByText("files", { exact: true }).locator("visible=true").last().click();
    const download = page.waitForEvent("download");
    await page.getByRole("link", { name: "results.json" }).click();
    const file = await (await download).path();
    assert.equal(JSON.parse(readFileSync(file, "utf8")).verdict, "invalid");
  });
});

test("it is usable in light and dark, wide and narrow", async () => {
  for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
    for (const width of [1280, 400]) {
      await open(
        server.url,
        async (page) => {
          await page.getByLabel("Filter").fill("invalid");
          await page.getByText("1 of 3,000 runs", { exact: true }).waitFor();
          await accessible(page);
          assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width);
        },
        { colorScheme, viewport: { width, height: 900 } },
      );
    }
  }
});
