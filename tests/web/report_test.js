// Tests the HTML report as its readers use it. The harness generates the runs and histories during the test.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { accessible, close, open, screenshot } from "./browser.js";

const folder = mkdtempSync(join(tmpdir(), "report-test-"));
const broken = join(folder, "runs", "latest", "report.html");
after(async () => {
  await close();
  rmSync(folder, { recursive: true });
});

/**
 * Runs the harness. A verdict of invalid or unknown is not an error.
 * @param {...string} words
 */
function harness(...words) {
  try {
    execFileSync(process.env.HARNESS ?? "harness", words, { cwd: folder, stdio: "pipe" });
  } catch (error) {
    const { status, stderr } = /** @type {any} */ (error);
    assert.ok(status === 1 || status === 2, String(stderr));
  }
}

/**
 * Checks a history with these lines, and returns the path of its report.
 * @param {string} name
 * @param {string[]} lines
 */
function reportOf(name, lines) {
  const history = join(folder, name);
  writeFileSync(history, lines.join("\n"));
  harness("check", history, "--report", `${history}.html`);
  return `${history}.html`;
}

// A run with a planted bug that loses hints.
before(() =>
  harness(
    ...["run", "--sim", "--workload", "cart", "--bug", "forget-hints", "--nemesis", "partition,kill", "--seed", "4"],
    ...["--replicas", "1", "--read-quorum", "1", "--write-quorum", "1", "--partition", "halves", "--kill", "all"],
    ...["--time-limit", "10s", "--nemesis-interval", "3s", "--store", "runs"],
  ),
);

test("says first what went wrong, and shows it", () =>
  open(broken, async (page) => {
    assert.match(await page.locator("h1").innerText(), /^✗ invalid dynamo/);
    assert.match(await page.locator(".headline").first().innerText(), / cart:\d+ .* n\d/);
    const sentence = await page.locator(".headline").first().innerText();
    assert.equal((await page.locator("body").innerText()).split(sentence).length, 2, "the sentence is there once");
    assert.equal(await page.locator(".witness").first().locator(".letters + .argument").count(), 1, "definitions come first");
    const picture = await page.locator(".story .picture").first().boundingBox();
    assert.ok(picture && picture.y + picture.height <= 800, "the picture is on the first screen");
    const witness = page.locator(".witness").first();
    const lines = await witness.locator(".contradiction .operation").count();
    assert.ok(lines >= 2, "the operations that contradict each other");
    assert.ok((await witness.locator(".contradiction .band").count()) > 0, "the faults around them");
    // The diagram of the hash ring shows the key's position.
    const key = await witness.locator("h3 code").innerText();
    await page
      .locator(".ring text", { hasText: `${key}: n` })
      .first()
      .waitFor();
    // The explanation labels operations with letters. Clicking a letter highlights its operation.
    await witness.locator("p button.letter", { hasText: "A" }).first().click();
    assert.equal(await witness.locator(".contradiction .operation.lit text.letter").textContent(), "A");
  }));

test("the read that contradicts stands out, and the sides of a partition differ", () =>
  open(broken, async (page) => {
    const picture = page.locator(".witness .contradiction").first();
    assert.match((await picture.locator(".operation.wrong").textContent()) ?? "", /✗ contradicts: final read/);
    const fill = (/** @type {string} */ part) => picture.locator(`${part} rect`).first().evaluate((rect) => getComputedStyle(rect).fill);
    assert.notEqual(await fill(".operation.wrong"), await fill(".operation:not(.wrong)"));
    assert.notEqual(await fill(".band.side0"), await fill(".band.side1"));
  }));

test("plots the latency of each operation by its outcome, and no failure is green", () =>
  open(broken, async (page) => {
    for (const kind of ["add", "read", "remove"]) await page.getByText(`Latency of each ${kind}, ms`).waitFor();
    const colours = await page.locator(".charts .legend > span").evaluateAll((all) => all.map((each) => [each.textContent ?? "", getComputedStyle(each).color]));
    const green = await page.locator(".good").first().evaluate((each) => getComputedStyle(each).color);
    const greenLabels = colours.filter(([, colour]) => colour === green).map(([label]) => label.trim());
    assert.deepEqual([...new Set(greenLabels)], ["● ok", "ok"]);
    assert.ok(colours.some(([label]) => label.includes("contradicts")));
  }));

