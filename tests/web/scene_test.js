// Steps through the scenes of `harness up --scene` on a projector's screen, and compares the page with the captions.
// With SCREENSHOTS=FOLDER, it saves a picture of each step there.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { accessible, close, open, screenshot } from "./browser.js";
import { start } from "./program.js";

/** @typedef {import("playwright-core").Page} Page */

const PROJECTOR = { viewport: { width: 1280, height: 720 } };
const MIN_FONT_PIXELS = 24;
const folder = mkdtempSync(join(tmpdir(), "scene-test-"));
after(async () => {
  await close();
  rmSync(folder, { recursive: true });
});

/**
 * For each step: what the nodes hold, with ‖ for a partition, and what the last request returned.
 * @type {Record<string, [string, string?][]>}
 */
const SCENES = {
  "lost-milk": [
    ["n1 | n2 | n3 nothing | n4 nothing"],
    ["n1 | n2 | n3 milk | n4 milk", "OK"],
    ["n1 | n2 | ‖ | n3 milk | n4 milk"],
    ["n1 hint for n4 soap | n2 hint for n3 soap | ‖ | n3 milk | n4 milk", "OK"],
    ["n1 | n2 | n3 milk soap 2 siblings | n4 milk soap 2 siblings"],
    ["n1 | n2 | n3 milk soap 2 siblings | n4 milk soap 2 siblings", "soap"],
    ["n1 | n2 | n3 soap, tea | n4 soap, tea", "OK"],
  ],
  siblings: [
    ["n1 plain | n2 plain | n3 plain", "OK"],
    ["n1 plain | n2 plain | n3 plain", "plain"],
    ["n1 plain | n2 plain | ‖ | n3 plain"],
    ["n1 lemon | n2 lemon | ‖ | n3 plain", "OK"],
    ["n1 lemon | n2 lemon | ‖ | n3 cherry", "OK"],
    ["n1 cherry lemon 2 siblings | n2 cherry lemon 2 siblings | n3 cherry lemon 2 siblings"],
    ["n1 cherry lemon 2 siblings | n2 cherry lemon 2 siblings | n3 cherry lemon 2 siblings", "cherry, lemon"],
    ["n1 fruit | n2 fruit | n3 fruit", "OK"],
  ],
  "stale-read": [
    ["n1 $10 | n2 | n3 | n4 $10 | n5 $10", "OK"],
    ["n1 $10 | n2 | n3 | n4 $10 | n5 $10", "$10"],
    ["n1 $10 | n2 | ‖ | n3 | n4 $10 | n5 $10"],
    ["n1 $20 hint for n5 $20 | n2 hint for n4 $20 | ‖ | n3 | n4 $10 | n5 $10", "OK"],
    ["n1 $20 hint for n5 $20 | n2 hint for n4 $20 | ‖ | n3 | n4 $10 | n5 $10"],
    ["n1 $20 hint for n5 $20 | n2 hint for n4 $20 | ‖ | n3 | n4 $10 | n5 $10", "$10"],
    ["n1 $20 | n2 | n3 | n4 $20 | n5 $20"],
    ["n1 $20 | n2 | n3 | n4 $20 | n5 $20", "$20"],
  ],
  "removed-item-returns": [
    ["n1 eggs, milk | n2 eggs, milk | n3 eggs, milk", "OK"],
    ["n1 eggs, milk | n2 eggs, milk | ‖ | n3 eggs, milk"],
    ["n1 eggs | n2 eggs | ‖ | n3 eggs, milk", "OK"],
    ["n1 eggs | n2 eggs | ‖ | n3 eggs, milk, tea", "OK"],
    ["n1 eggs, milk, tea eggs 2 siblings | n2 eggs, milk, tea eggs 2 siblings | n3 eggs, milk, tea eggs 2 siblings"],
    ["n1 eggs, milk, tea eggs 2 siblings | n2 eggs, milk, tea eggs 2 siblings | n3 eggs, milk, tea eggs 2 siblings", "eggs, milk, tea"],
  ],
};

