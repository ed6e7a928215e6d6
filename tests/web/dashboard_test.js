// Tests the dashboard of a real cluster: its buttons take effect, and it shows what happens in the cluster.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { accessible, close, open, screenshot } from "./browser.js";
import { start } from "./program.js";

/** @typedef {import("playwright-core").Page} Page */

/** @type {Awaited<ReturnType<typeof start>>} */
let cluster;
before(async () => {
  cluster = await start(["up", "--listen", "127.0.0.1:0"]);
});
after(async () => {
  await close();
  assert.equal(await cluster.stop(), 0);
});

/** The row of a node. @param {Page} page @param {string} node */
function row(page, node) {
  return page
    .getByRole("region", { name: "Nodes" })
    .getByRole("row")
    .filter({ has: page.getByRole("rowheader", { name: node, exact: true }) });
}

/**
 * Waits until the failure detector of node `by` has this opinion about node `of`.
 * @param {Page} page @param {string} by @param {string} of @param {string} opinion
 */
async function opinion(page, by, of, opinion) {
  await page.getByTitle(`${by} sees ${of} as ${opinion}`, { exact: true }).waitFor();
}

/** @param {Page} page @param {string} name */
async function press(page, name) {
  await page.getByRole("button", { name, exact: true }).click();
}

/** Fills in the form. @param {Page} page @param {string} node @param {string} key @param {string} [value] */
async function enter(page, node, key, value = "") {
  await page.getByLabel(/^through/).selectOption(node);
  await page.getByLabel("key", { exact: true }).fill(key);
  await page.getByLabel("value", { exact: true }).fill(value);
}

/** Puts a value, and waits for the answer. @param {Page} page @param {string} node @param {string} key @param {string} value */
async function put(page, node, key, value) {
  await enter(page, node, key, value);
  await Promise.all([page.waitForResponse("**/try"), press(page, "Put")]);
  await page.getByText(`✓ put ${key}`).waitFor();
}

/** Waits until every node sees every other as up. @param {Page} page */
async function settled(page) {
  await page.getByText("✓ no fault in force").waitFor();
  await page.waitForFunction(() => document.querySelector(".opinions tbody") && !document.querySelector(".opinions tbody td:not(.good)"));
}

/** The nodes whose cards match `selector`, once three are marked as replicas. @param {Page} page @param {string} selector */
async function cards(page, selector) {
  await page.locator(".copy.replica").nth(2).waitFor();
  return page.locator(`${selector} .name b`).allTextContents();
}

/** Opens the dashboard of a cluster that the test may change for good. @param {number} nodes @param {(page: Page) => Promise<void>} look */
async function withOwnCluster(nodes, look) {
  const own = await start(["up", "--nodes", String(nodes), "--listen", "127.0.0.1:0"]);
  try {
    await open(own.url, (page) => settled(page).then(() => look(page)));
  } finally {
    assert.equal(await own.stop(), 0);
  }
}

/** Where each button of the nodes and of the form is. @param {Page} page */
function places(page) {
  return page
    .locator(".buttons button, .actions button, .try button")
    .evaluateAll((buttons) => buttons.map((button) => JSON.stringify(button.getBoundingClientRect())));
}

test("a node that is cut off is down in the others' opinion, until it is back", async () => {
  await open(cluster.url, async (page) => {
    await opinion(page, "n1", "n5", "up");
    await press(page, "Cut off n5");
    await page.getByText("✗ partition by hand").waitFor();
    await opinion(page, "n1", "n5", "down");
    await row(page, "n5").getByText("≠ cut off").waitFor();
    await row(page, "n5").getByText("side 2").waitFor();
    await row(page, "n1").getByText("side 1").waitFor();
    assert.deepEqual(await page.locator(".pie g:has(.rim.side1) tspan:first-child").allTextContents(), ["n5"]);
    assert.equal(await page.locator(".pie g:has(.rim.side0) .slice").count(), 4);
    await accessible(page);
    await press(page, "Reconnect n5");
    await opinion(page, "n1", "n5", "up");
    await page.getByText("✓ no fault in force").waitFor();
  });
});

