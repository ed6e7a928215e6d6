// Measures a report's speed: `node speed.js PAGE` prints how long it takes to open, and the frames per second while a
// user pans along half of the timeline.
import { close, open } from "./browser.js";

const seconds = 3;

const began = performance.now();
await open(
  process.argv[2],
  async (page) => {
    await page.locator(".timeline canvas").waitFor();
    // Waits for the first frame after the page has loaded.
    await page.evaluate(() => new Promise((seen) => requestAnimationFrame(() => setTimeout(seen))));
    const opened = (performance.now() - began) / 1e3;
    await page.locator(".timeline").focus();
    const frames = await page.evaluate(
      (limit) =>
        new Promise((done) => {
          const lanes = /** @type {HTMLElement} */ (document.activeElement);
          const press = (/** @type {string} */ key) => lanes.dispatchEvent(new KeyboardEvent("keydown", { key }));
          press("+");
          press("+");
          const start = performance.now();
          let count = 0;
          const next = () => {
            const now = performance.now() - start;
            if (now > limit * 1e3) return done(count);
            ++count;
            press(Math.floor(now / 500) % 2 === 0 ? "ArrowRight" : "ArrowLeft");
            requestAnimationFrame(next);
          };
          requestAnimationFrame(next);
        }),
      seconds,
    );
    console.log(`opens in ${opened.toFixed(1)} s, moves at ${Math.round(Number(frames) / seconds)} frames a second`);
  },
  {},
);
await close();
