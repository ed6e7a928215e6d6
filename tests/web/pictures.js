// Regenerates the pictures of the documents: node pictures.js HARNESS DIRECTORY
// Run it in the folder that `tests/setup/npm.sh web` prints.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { close, open } from "./browser.js";

const [harness, directory] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "pictures-"));
const run =
  "run --sim --seed 1 --bug forget-hints --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition,kill " +
  "--partition halves --kill all --time-limit 6s --nemesis-interval 2s";
for (const words of [run, "story --witness 1 --html story.html"]) {
  try {
    execFileSync(harness, words.split(" "), { cwd: folder, stdio: "pipe" });
  } catch (error) {
    // Exit code 1 means "invalid", which is the expected verdict.
    if (/** @type {any} */ (error).status !== 1) throw error;
  }
}
const viewport = { width: 1000, height: 700 };
await open(join(folder, "store", "latest", "report.html"), (page) => picture(page, "report"), { viewport });
await open(join(folder, "story.html"), (page) => picture(page, "story"), { viewport });
await close();
rmSync(folder, { recursive: true });

/**
 * @param {import("playwright-core").Page} page
 * @param {string} name
 */
async function picture(page, name) {
  await page.locator("svg").first().waitFor();
  const shown = name === "story" ? page.locator("main") : page;
  await shown.screenshot({ path: join(directory, `${name}.png`) });
}
