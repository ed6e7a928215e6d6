// Measures the dashboard's latency on a real cluster: from a button press to the frame that shows the node's new state.
// Also measures how soon `harness serve` lists the runs of a large store.
import { rmSync } from "node:fs";
import { close, open } from "./browser.js";
import { storeOf } from "./many_runs.js";
import { start } from "./program.js";

const rounds = 11;
const goal = 500; // the longest acceptable latency, in milliseconds

/** Each button to press, and the state that the node's row shows afterwards. */
const steps = [
  ["Cut off n2", "≠ cut off"],
  ["Reconnect n2", "✓ up"],
  ["Pause n2", "✗ paused"],
  ["Undo all faults", "✓ up"],
  ["Kill n2", "✗ killed"],
  ["Restart n2", "✓ up"],
];

/**
 * Presses the button and times how long n2's row takes to show `state`. Runs inside the page.
 * @param {HTMLElement} button
 * @param {string} state
 * @returns {Promise<number>} milliseconds
 */
async function pressAndSee(button, state) {
  const seen = () =>
    [...document.querySelectorAll("tr")].some((row) => row.cells[0].innerText.trim() === "n2" && row.innerText.includes(state));
  if (seen()) throw new Error(`n2 is "${state}" before the button is pressed`);
  const began = performance.now();
  button.click();
  while (!seen()) {
    if (performance.now() - began > 10_000) throw new Error(`n2 is not "${state}" after 10 s`);
    await new Promise(requestAnimationFrame);
  }
  return performance.now() - began;
}

const times = steps.map(() => /** @type {number[]} */ ([]));
const cluster = await start(["up", "--listen", "127.0.0.1:0"]);
try {
  await open(cluster.url, async (page) => {
    for (let round = 0; round < rounds; ++round) {
      for (const [i, [name, state]] of steps.entries()) {
        // Waits longer in each round, so that the presses fall at different points of the dashboard's update cycle.
        await page.waitForTimeout((round * goal) / rounds);
        times[i].push(await page.getByRole("button", { name, exact: true }).evaluate(pressAndSee, state));
      }
    }
  });
} finally {
  await close();
  await cluster.stop();
}

const cell = (/** @type {number} */ ms) => `${Math.round(ms)} ms`.padStart(10);
console.log(`  ${"button".padEnd(18)}${"shows".padEnd(12)}${"median".padStart(10)}${"at most".padStart(10)}  goal`);
for (const [i, [name, state]] of steps.entries()) {
  const sorted = times[i].toSorted((a, b) => a - b);
  const most = sorted[rounds - 1];
  const verdict = `≤ ${goal} ms ${most <= goal ? "reached" : "missed"}`;
  console.log(`  ${name.padEnd(18)}${state.padEnd(12)}${cell(sorted[rounds >> 1])}${cell(most)}  ${verdict}`);
}

/** The milliseconds until a server that has just started delivers its list of runs. @param {string} store */
async function timeToList(store) {
  const server = await start(["serve", "--store", store, "--listen", "127.0.0.1:0"]);
  try {
    const began = performance.now();
    await (await fetch(server.url)).text();
    return performance.now() - began;
  } finally {
    await server.stop();
  }
}

const store = storeOf(3000);
try {
  const listed = [];
  for (let round = 0; round < rounds; ++round) listed.push(await timeToList(store));
  listed.sort((a, b) => a - b);
  const verdict = `≤ 1000 ms ${listed[rounds - 1] <= 1000 ? "reached" : "missed"}`;
  console.log(`  ${"the list of 3,000 runs".padEnd(30)}${cell(listed[rounds >> 1])}${cell(listed[rounds - 1])}  ${verdict}`);
} finally {
  rmSync(store, { recursive: true });
}