test("a node is killed and comes back, by keyboard", async () => {
  await open(cluster.url, async (page) => {
    await page.getByRole("button", { name: "Kill n2" }).press("Enter");
    await row(page, "n2").getByText("✗ killed").waitFor();
    await opinion(page, "n3", "n2", "down");
    await page.keyboard.press("Enter"); // the Kill button has become Restart, and still has the focus
    await opinion(page, "n3", "n2", "up");
    await row(page, "n2").getByText("✓ up").waitFor();
    await press(page, "Pause n4");
    await row(page, "n4").getByText("✗ paused").waitFor();
    await press(page, "Undo all faults");
    await row(page, "n4").getByText("✓ up").waitFor();
  });
});

test("both sides of a cut take writes, and their values are siblings", async () => {
  await open(cluster.url, async (page) => {
    const buttons = page.getByRole("button", { name: /^Cut off n[12]$/ });
    await buttons.nth(1).waitFor();
    // Clicks the second button before the page learns the result of the first.
    await buttons.evaluateAll((both) => both.forEach((button) => /** @type {HTMLElement} */ (button).click()));
    await opinion(page, "n1", "n3", "down");
    await opinion(page, "n3", "n1", "down");
    await opinion(page, "n1", "n2", "up");
    await put(page, "n1", "note", "<b>left</b>");
    await put(page, "n3", "note", "right");
    await page.getByRole("group", { name: /^n[12] holds/ }).getByText("<b>left</b>").first().waitFor();
    await page.getByRole("group", { name: /^n[345] holds/ }).getByText("right").first().waitFor();
    await page.getByText(/^hint for n\d$/).first().waitFor();
    await screenshot(page, "dashboard-partition");
    const colours = (/** @type {string} */ selector) =>
      page.locator(selector).evaluateAll((all) => all.map((each) => getComputedStyle(each).backgroundColor));
    const [ofSides, ofValues] = [await colours(".nodes .side"), await colours(".version")];
    assert.equal(new Set([...ofSides, ...ofValues]).size, 4, "each side and each value has a colour of its own");
    const copies = await page.locator(".copies").boundingBox();
    assert.ok(copies && copies.y + copies.height <= 720, "the buttons, the form and the copies fit on a projector's screen");
    await press(page, "Undo all faults");
    await page.getByText("1 key has several values").waitFor();
    await page.getByRole("button", { name: "note", exact: true }).click();
    await page.getByText("2 siblings: they were written concurrently").waitFor();
    assert.deepEqual((await page.locator(".values code").allTextContents()).sort(), ["<b>left</b>", "right"]);
    await screenshot(page, "dashboard-siblings");
    await put(page, "n3", "note", "both");
    await page.getByText(/it replaces “(right” and “<b>left<.b>|<b>left<.b>” and “right)”/).waitFor();
    await page.getByText("No key has several values").waitFor();
  });
});

test("buttons keep their places, whatever happens to the nodes", async () => {
  await open(cluster.url, async (page) => {
    await settled(page);
    const before = await places(page);
    const steps = [["Cut off n2", "cut off"], ["Pause n2", "paused"], ["Kill n2", "killed"]];
    if (!(await whyNot(page, "slow-links"))) steps.unshift(["Slow down n2", "slow links"]);
    for (const [button, state] of steps) {
      await press(page, button);
      await row(page, "n2").locator("span", { hasText: state }).waitFor();
      assert.deepEqual(await places(page), before, `after ${button}`);
    }
    await screenshot(page, "dashboard-places");
    const [side, cell] = [await row(page, "n2").locator(".side").boundingBox(), await row(page, "n2").locator(".state").boundingBox()];
    assert.ok(side && cell && side.x + side.width < cell.x + cell.width, "a long state does not hide the node's side");
    await press(page, "Undo all faults");
    await settled(page);
  });
});

test("a killed node cannot be paused, and runs after its restart", async () => {
  await open(cluster.url, async (page) => {
    await press(page, "Kill n4");
    await row(page, "n4").getByText("✗ killed").waitFor();
    await Promise.all([page.waitForResponse("**/act"), press(page, "Pause n4")]);
    await press(page, "Restart n4");
    await row(page, "n4").getByText("✓ up").waitFor();
    await settled(page);
    await screenshot(page, "dashboard-restarted");
  });
});

