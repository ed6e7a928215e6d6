// Opens pages in Chromium, and fails the test if a user would see something broken.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").BrowserContextOptions} Options */

const browser = await chromium.launch({
  executablePath: "/usr/bin/chromium-headless-shell",
  args: ["--no-sandbox"], // needed when the test runs as root
});

/**
 * Opens a file or a local URL, and calls `look` with the page. Any error that the page reports fails the test.
 * @param {string} where
 * @param {(page: Page) => Promise<void>} look
 * @param {Options} [options] e.g. { colorScheme: "dark", viewport: { width: 400, height: 800 } }
 */
export async function open(where, look, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  const page = await context.newPage();
  /** @type {string[]} */
  const heard = [];
  page.on("console", (message) => {
    // The browser logs a refused button and a lost connection too, which the dashboard handles.
    if (/^http:.*\/(act|events)$/.test(message.location().url)) return;
    if (message.type() === "error" || message.type() === "warning") heard.push(message.text());
  });
  page.on("pageerror", (error) => heard.push(String(error.stack ?? error)));
  try {
    await page.goto(where.includes("://") ? where : pathToFileURL(where).href);
    await look(page);
    assert.deepEqual(heard, [], "the page complains");
  } catch (error) {
    if (heard.length > 0) console.error(`The page says: ${heard.join("\n")}`);
    throw error;
  } finally {
    await context.close();
  }
}

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * Checks with axe that the page works without sight or without a mouse. Serious and critical findings fail the test.
 * @param {Page} page
 */
export async function accessible(page) {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => /** @type {any} */ (window).axe.run());
  const serious = violations
    .filter((/** @type {any} */ finding) => ["serious", "critical"].includes(finding.impact))
    .map((/** @type {any} */ finding) => `${finding.id}: ${finding.help}: ${finding.nodes[0].html}`);
  assert.deepEqual(serious, []);
}

/** With SCREENSHOTS=FOLDER, saves a picture of the page there. @param {Page} page @param {string} name */
export async function screenshot(page, name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`) });
}

/** To be called when all tests of a file are done. */
export async function close() {
  await browser.close();
}
