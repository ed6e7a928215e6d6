// Tests the diagram that `harness story` draws of a key's history. The harness generates the runs during the test.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { accessible, close, open } from "./browser.js";

const folder = mkdtempSync(join(tmpdir(), "story-test-"));
after(async () => {
  await close();
  rmSync(folder, { recursive: true });
});

/**
 * Runs the harness. A verdict of invalid or unknown is not an error.
 * @param {string} words
 */
function harness(words) {
  try {
    execFileSync(process.env.HARNESS ?? "harness", words.split(" "), { cwd: folder, stdio: "pipe" });
  } catch (error) {
    const { status, stderr } = /** @type {any} */ (error);
    assert.ok(status === 1 || status === 2, String(stderr));
  }
}

test("shows who kept what, and the faults around it", async () => {
  harness(
    "run --sim --seed 4 --bug forget-hints --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition,kill " +
      "--partition halves --kill all --time-limit 10s --nemesis-interval 3s",
  );
  harness("story --html story.html");
  for (const colorScheme of /** @type {("light" | "dark")[]} */ (["light", "dark"])) {
    await open(
      join(folder, "story.html"),
      async (page) => {
        assert.match(await page.locator(".sentence").innerText(), /not reached n\d, and n\d had stored it as a hint for n\d/);
        await page.locator("svg .life.keeps").first().waitFor({ state: "attached" });
        assert.ok((await page.locator("svg .band.down").count()) > 0);
        assert.ok((await page.locator("svg .band.side0").count()) > 0);
        assert.equal(await page.locator(".picture").evaluate((all) => all.scrollWidth - all.clientWidth), 0, "text is cut off");
        await accessible(page);
      },
      { colorScheme, viewport: { width: colorScheme === "dark" ? 420 : 1280, height: 900 } },
    );
  }
});

test("steps through the states that nodes have reported", async () => {
  harness(`lab start 15 --lab ${join(process.env.SOURCES ?? "", "lab")}`);
  const node = join(folder, "15-elect-a-leader/node.py");
  harness(`run --sim --seed 1 --bin ${node} --workload election --nodes 3 --rate 2 --time-limit 5s --nemesis none`);
  harness("story --html states.html");
  await open(join(folder, "states.html"), async (page) => {
    assert.match(await page.locator(".moment.state").first().innerText(), /n\d: term 0 → 1, role follower → leader/);
    await page.locator(".moment.state").first().click();
    assert.deepEqual(await page.locator(".card mark").allInnerTexts(), ["1", "leader"]);
    await page.getByRole("slider").press("Home");
    assert.equal(await page.locator(".card").getByText("leader").count(), 0);
    await page.getByRole("button", { name: "Next" }).click();
    assert.match(await page.locator(".caption").innerText(), /^Step 2 of/);
    await accessible(page);
  });
});

test("draws what clients did where the history names no nodes", async () => {
  const line = (/** @type {number} */ process, /** @type {string} */ type, /** @type {string} */ f, /** @type {any} */ value) =>
    JSON.stringify({ process, type, f, value });
  const all = [
    line(0, "invoke", "write", 1),
    line(0, "ok", "write", 1),
    line(1, "invoke", "write", 2),
    line(1, "ok", "write", 2),
    line(2, "invoke", "read", null),
    line(2, "ok", "read", 1),
  ];
  writeFileSync(join(folder, "clients.jsonl"), all.join("\n"));
  harness("story clients.jsonl --html clients.html");
  await open(join(folder, "clients.html"), async (page) => {
    await page.getByText("The write of 2 was acknowledged, but a read by process 2 returned 1, an older value.").waitFor();
    assert.equal(await page.locator("svg .life.has").count(), 2, "a green bar for each write");
    assert.equal(await page.locator("svg .life.wrong").count(), 1, "and a red one for the read");
    await accessible(page);
  });
});

test("tells a counter by its increments and the cut, and explains no mark that is not there", async () => {
  const program = new URL("../../lab/03-count-once/solutions/nearly/node.py", import.meta.url).pathname;
  writeFileSync(
    join(folder, "counter.txt"),
    `# workload=retried-counter nemesis=partition target=maelstrom bin=${program} nodes=2 time-limit=1s seed=1\n` +
      "@0.100s partition halves n1|n2 n1>n2 n2>n1\n@0.200s p0 counter.add counter 3 via n1\n",
  );
  harness("run --sim --schedule counter.txt --store counted");
  harness("story counted/latest --html counter.html");
  await open(join(folder, "counter.html"), async (page) => {
    await page.getByText("process 0 adds +3 through n1").waitFor();
    assert.ok((await page.locator("svg .band.side0").count()) > 0);
    assert.deepEqual(await page.locator(".legend > span").allInnerTexts(), [" side 1 of a partition", " side 2 of a partition"]);
    assert.deepEqual(await page.locator("svg .side").allTextContents(), ["1", "2"]);
    assert.match(await page.locator(".moment.undelivered").first().innerText(), /n1 sends .* to n2, and it never arrives/);
  });
});

test("shows the duplicate message that is the bug of exercise 3", async () => {
  const program = new URL("../../lab/03-count-once/start/python/node.py", import.meta.url).pathname;
  writeFileSync(
    join(folder, "twice.txt"),
    `# workload=retried-counter target=maelstrom bin=${program} nodes=2 time-limit=1s seed=1\n` +
      "@0.100s p0 counter.add counter 3 via n1\n",
  );
  harness("run --sim --schedule twice.txt --store twice");
  await open(join(folder, "twice", "latest", "report.html"), async (page) => {
    const story = page.locator(".verdict > .witness .story");
    await story.getByText('n2 receives sold {"delta":3} from n1 again').waitFor();
    await story.locator(".arrow.repeated").waitFor({ state: "attached" });
    assert.equal(await story.locator(".arrow").count(), 2);
    assert.doesNotMatch((await page.locator("main").textContent()) ?? "", /sloppy|siblings|\b[NRW] ?= ?\d/);
  });
});

test("draws a cycle of transactions as a graph", async () => {
  const history = new URL("../../tests/checkers/corpus/transactions/la-g1c-three.jsonl", import.meta.url).pathname;
  harness(`story ${history} --html cycle.html`);
  await open(join(folder, "cycle.html"), async (page) => {
    assert.deepEqual(await page.locator(".cycle .transaction .name").allTextContents(), ["A", "B", "C"]);
    const edges = ["wr B read what A wrote", "wr C read what B wrote", "wr A read what C wrote"];
    assert.deepEqual(await page.locator(".cycle .edge text").allTextContents(), edges);
    await accessible(page);
  });
});

test("leaves the texts of a history what they are", async () => {
  const key = '<script>document.title="changed"</script>';
  const line = (/** @type {string} */ type, /** @type {object} */ more) =>
    JSON.stringify({ type, process: 0, key, ...more });
  writeFileSync(
    join(folder, "odd.jsonl"),
    [
      line("invoke", { f: "write", value: "<img src=x onerror=alert(1)>" }),
      line("ok", { f: "write", value: "<img src=x onerror=alert(1)>" }),
      line("invoke", { f: "read" }),
      line("ok", { f: "read", value: "other" }),
    ].join("\n"),
  );
  harness(`story odd.jsonl --key ${key} --html odd.html`);
  await open(join(folder, "odd.html"), async (page) => {
    assert.equal(await page.locator("h1").innerText(), `The story of key "${key}"`);
    assert.ok((await page.locator(".what", { hasText: "<img src=x" }).count()) > 0);
  });
});