test("a stand-in that holds nothing is not said to hold a hint", async () => {
  await open(cluster.url, async (page) => {
    await settled(page);
    await enter(page, "n1", "absent");
    await page.getByRole("heading", { name: "holds for absent" }).waitFor();
    const others = await cards(page, ".copy:not(.replica)");
    const replicas = await cards(page, ".copy.replica");
    for (const node of others) await press(page, `Cut off ${node}`);
    for (const by of others) for (const of of replicas) await opinion(page, by, of, "down");
    await opinion(page, others[0], others[1], "up");
    await enter(page, others[0], "absent");
    await press(page, "Get");
    await page.getByText(`${others[0]} (stand-in)`).waitFor();
    assert.doesNotMatch(await page.locator(".try").innerText(), /hint/);
    await screenshot(page, "dashboard-stand-in");
    await press(page, "Undo all faults");
    await settled(page);
  });
});

test("Enter in the value field puts, under any key, and Get reads every kind of data", async () => {
  await open(cluster.url, async (page) => {
    await settled(page);
    for (const key of ["constructor", "__proto__"]) {
      await enter(page, "n1", key, "built");
      await page.getByLabel("value", { exact: true }).press("Enter");
      await page.getByText(`✓ put ${key}`).waitFor();
      await page.getByRole("heading", { name: `holds for ${key}` }).waitFor();
      await page.locator(".copy.replica").getByText("built").nth(2).waitFor();
      await screenshot(page, `dashboard-put-${key}`);
      await page.getByLabel("key", { exact: true }).press("Enter");
      await page.getByText(`✓ got ${key}`).waitFor();
      assert.deepEqual(await page.locator(".values code").allTextContents(), ["built"]);
    }
    const port = await portOf(page, "n1");
    for (const [kind, writes, shown] of /** @type {[string, string[], string[]][]} */ ([
      ["set", ["SADD my-set a", "SADD my-set b"], ["a", "b"]],
      ["counter", ["INCRBY my-counter 7"], ["7"]],
      ["register", ["SET my-register free MODE lin"], ["free"]],
      ["cart", ["CART.ADD my-cart eggs 6", "CART.ADD my-cart milk 1"], ["6 × eggs", "milk"]],
    ])) {
      for (const write of writes) execFileSync("redis-cli", ["-p", port, ...write.split(" ")]);
      await enter(page, "n1", `my-${kind}`);
      await press(page, "Get");
      await page.getByText(`✓ got the ${kind} my-${kind}`).waitFor();
      assert.deepEqual(await page.locator(".values code").allTextContents(), shown);
      assert.doesNotMatch(await page.locator(".try [role=status]").innerText(), /sibling/);
    }
    await screenshot(page, "dashboard-cart");
  });
});

/** The reason why this machine lacks a fault of the buttons, or "". @param {Page} page @param {string} action */
async function whyNot(page, action) {
  return JSON.parse((await page.locator("#data").textContent()) ?? "").why_not[action];
}

/** The port at which a client reaches the node. @param {Page} page @param {string} node */
async function portOf(page, node) {
  return (await row(page, node).getByRole("rowheader").getAttribute("title"))?.split(" ").at(-1) ?? "";
}

test("a node's clock is set a minute ahead, and back", async () => {
  await open(cluster.url, async (page) => {
    const port = await portOf(page, "n2");
    /** @param {number} minutes */
    const awaitLead = async (minutes) => {
      const lead = () => Math.round((parseInt(String(execFileSync("redis-cli", ["-p", port, "TIME"]))) - Date.now() / 1000) / 60);
      for (const deadline = Date.now() + 10_000; lead() !== minutes; ) assert.ok(Date.now() < deadline, `${lead()} minutes`);
    };
    await press(page, "Skew clock n2");
    const refusal = await whyNot(page, "skew-clock");
    if (refusal) return page.getByText(refusal).waitFor();
    await row(page, "n2").getByText("wrong clock").waitFor();
    await awaitLead(1);
    await press(page, "Fix clock n2");
    await row(page, "n2").getByText("✓ up", { exact: true }).waitFor();
    await awaitLead(0);
  });
});

test("a write through a node with slow links takes a round trip longer", async () => {
  await open(cluster.url, async (page) => {
    const port = await portOf(page, "n3");
    await press(page, "Slow down n3");
    const refusal = await whyNot(page, "slow-links");
    if (refusal) return page.getByText(refusal).waitFor();
    await row(page, "n3").getByText("slow links").waitFor();
    const writeTime = () => {
      const began = Date.now();
      execFileSync("redis-cli", ["-p", port, "SET", "slow", "1"]);
      return Date.now() - began;
    };
    for (const deadline = Date.now() + 10_000; writeTime() < 400; ) assert.ok(Date.now() < deadline, "writes stay fast");
    await press(page, "Speed up n3");
    await page.getByText("✓ no fault in force").waitFor();
  });
});