/** @param {Page} page */
async function holdings(page) {
  const cards = await page.locator(".copies > *").allInnerTexts();
  return cards.map((card) => card.replace("replica", "").trim().split(/\s+/).join(" ") || "‖").join(" | ");
}

/** Waits until the step has ended, and the nodes hold this. @param {Page} page @param {string} progress @param {string} held */
async function reach(page, progress, held) {
  await page.getByText(progress, { exact: true }).waitFor();
  await page.getByText(/^(Press space|The end|An earlier step. Press space)$/).waitFor({ timeout: 60_000 });
  // A write is acknowledged before it has reached the last replica.
  for (const deadline = Date.now() + 10_000; (await holdings(page)) !== held && Date.now() < deadline; )
    await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.equal(await holdings(page), held, progress);
  assert.equal(await page.getByRole("alert", { includeHidden: true }).textContent(), "");
}

/** The elements that need scrolling, leave the window, or are too small for the back of a room. @param {Page} page */
function unreadable(page) {
  return page.evaluate((minPixels) => {
    const isBad = (/** @type {Element} */ element) => {
      const { right, bottom } = element.getBoundingClientRect();
      const { fontSize, overflowY } = getComputedStyle(element);
      const scrolls = overflowY === "auto" && element.scrollHeight > element.clientHeight;
      return scrolls || right > innerWidth || bottom > innerHeight || parseFloat(fontSize) < minPixels;
    };
    return [...document.querySelectorAll("main *")].filter(isBad).map((element) => element.outerHTML);
  }, MIN_FONT_PIXELS);
}

/** @param {string} scene @param {(page: Page) => Promise<void>} look */
async function play(scene, look) {
  const cluster = await start(["up", "--scene", scene, "--listen", "127.0.0.1:0"]);
  try {
    await open(cluster.url, look, PROJECTOR);
  } finally {
    assert.equal(await cluster.stop(), 0);
  }
}

test("every built-in scene is tested", () => {
  const files = readdirSync(join(process.env.SOURCES ?? ".", "harness/browser/scenes"));
  assert.deepEqual(files.sort(), Object.keys(SCENES).map((name) => `${name}.txt`).sort());
});

for (const [name, steps] of Object.entries(SCENES)) {
  test(`the scene ${name} shows what its captions say`, () =>
    play(name, async (page) => {
      for (const [i, [held, answer]] of steps.entries()) {
        if (i > 0) await page.keyboard.press(" ");
        await reach(page, `${i + 1} / ${steps.length}`, held);
        await screenshot(page, `${name}-${i + 1}`);
        assert.equal((await page.locator(".requests b").allTextContents()).at(-1), answer, `step ${i + 1}`);
        assert.deepEqual(await unreadable(page), []);
      }
      await accessible(page);
    }));
}