test("a loss that the settings allow is the headline", async () => {
  harness("run", "--sim", "--merge", "last-write-wins", "--time-limit", "3s", "--seed", "4", "--store", "lossy");
  await open(join(folder, "lossy", "latest", "report.html"), async (page) => {
    assert.match(await page.locator("h1").innerText(), /^! valid, with losses/);
    assert.match(await page.locator(".headline").innerText(), /^\d+ acknowledged additions? w\w+ lost.*last-write-wins allows/);
    await accessible(page);
  });
});

test("gives one count of operations, and availability as a table", () =>
  open(broken, async (page) => {
    const shown = await page.locator("section:not(.verdict)").allInnerTexts();
    assert.deepEqual(shown.join("\n").match(/[\d,]+ operations/g), [await page.locator("output[for=search]").innerText()]);
    const { results } = JSON.parse(readFileSync(join(folder, "runs", "latest", "results.json"), "utf8"));
    const { places } = results.find((/** @type {any} */ { checker }) => checker === "availability").details;
    const table = page.getByRole("group", { name: "Availability" });
    assert.deepEqual(await table.locator("td:first-child").allTextContents(), Object.keys(places));
    const unanswered = Object.values(places).map(({ operations, answered }) => (operations - answered).toLocaleString("en-US"));
    assert.deepEqual(await table.locator("td:last-child").allTextContents(), unanswered);
    await table.scrollIntoViewIfNeeded();
    await screenshot(page, "report-availability");
  }));

test("finds operations, and shows them closer", () =>
  open(broken, async (page) => {
    const found = page.locator("output");
    const all = await found.innerText();
    await page.getByLabel("Search").fill("key:cart outcome:unknown");
    await page.waitForFunction((before) => document.querySelector("output")?.textContent !== before, all);
    const [some, whole] = ((await found.innerText()).match(/[\d,]+/g) ?? []).map((count) =>
      Number(count.replace(",", "")),
    );
    assert.ok(some > 0 && some < whole / 10, await found.innerText());
    await page.getByLabel("Search").press("Enter");
    assert.match(await page.locator(".chosen").innerText(), /^\? unknown · process \d+ · key cart:\d+ ·/);

    const picture = () =>
      page.locator(".timeline canvas").evaluate((canvas) => /** @type {HTMLCanvasElement} */ (canvas).toDataURL());
    const before = await picture();
    await page.getByRole("button", { name: "Zoom in" }).click();
    await page.waitForFunction(
      (old) => /** @type {HTMLCanvasElement} */ (document.querySelector(".timeline canvas")).toDataURL() !== old,
      before,
    );
    const closer = await picture();
    await page.locator(".timeline").press("ArrowRight");
    await page.waitForFunction(
      (old) => /** @type {HTMLCanvasElement} */ (document.querySelector(".timeline canvas")).toDataURL() !== old,
      closer,
    );
  }));

test("tells what lies under the pointer", () =>
  open(broken, async (page) => {
    await page.locator(".timeline").scrollIntoViewIfNeeded();
    await page.getByLabel("Search").fill("outcome:ok");
    const box = await page.locator(".timeline").boundingBox();
    assert.ok(box);
    for (let x = 100; x < box.width && !(await page.locator(".bubble").isVisible()); x += 5) {
      await page.mouse.move(box.x + x, box.y + box.height - 8);
    }
    assert.match(await page.locator(".bubble").innerText(), /process \d+[^]*acks: \["n\d"\]/);
  }));