test("a load is put on the cluster, and taken off again", async () => {
  await open(cluster.url, async (page) => {
    await opinion(page, "n1", "n5", "up");
    await press(page, "Start a load");
    await page.getByText(/[\d,]{3,} operations, [1-9]\d* a second/).waitFor();
    await press(page, "Stop the load");
    await page.getByText(/operations, 0 a second/).waitFor();
  });
});

test("a store without siblings gets no words of Dynamo, and --rate starts its load", async () => {
  const redis = await start(["up", "--target", "redis", "--rate", "100", "--listen", "127.0.0.1:0"]);
  try {
    await open(redis.url, async (page) => {
      await page.getByText(/operations, [1-9]\d* a second/).waitFor();
      assert.doesNotMatch(await page.locator("main").innerText(), /sibling|sloppy|hint|quorum|\b[NRW] ?=/i);
    });
  } finally {
    assert.equal(await redis.stop(), 0);
  }
});

test("a node joins during a partition and leaves, and its label changes only forwards", () =>
  withOwnCluster(3, async (page) => {
    const labels = await page.evaluateHandle(() => {
      const seen = ["none"];
      new MutationObserver(() => {
        const label = document.querySelector(".nodes tr:nth-child(4) .state span:not(.side)")?.textContent ?? "none";
        if (label !== seen.at(-1)) seen.push(label);
      }).observe(document.body, { subtree: true, childList: true });
      return seen;
    });
    await press(page, "Cut off n2");
    await press(page, "Add a node");
    await row(page, "n4").getByText("side 1").waitFor();
    assert.equal(await page.locator(".wall").count(), 1);
    await screenshot(page, "dashboard-joining");
    await press(page, "Reconnect n2");
    await row(page, "n4").getByText("✓ up").waitFor();
    await page.getByText("4 nodes of dynamo").waitFor();
    await press(page, "Remove n4");
    await row(page, "n4").waitFor({ state: "detached" });
    await page.getByText("3 nodes of dynamo").waitFor();
    // On a busy machine, a member may miss a poll, and a short change may fall between two reports.
    const seen = (await labels.jsonValue()).join(" → ");
    assert.match(seen, /^none → ✗ joining( → (✓ up|✗ no answer))+( → ✗ leaving)? → none$/);
  }));

test("a removed node takes its faults and its siblings with it, and N members remain", () =>
  withOwnCluster(4, async (page) => {
    await put(page, "n1", "greeting", "hello");
    await put(page, "n2", "greeting", "hi");
    const [victim] = await cards(page, ".copy.replica");
    const [other, last] = ["n1", "n2", "n3", "n4"].filter((node) => node !== victim);
    await page.getByRole("group", { name: `${victim} holds` }).getByText("2 siblings").waitFor();
    await page.getByText("1 key has several values").waitFor();
    const before = await places(page);
    await press(page, `Cut off ${victim}`);
    await press(page, `Kill ${victim}`);
    await row(page, victim).getByText("✗ killed").waitFor();
    await press(page, `Remove ${victim}`);
    await page.getByText("3 nodes of dynamo").waitFor();
    await settled(page);
    assert.equal(await page.locator(".wall").count(), 0);
    await enter(page, other, "greeting");
    await press(page, "Get");
    await page.getByText("2 siblings: they were").waitFor();
    await put(page, other, "greeting", "hey");
    await page.getByText("No key has several values").waitFor();

    await press(page, `Remove ${last}`);
    const refusal = page.getByText(`✗ ${last} cannot be removed, because N=3 members must remain`);
    await refusal.waitFor();
    const [bubble, button] = [await refusal.boundingBox(), await page.getByRole("button", { name: `Remove ${last}` }).boundingBox()];
    assert.ok(bubble && button && Math.abs(bubble.x - button.x - button.width) < 20, "the refusal is right of the button");
    assert.ok(bubble.y < button.y + button.height && button.y < bubble.y + bubble.height, "and at its height");
    assert.deepEqual(await places(page), before);
    await accessible(page);
    await screenshot(page, "dashboard-refusal");
  }));