test("a teacher's scene may come from any editor, can look back, and survives a reload", async () => {
  const text = `title <i>Türen</i>
cluster nodes=3 write-quorum=3 strict
key Tür
> Ada's <b>door</b>
> is green.
put <u>grün</u> via n1
> One replica dies, so the write is refused.
kill n3
put rot via n1
`;
  writeFileSync(join(folder, "own.txt"), `\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");
  const green = "n1 <u>grün</u> | n2 <u>grün</u> | n3 <u>grün</u>";
  const refused = "n1 <u>grün</u> | n2 <u>grün</u> | n3 ✗ killed; last seen: <u>grün</u>";
  await play(join(folder, "own.txt"), async (page) => {
    await reach(page, "1 / 2", green);
    assert.equal(await page.locator(".caption").textContent(), "Ada's <b>door</b> is green.");
    await page.keyboard.press("PageDown");
    await reach(page, "2 / 2", refused);
    await page.getByText(/put rot via n1 → ✗ UNAVAIL/).waitFor();
    await page.keyboard.press("ArrowLeft");
    await reach(page, "1 / 2", green);
    await page.reload();
    await reach(page, "2 / 2", refused);
    assert.equal(await page.evaluate(async () => (await fetch("/scene.txt")).text()), text);
  });
});

/** A scene whose steps put these values, on one node. @param {string[]} values */
function sceneOfPuts(...values) {
  const file = join(folder, `${values[0]}.txt`);
  const steps = values.map((value) => `> It is ${value}.\nput ${value} via n1\nget via n1\n`);
  writeFileSync(file, `cluster nodes=1 replicas=1 read-quorum=1 write-quorum=1\nkey k\n${steps.join("")}`);
  return file;
}

test("a reloaded page can go back, and space goes forward after a click on the back button", () =>
  play(sceneOfPuts("red", "amber", "green"), async (page) => {
    await reach(page, "1 / 3", "n1 red");
    await page.keyboard.press(" ");
    await reach(page, "2 / 3", "n1 amber");
    await page.keyboard.press(" ");
    await reach(page, "3 / 3", "n1 green");
    await page.reload();
    await reach(page, "3 / 3", "n1 green");
    await page.getByRole("button", { name: "Back" }).click();
    await reach(page, "2 / 3", "n1 amber");
    await screenshot(page, "scene-back");
    await page.keyboard.press(" ");
    await reach(page, "3 / 3", "n1 green");
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("Enter"); // the back button still has the focus
    await reach(page, "1 / 3", "n1 red");
  }));

test("an open page follows a restart of the harness", async (t) => {
  let cluster = await start(["up", "--scene", sceneOfPuts("old"), "--listen", "127.0.0.1:0"]);
  t.after(() => cluster.stop());
  const look = async (/** @type {Page} */ page) => {
    await reach(page, "1 / 1", "n1 old");
    await cluster.stop();
    await page.getByText("The harness has ended").waitFor();
    await screenshot(page, "scene-ended");
    cluster = await start(["up", "--scene", sceneOfPuts("new", "newer"), "--listen", new URL(cluster.url).host]);
    await reach(page, "1 / 2", "n1 new");
    await page.keyboard.press(" ");
    await reach(page, "2 / 2", "n1 newer");
    await screenshot(page, "scene-restarted");
  };
  await open(cluster.url, look, PROJECTOR);
});

test("a mistake in a scene is refused with its line, before the lecture", async () => {
  const mistakes = [
    ["key k\n> a\nput 1 via n9", /line 3: there is no node n9/],
    ["key k\n> a\npartition n1 | n2", /line 3: n3 is on no side/],
    ["key k\n> a\npartition n1 n2 | n2", /line 3: n2 is on two sides/],
    ["key k\n> a\nskew-clock n1", /line 3: skew-clock: /],
    ["key k\n> a\nput via n1", /line 3: expected: put TEXT via NODE/],
    ["key k\n> a\ndance", /line 3: "dance" is unknown/],
    ["key k\nheal", /line 2: a caption/],
    [`key k\n> ${"ü".repeat(181)}`, /line 2: .* 181 characters, and at most 180/],
    ["cluster bin=/bin/true\nkey k\n> a", /line 1: a scene cannot set "bin"/],
    ["cluster nodes=many\nkey k\n> a", /nodes.*many/],
    ["> a", /does not name the key/],
  ];
  for (const [text, error] of /** @type {[string, RegExp][]} */ (mistakes)) {
    writeFileSync(join(folder, "bad.txt"), text);
    const refusal = new RegExp(`ended with 254: .*${error.source}`, "s");
    await assert.rejects(start(["up", "--scene", "bad.txt", "--listen", "127.0.0.1:0"], folder), refusal);
  }
  await assert.rejects(start(["up", "--scene", "milk"], folder), /ended with 254: .*lost-milk, removed-item-returns/s);
  await assert.rejects(start(["up", "--scene", "siblings", "--nodes", "4"]), /ended with 254: .*takes no flag/s);
});