test("shows the log lines of nodes as text, filters them, and says which have no time", async () => {
  harness("run", "--sim", "--seed", "1", "--time-limit", "1s", "--store", "logged");
  const run = join(folder, "logged", "latest");
  const zero = JSON.parse(readFileSync(join(run, "results.json"), "utf8")).run.clock_zero_ns;
  writeFileSync(join(run, "nodes", "n1.log"), "elected <img src=x>\nheartbeat\nlast words\n");
  writeFileSync(join(run, "nodes", "log-times.txt"), `n1 20 ${zero + 25e7}\nn1 30 ${zero + 5e8}\n`);
  harness("check", run, "--report", "logged.html");
  await open(join(folder, "logged.html"), async (page) => {
    const lines = async () => (await page.locator(".logs li", { hasText: /n1/ }).allTextContents()).join("|");
    const picture = () => page.locator(".timeline canvas").evaluate((canvas) => /** @type {HTMLCanvasElement} */ (canvas).toDataURL());
    await page.getByLabel("Filter log lines").fill("n1.log");
    assert.equal(await lines(), "0.250 sn1elected <img src=x>|0.500 sn1heartbeat|no timen1last words");
    assert.equal(await page.locator("img").count(), 0);
    await accessible(page);
    const before = await picture();
    await page.getByLabel("Filter log lines").fill("n1.log -HEART -words");
    assert.equal(await lines(), "0.250 sn1elected <img src=x>");
    await page.waitForFunction((old) => /** @type {HTMLCanvasElement} */ (document.querySelector(".timeline canvas")).toDataURL() !== old, before);
  });
});

test("shows what a real database logged after its restart, at a time after that restart", async () => {
  const schedule = "# target=redis-everysec workload=register time-limit=2s seed=1\n@0.500s kill n1\n@1.000s restart n1\n";
  writeFileSync(join(folder, "restart.txt"), `${schedule}@1.900s p0 register.write register:1 via n1\n`);
  harness("run", "--target", "redis-everysec", "--schedule", "restart.txt", "--store", "real");
  await open(join(folder, "real", "latest", "report.html"), async (page) => {
    await page.getByLabel("Filter log lines").fill("Ready to accept");
    const lines = await page.locator(".logs li", { hasText: /Ready to accept/ }).allTextContents();
    // The first line is logged just before or just after time 0, and earlier lines have no number.
    const times = lines.map((line) => (line.startsWith("start") ? 0 : Number.parseFloat(line)));
    assert.ok(times.length >= 2 && times[0] < times[1] && times[1] >= 1, lines.join("\n"));
  });
});

for (const [name, options] of /** @type {const} */ ([
  ["light and wide", {}],
  ["dark", { colorScheme: "dark" }],
  ["narrow", { viewport: { width: 400, height: 800 } }],
])) {
  test(`keeps nobody out: ${name}`, () =>
    open(
      broken,
      async (page) => {
        await accessible(page);
        const wide = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
        assert.ok(wide <= 0, `the page is ${wide} px wider than its window`);
      },
      options,
    ));
}

test("every letter of an explanation is in the picture", async () => {
  const known = fileURLToPath(new URL("../../tests/checkers/histories/bad/", import.meta.url));
  for (const name of [
    "linear-new-then-old",
    "sessions-read-goes-back",
    "cart-returned-item",
    "causal-sessions-disagree",
    "../../corpus/transactions/la-g1c-three",
  ]) {
    const file = join(folder, `${basename(name)}.html`);
    harness("check", join(known, `${name}.jsonl`), "--report", file);
    await open(file, async (page) => {
      const witness = page.locator(".witness").first();
      const told = await witness.locator("dt").allInnerTexts();
      const drawn = await witness.locator(".contradiction text.letter").allTextContents();
      assert.ok(told.length > 1, name);
      assert.deepEqual(drawn.sort(), told.sort(), name);
    });
  }
});

test("texts from a history stay texts", async () => {
  const key = `<script>document.title="run"</script><img src=x onerror="document.title='run'">"'&\u0001\u2028`;
  const write = { process: 0, f: "write", key, value: key };
  const read = { process: 1, f: "read", key, value: "nobody wrote that" };
  const file = reportOf("texts.jsonl", [
    JSON.stringify({ index: 0, time: 1e6, type: "invoke", ...write }),
    JSON.stringify({ index: 1, time: 2e6, type: "ok", ...write }),
    JSON.stringify({ index: 2, time: 3e6, type: "invoke", ...read, value: null }),
    JSON.stringify({ index: 3, time: 4e6, type: "ok", ...read }),
  ]);
  await open(file, async (page) => {
    assert.equal(await page.locator(".witness h3 code").first().textContent(), key);
    assert.match(await page.title(), /^invalid/);
    await page.getByRole("button", { name: "All operations of this key" }).first().click();
    assert.equal(await page.locator("output").innerText(), "2 of 2 operations");
    assert.equal(await page.locator("img").count(), 0);
  });
});

