// Tests the web page that lists all saved runs.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, test } from "node:test";
import { accessible, close, open } from "./browser.js";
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

test("a search is listed by its findings, with what broke", async () => {
  const searched = mkdtempSync(`${tmpdir()}/searched-`);
  const search = "fuzz --bug double-increment -w counter --first-only --jobs 1 --shrink-time 1s --store";
  assert.equal(spawnSync(process.env.HARNESS ?? "harness", [...search.split(" "), searched]).status, 1);
  const site = await start(["serve", "--store", searched, "--listen", "127.0.0.1:0"]);
  await open(site.url, async (page) => {
    await page.getByText("1 of 1 runs").waitFor();
    assert.match((await page.locator("tbody tr").textContent()) ?? "", /✗ invalid.*counter: impossible sum/);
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
  await open(new URL("/store/real.html", server.url).href, (page) => page.getByText("are linearizable").first().waitFor());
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
