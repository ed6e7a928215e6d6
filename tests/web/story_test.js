// Tests the diagram that `harness story` draws of a key's history. The harness generates the runs during the test.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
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
    "run --sim --seed 3 --bug forget-hints --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition,kill " +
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

const RAFT = join(process.env.SOURCES ?? "", "lab/17-back-from-the-disk/solutions/python/node.py");

/** @param {import("playwright-core").Page} page @param {string} fate */
const messages = (page, fate) => page.locator(`.message.${fate}:not(.past) .content`).allInnerTexts();

test("steps through messages, states and logs, up to the step that violates an invariant", async () => {
  const invariant = `import json, sys
for line in sys.stdin:
    state = json.loads(line).get("state") or {}
    print(json.dumps({"violated": "no commits", "why": "It commits."} if state.get("commit") else {}), flush=True)`;
  writeFileSync(join(folder, "invariant.py"), `#!/usr/bin/env python3\n${invariant}`, { mode: 0o755 });
  writeFileSync(
    join(folder, "raft.txt"),
    "# workload=lin-kv nodes=3 storage=disk time-limit=21s seed=1\n@0s drift-clock -990000 n2 n3\n" +
      "@0s partition some n1>n3\n@10s kill n2\n@11s restart n2\n@20s p0 register.write register:1 via n1\n",
  );
  harness(`run --sim --bin ${RAFT} --schedule raft.txt --invariants ./invariant.py --store raft`);
  harness("story raft/latest --html raft.html");
  for (const file of ["raft.html", "raft/latest/report.html"]) {
    await open(join(folder, file), async (page) => {
      const caption = () => page.locator(".stepper .caption").innerText();
      assert.match(await caption(), /^Step (\d+) of \1, .*n1 violates no commits/);
      assert.match((await messages(page, "delivered")).join(), /n2 → n1 appended .*"index":1/);
      assert.deepEqual(await page.locator("tr:has(.entry) th").allInnerTexts(), ["n1", "n2"]);
      assert.deepEqual(await page.locator("tr:has(.committed) th").allInnerTexts(), ["n1"]);
      assert.equal(await page.getByText("term 1 → 0").count(), 0, "n2 has read its term from the disk");

      await page.getByText(/n1: term 0 → 1, role follower → candidate.*on a timer of \d+ ms/).click();
      await page.getByRole("button", { name: "Next", exact: true }).click();
      assert.deepEqual(await messages(page, "flying"), ['n1 → n2 request_vote {"term":1,"last_entry":[0,0]}']);
      assert.deepEqual(await messages(page, "lost"), ['n1 → n3 request_vote {"term":1,"last_entry":[0,0]}']);
      await page.getByRole("button", { name: "Next change" }).click({ clickCount: 2 });
      assert.match(await caption(), /n1 receives vote from n2/);
      assert.deepEqual(await page.locator(".states :is(del, mark)").allInnerTexts(), ["candidate", "leader"]);

      assert.match(await caption(), /of [1-4]\d,/);
      await page.getByLabel("Show heartbeats").check();
      assert.match(await caption(), /of 1\d\d,.*n1 receives vote from n2/);
      await accessible(page);
    });
  }
});

test("finds the cause of each change among simultaneous messages, and bounds the page", async () => {
  const node = `import json, sys
def send(dest, **body): print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    kind = message["body"]["type"]
    print("state", json.dumps({"last": kind}), file=sys.stderr, flush=True)
    if kind == "write" and message["dest"] == "n1":
        for i in range(1200): send("n2", type=f"<i>{i}", padding="x" * 600)
    if "msg_id" in message["body"]: send(message["src"], type=kind + "_ok", value=9, in_reply_to=message["body"]["msg_id"])`;
  writeFileSync(join(folder, "burst.py"), `#!/usr/bin/env python3\n${node}`, { mode: 0o755 });
  writeFileSync(
    join(folder, "burst.txt"),
    "# workload=lin-kv nodes=2 time-limit=3s seed=1\n@0s pause n2\n@0.1s p0 register.write register:1 via n1\n@1s resume n2\n",
  );
  harness("run --sim --bin ./burst.py --schedule burst.txt --store burst");
  harness("story burst/latest --key register:1 --html burst.html");
  assert.ok(statSync(join(folder, "burst.html")).size < 750_000);
  await open(join(folder, "burst.html"), async (page) => {
    const rows = await page.locator(".moment.state", { hasText: "from n1" }).allInnerTexts();
    assert.ok(rows.length > 100);
    for (const row of rows) assert.match(row, /→ (<i>\d+) \(on \1 from n1\)/);
    await page.locator(".moment.state", { hasText: "from n1" }).last().click();
    assert.match(await page.locator(".caption").innerText(), /n2 receives <i>\d+ from n1/);
  });
});

test("ties a reply to its request, and shows who held the item of a failed scenario", async () => {
  harness("lab start 19");
  const checks = join(process.env.SOURCES ?? "", "lab/checks");
  writeFileSync(join(folder, "missed.sh"), `#!/bin/sh\nexec python3 -B ${checks}/dynamo_scenarios.py missed_home`, { mode: 0o755 });
  const flags = "-w cart --storage disk --concurrency 16 --time-limit 5m --convergence-limit 2s --seed 1";
  harness(`run --sim --bin 19-always-writable/node.py ${flags} --scenario ./missed.sh --store missed`);
  harness("story missed/latest --checker assertions --html missed.html");
  await open(join(folder, "missed.html"), async (page) => {
    const [, item] = /^The story of (\w+-\d+) in cart:/.exec(await page.locator("h1").innerText()) ?? [];
    assert.equal(await page.locator("svg .life.has").count(), 1, "one home has missed its removal");
    await page.locator(".moment", { hasText: "receives put_ok" }).first().click();
    const request = page.locator(".message:not(.past)", { hasText: "put_ok" }).first().locator(".request");
    assert.match(await request.innerText(), new RegExp(`answers put sent at .*${item}`));
    await accessible(page);
    await request.getByRole("button").click();
    assert.match(await page.locator(".caption").innerText(), /receives add from a client.* sends put to/);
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
  harness("lab start 3 --variant nearly --to nearly");
  const program = join(folder, "nearly/03-count-once/node.py");
  writeFileSync(
    join(folder, "counter.txt"),
    `# workload=retried-counter nemesis=partition target=maelstrom bin=${program} nodes=2 time-limit=1s seed=1\n` +
      "@0.100s partition halves n1|n2 n1>n2 n2>n1\n@0.200s p0 counter.add counter 3 via n1\n",
  );
  harness(`run --sim --bin ${program} --schedule counter.txt --store counted`);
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
  harness("lab start 3");
  const program = join(folder, "03-count-once/node.py");
  writeFileSync(
    join(folder, "twice.txt"),
    `# workload=retried-counter target=maelstrom bin=${program} nodes=2 time-limit=1s seed=1\n` +
      "@0.100s p0 counter.add counter 3 via n1\n",
  );
  harness(`run --sim --bin ${program} --schedule twice.txt --store twice`);
  await open(join(folder, "twice", "latest", "report.html"), async (page) => {
    const story = page.locator(".verdict > .witness .story");
    await story.getByText('n2 receives sold {"delta":3} from n1 again').click();
    assert.match(await story.locator(".caption").innerText(), /n2 receives sold from n1/);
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