test("another site can neither see nor change it", async () => {
  const answer = await fetch(`${cluster.url}act`, { method: "POST", body: new URLSearchParams({ action: "kill", nodes: "n1" }) });
  assert.equal(answer.status, 403);
  assert.match(await answer.text(), /token is missing/);
});

test("a run is shown while it happens, and keeps its buttons to itself", async () => {
  const store = mkdtempSync(join(tmpdir(), "web-test-"));
  // The schedule has one long fault, so that the fault is still active however late the page opens.
  const schedule = join(store, "schedule.txt");
  writeFileSync(schedule, "# workload=counter time-limit=10s\n@0.000s kill n2\n@0.100s p0 counter.read counter:1 via n1\n");
  const run = await start(["run", "--schedule", schedule, "--store", store, "--dashboard", "127.0.0.1:0"]);
  try {
    await open(run.url, async (page) => {
      await page.getByText(/main, \d+ s left, [\d,]+ operation/).waitFor();
      await page.getByText(/✗ n\d.* down/).waitFor();
      assert.equal(await page.getByRole("button").count(), 0);
      await page.getByText(/over: (valid|invalid|unknown)/).waitFor({ timeout: 40_000 });
    });
  } finally {
    await run.stop();
    rmSync(store, { recursive: true });
  }
});

for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
  test(`it is usable in ${colorScheme} colours, wide and narrow`, async () => {
    for (const width of [1280, 400]) {
      await open(
        cluster.url,
        async (page) => {
          await page.getByRole("img", { name: "The ring. n1" }).waitFor();
          await accessible(page);
          const needed = await page.evaluate(() => document.documentElement.scrollWidth);
          assert.ok(needed <= width, `${needed} pixels in a window of ${width}`);
        },
        { colorScheme, viewport: { width, height: 900 } },
      );
    }
  });
}

test("shows a student's nodes, cuts their links, and sends them requests", async (t) => {
  const node = join(process.env.SOURCES ?? "", "lab/17-back-from-the-disk/solutions/python/node.py");
  await assert.rejects(start(["up", "--bin", node]), /ended with 254/);
  const raft = await start(["up", "--bin", node, ..."-w lin-kv --storage disk --nodes 2 --listen 127.0.0.1:0".split(" ")]);
  t.after(async () => assert.equal(await raft.stop(), 0));
  await open(raft.url, async (page) => {
    const leader = (await page.getByText("★").innerText()).slice(0, 2);
    const follower = leader === "n1" ? "n2" : "n1";
    await press(page, `Pause ${follower}`);
    await row(page, follower).getByText("✗ paused").waitFor();
    await press(page, `Send to ${leader}`);
    await page.locator(".entry:not(.committed)").waitFor();
    await page.getByText("no answer yet").waitFor();
    await press(page, `Kill ${follower}`);
    await press(page, `Restart ${follower}`);
    await page.locator(".answers").getByText("write_ok").waitFor();

    await press(page, "n1–n2");
    await page.locator(".message.overdue", { hasText: `${follower} → ${leader} request_vote` }).first().waitFor();
    await accessible(page);
    await press(page, "n1–n2");
    await page.getByText("✓ no fault in force").waitFor();

    // With both nodes stopped, nobody can refill the one that loses its disk.
    await press(page, "Pause n1");
    await press(page, "Kill n2");
    await row(page, "n2").getByText("✗ killed").waitFor();
    await page.locator("tr:has(.entry) th", { hasText: "n1" }).waitFor();
    await press(page, "Lose disk n1");
    await press(page, "Restart n1");
    await page.locator("tr:has(.entry) th", { hasText: "n1" }).waitFor({ state: "detached" });
    await press(page, "Restart n2");
    await page.getByText("✓ no fault in force").waitFor();

    await page.getByLabel("Request").fill('{"type": "nonsense"}');
    await press(page, "Send to n1");
    await page.locator(".errors").getByText("nonsense").waitFor();
    const { token } = JSON.parse((await page.locator("#data").textContent()) ?? "");
    const refused = await page.request.post(`${raft.url}request`, { headers: { "X-Token": token }, form: { node: "n2", body: "{" } });
    assert.match(await refused.text(), /a request is a JSON object/);
  });
});