test("names of nodes stay texts in charts, too", async () => {
  const node = "<img src=x>";
  const file = reportOf("nodes.jsonl", [
    JSON.stringify({ type: "test", version: 1, workload: "register", nodes: [node], capabilities: ["dump"] }),
    JSON.stringify({ index: 0, time: 1e6, type: "invoke", process: 0, f: "write", key: "a", value: "1" }),
    JSON.stringify({ index: 1, time: 2e6, type: "ok", process: 0, f: "write", key: "a", value: "1" }),
    JSON.stringify({ type: "poll", time: 3e6, differing: 1, keys: ["a"] }),
    JSON.stringify({ type: "poll", time: 4e6, differing: 0, keys: [] }),
    JSON.stringify({ type: "dump", time: 5e6, node, stage: "before-reads", records: [], hints: [], behind: [1, 0] }),
  ]);
  await open(file, async (page) => {
    await page.locator(".charts .legend", { hasText: node }).waitFor();
    assert.equal(await page.locator("img").count(), 0);
  });
});

test("draws Jepsen's histories, also without times", () =>
  open(
    reportOf("jepsen.edn", [
      "{:type :invoke, :f :write, :value 1, :process 0}",
      "{:type :info, :f :start, :process :nemesis}",
      "{:type :info, :f :start, :process :nemesis}",
      "{:type :ok, :f :write, :value 1, :process 0}",
      "{:type :info, :f :stop, :process :nemesis}",
      "{:type :info, :f :stop, :process :nemesis}",
      "{:type :invoke, :f :read, :value nil, :process 0}",
      "{:type :ok, :f :read, :value 2, :process 0}",
    ]),
    async (page) => {
      assert.match(await page.locator("h1").innerText(), /^✗ invalid jepsen.edn/);
      assert.ok((await page.locator(".witness .contradiction .operation").count()) > 0);
      assert.equal(await page.locator("output").innerText(), "2 operations");
    },
  ));

test("draws histories whose clocks went back", () =>
  open(
    reportOf("back.jsonl", [
      JSON.stringify({ time: 1e9, type: "invoke", process: 0, f: "write", value: 1 }),
      JSON.stringify({ time: 4e9, type: "ok", process: 0, f: "write", value: 1 }),
      JSON.stringify({ time: 5e9, type: "invoke", process: 0, f: "read", value: null }),
      JSON.stringify({ time: 2e9, type: "ok", process: 0, f: "read", value: 2 }),
    ]),
    async (page) => {
      await page.locator(".timeline").press("n");
      await page.locator(".timeline").press("n");
      assert.match(await page.locator(".chosen").innerText(), /read → 2 · 5\.0+ s to 5\.0+ s/);
    },
  ));

test("is refused where it cannot be written, and never replaces the history", () => {
  const history = join(folder, "kept.jsonl");
  const text = '{"type":"test","version":1,"workload":"register","nodes":["n1"]}';
  writeFileSync(history, text);
  const check = (/** @type {string} */ report) =>
    spawnSync(process.env.HARNESS ?? "harness", ["check", history, "--report", report], { encoding: "utf8" });
  const missing = check(join(folder, "missing", "report.html"));
  assert.equal(missing.status, 254);
  assert.match(missing.stderr, /cannot write .*missing.report.html: No such file or directory/);
  const same = check(history);
  assert.equal(same.status, 254);
  assert.match(same.stderr, /would overwrite the history/);
  assert.equal(readFileSync(history, "utf8"), text);
});

test("opens with nothing in it", () =>
  open(reportOf("empty.jsonl", ['{"type":"test","version":1,"workload":"register","nodes":["n1"]}']), async (page) => {
    assert.match(await page.locator("h1").innerText(), /unknown/);
  }));
