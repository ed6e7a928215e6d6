// Tests the web page that lists all saved runs.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, test } from "node:test";
import { accessible, close, open, screenshot } from "./browser.js";
import { storeOf } from "./many_runs.js";
import { start } from "./program.js";

const store = storeOf(3000);
/** @type {Awaited<ReturnType<typeof start>>} */
let server;

before(async () => {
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
    assert.match((await first.textContent()) ?? "", /✓ valid cart faults: killdynamo 3 nodes · strict, N=3 R=2 W=2 · simulated.*01:59:00 2026-01-03/);
    await page.getByText("3,000 of 3,000 match").waitFor();
  });
});

test("runs are found by their words, and their files are there", async () => {
  await open(server.url, async (page) => {
    await page.getByText("3,000 of 3,000 match").waitFor();
    await page.getByLabel("Filter").fill("invalid cart");
    await page.getByText("1 of 3,000 match").waitFor();
    await page.getByRole("button", { name: "Details" }).click();
    const file = await page.getByRole("link", { name: "results.json" }).getAttribute("href");
    assert.equal((await (await fetch(new URL(file ?? "", server.url))).json()).verdict, "invalid");
  });
});

test("a number in the filter stays with its label", async () => {
  await open(server.url, async (page) => {
    await page.getByText("3,000 of 3,000 match").waitFor();
    const filters = { "seed 2": "1", "3 nodes": "3,000", "1,007 ops": "1", "seed 3000": "0", "set r=2": "1,000", "kill seed 8": "1" };
    for (const [words, count] of Object.entries(filters)) {
      await page.getByLabel("Filter").fill(words);
      assert.equal(await page.getByRole("status").textContent(), `${count} of 3,000 match`, words);
    }
  });
});

test("runs and searches are listed together, and a finding has all that explains it", async (t) => {
  const searched = mkdtempSync(`${tmpdir()}/searched-`);
  for (const [command, code] of /** @type {const} */ ([
    ["fuzz --bug double-increment -w counter --seed 5 --runs 50 --first-only --jobs 1 --shrink-time 1s", 1],
    ["fuzz -w cart --nemesis kill --time-limit 1s --runs 2", 0],
    ["run --sim --merge last-write-wins --time-limit 3s --seed 4", 0],
  ])) {
    assert.equal(spawnSync(process.env.HARNESS ?? "harness", [...command.split(" "), "--store", searched]).status, code);
  }
  const site = await start(["serve", "--store", searched, "--listen", "127.0.0.1:0"]);
  t.after(site.stop);
  await open(site.url, async (page) => {
    await page.getByText("3 of 3 match").waitFor();
    const [lossy, clean, failed] = await page.locator("tbody").allTextContents();
    assert.match(lossy, /^! valid, with losses\d+ acknowledged additions? w\w+ lost/);
    assert.match(clean, /^✓ validno failure.*2 runs/);
    assert.match(failed, /^✗ invalid.*counter: increment counted twice1 of \d+ runs?/);

    for (const [i, shown] of (await page.locator("tbody").allInnerTexts()).entries()) {
      await page.getByLabel("Filter").fill(shown.replaceAll(/\s+/g, " ").replaceAll("ReportDetails", "Report Details"));
      assert.deepEqual(await page.locator("tbody").allTextContents(), [[lossy, clean, failed][i]], "all words of a row find it");
    }
    await page.getByLabel("Filter").fill("lost seed 4");
    assert.deepEqual(await page.locator("tbody").allTextContents(), [lossy]);
    await screenshot(page, "runs-filter");
    await page.getByLabel("Filter").clear();

    await page.getByRole("button", { name: "counter: increment counted twice" }).click();
    await page.getByText("1 of 3 match").waitFor();
    await page.locator(".finding", { hasText: "increment counted twice" }).getByRole("button").click();
    await page.reload(); // the address now names the finding
    for (const text of [/run --sim --schedule .*schedule.txt/, /@.* counter.add /]) await page.getByText(text).waitFor();
    await page.getByRole("heading", { name: "Story" }).waitFor();
    await page.getByRole("link", { name: "history.jsonl" }).waitFor();
    await accessible(page);
  });
  assert.equal(await site.stop(), 0);
  rmSync(searched, { recursive: true });
});

test("the scripts of a stored page run, but cannot read other runs", async () => {
  const script = `fetch("/runs").then(() => "read", () => "refused").then((what) => (document.title = what + " " + origin))`;
  writeFileSync(`${store}/received.html`, `<script>${script}</script>`);
  await open(server.url, async (list) => {
    const page = await list.context().newPage();
    await page.goto(new URL("/store/received.html", server.url).href);
    await page.waitForFunction(() => document.title !== "");
    assert.equal(await page.title(), "refused null");
  });
});

test("a real report works in that sandbox", async () => {
  const input = '{"f":"put","input":1,"start":1,"end":2}\n{"f":"get","output":1,"start":3,"end":4}\n';
  execFileSync(process.env.HARNESS ?? "harness", ["check", "-", "--report", `${store}/real.html`], { input });
  await open(new URL("/store/real.html", server.url).href, (page) => page.getByText("✓ valid").first().waitFor());
});

test("it is usable in light and dark, wide and narrow", async () => {
  for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
    for (const width of [1280, 400]) {
      await open(
        server.url,
        async (page) => {
          await page.getByLabel("Filter").fill("invalid");
          await page.getByText("1 of 3,000 match", { exact: true }).waitFor();
          await accessible(page);
          assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width);
        },
        { colorScheme, viewport: { width, height: 900 } },
      );
    }
  }
});

test("a failure of a CRDT is shown as a picture", async () => {
  const searched = mkdtempSync(`${tmpdir()}/reconciled-`);
  const search = ["fuzz", "reconcile", "--kind", "counter", "--reconciler", "cat", "--store", searched];
  assert.equal(spawnSync(process.env.HARNESS ?? "harness", search).status, 1);
  const site = await start(["serve", "--store", searched, "--listen", "127.0.0.1:0"]);
  await open(site.url, async (page) => {
    await page.locator(".finding", { hasText: "counter" }).getByRole("button").click();
    await page.getByAltText("The failing history of counter").evaluate((/** @type {HTMLImageElement} */ image) => image.decode());
    await page.getByText(/--replay .*counter.json --reconciler cat/).waitFor();
    await accessible(page);
  });
  assert.equal(await site.stop(), 0);
  rmSync(searched, { recursive: true });
});
