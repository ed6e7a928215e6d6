"""What the story of a finding contains, and that the report tells the same one. Most runs here are written by hand."""

import json

import pytest

from support.programs import INVALID, TREE

SECOND = 10**9
TEST = {"type": "test", "version": 1, "workload": "register", "nodes": ["n1", "n2", "n3"], "replicas": 3, "mode": "lin",
        "capabilities": ["black-box", "restart", "cas"], "guarantees": {"order": "linearizable", "survives_kill": True}}


class Run:
    """The folder of a run of a store with a target file."""

    def __init__(self, harness):
        self.harness, self.folder = harness, harness.folder / "run"
        self.records, self.exits, self.log_times = [], [], []
        (self.folder / "nodes").mkdir(parents=True)

    def add(self, time, **fields):
        self.records.append({"index": len(self.records), "time": round(time * SECOND), **fields})

    def operation(self, time, f, value, node, key="register:1", redirected_by=None, **fields):
        common = {"process": len(self.records), "f": f, "key": key, **fields}
        self.add(time, type="invoke", value=None if f == "read" else value, node=redirected_by or node, **common)
        if redirected_by:
            common["attempts"] = [{"node": redirected_by, "outcome": "fail", "redirect": True}, {"node": node, "outcome": "ok"}]
        self.add(time + 0.01, type="ok", value=[value] if f == "read" else value, node=node, **common)

    def pause(self, time, node):
        """Returns the event at which the pause begins."""
        for at, f, effect in (time, "pause", "paused"), (time + 0.1, "resume", "resumed"):
            for done in {}, {"done": True}:
                self.add(at, type="info", process="nemesis", f=f, effect=effect, value={"nodes": [node]}, **done)
        return len(self.records) - 4

    def log(self, time, node, text):
        with open(self.folder / f"nodes/{node}.log", "a") as file:
            print(text, file=file)
            self.log_times.append(f"{node} {file.tell()} {round(time * SECOND)}\n")

    def crash(self, time, node):
        self.exits.append({"type": "node-exit", "time": round(time * SECOND), "node": node, "code": 3, "signal": 0,
                           "expected": False})

    def story(self, **facts):
        """Checks the run, and stores it with these facts. Returns its story, which the report must begin with too."""
        records = [TEST, *self.records, *self.exits]
        (self.folder / "history.jsonl").write_text("".join(json.dumps(each) + "\n" for each in records))
        (self.folder / "nodes/log-times.txt").write_text("".join(self.log_times))
        check = "check run --checker linearizable,crashes"
        results = self.harness(check, "--json", expect=INVALID).json
        (self.folder / "results.json").write_text(json.dumps(results | {"run": facts}))
        self.harness(check, "--report", "report.html", expect=INVALID)
        self.report = data_of(self.harness.folder / "report.html")
        story = self.harness("story run --json").json
        assert leading_story(self.report) == story
        return story


@pytest.fixture
def run(harness):
    return Run(harness)


def data_of(page):
    return json.loads(page.read_text().partition('id="data">')[2].partition("</script>")[0])


def leading_story(report):
    story, = (each["story"] for each in report["stories"] if (each["checker"], each["witness"]) == (report["findings"][0][0], 0))
    return {name: value for name, value in story.items() if name != "stepper"}


def texts(story, kind):
    return [row["text"] for row in story["moments"] if row["kind"] == kind]


def end_with_a_stale_read(run, time):
    run.operation(time, "write", "old", "n1")
    run.operation(time + 1, "write", "new", "n1")
    run.operation(time + 2, "read", "old", "n1")


def test_a_finding_shows_each_line_of_its_schedule_once(run):
    needed = run.pause(1, "n2")
    run.pause(2, "n3")
    for number in range(20):
        run.operation(3 + number / 10, "write", "x", "n1", key=f"other:{number}")
    end_with_a_stale_read(run, 6)
    assert len(texts(run.story(), "asked")) == 2, "any other run shows only what bears on the violation"
    story = run.story(checker="linearizable", needed_faults=[needed])
    assert len(texts(story, "asked")) == 22 and story["needed_faults"] == [needed]
    assert texts(story, "fault") == ["n2 is paused", "n2 is resumed", "n3 is paused", "n3 is resumed"]


def test_a_change_of_leader_comes_with_what_both_leaders_logged(run):
    run.log(0.1, "n2", "asking for votes in term 1")
    run.operation(1, "write", "old", "n1", redirected_by="n3")
    run.log(1.5, "n2", "heartbeat 1")
    run.pause(2, "n1")
    run.log(2.2, "n1", "stepping down")
    for word in "alpha", "beta", "gamma", "delta":
        run.log(2.3, "n2", f"{word} has timed out")
    run.log(2.4, "n2", "asking for votes in term 2")
    run.log(2.5, "n2", "heartbeat 2")
    run.operation(3, "write", "new", "n2")
    run.operation(4, "read", "old", "n1")
    states = texts(run.story(checker="linearizable"), "state")
    assert {"n1 logs: stepping down", "n2 logs: asking for votes in term 2"} < set(states)
    assert states[-1].startswith("n2 now acts as the leader; n1 ") and not any("heartbeat" in each for each in states)


@pytest.mark.parametrize("first, redirected_by", [("n2", "n3"), ("n1", None)], ids=["shards", "any-node-writes"])
def test_another_writer_is_not_always_a_new_leader(run, first, redirected_by):
    run.operation(0.5, "write", "x", first, key="other")
    run.operation(1, "write", "old", "n1", redirected_by=redirected_by)
    run.pause(2, "n1")
    run.operation(3, "write", "new", "n2")
    run.operation(4, "read", "old", "n1")
    assert not texts(run.story(checker="linearizable"), "state")


def test_it_marks_the_read_that_the_proof_blames_and_not_a_later_one_that_it_cites(run):
    run.operation(1, "write", "old", "n1")
    run.operation(2, "write", "new", "n1")
    run.operation(3, "read", "old", "n3")
    run.operation(4, "read", "new", "n1")
    story = run.story()
    witness = next(each for each in run.report["judgement"]["results"] if each["checker"] == "linearizable")["witnesses"][0]
    assert witness["events"][-1] == 7 and witness["proof"]["gist"][0]["event"] == 4
    assert [row["event"] for row in story["moments"] if row["kind"] == "found"] == [5] and "through n3" in story["sentence"]


def test_it_quotes_only_lines_that_the_page_has(run):
    run.operation(1, "write", "old", "n1")
    run.pause(2, "n1")
    filler = "\n".join(["all is well " * 10] * 10_000)  # more than the half of a log that a page keeps
    for text in "the first line", filler, "the middle line", filler, "the last line":
        run.log(2.5, "n1", text)
    run.operation(3, "write", "new", "n1")
    run.operation(4, "read", "old", "n1")
    quoted = {each.removeprefix("n1 logs: ") for each in texts(run.story(), "state")}
    assert {"the first line", "the last line"} <= quoted <= {text for _, text in run.report["logs"][0]["lines"]}


def test_a_crash_leads_unless_the_finding_is_another_violation(run):
    run.pause(1, "n2")
    run.crash(2, "n2")
    run.pause(3, "n3")
    end_with_a_stale_read(run, 4)
    story = run.story()
    assert texts(story, "fault") == ["n2 is paused", "n2 is resumed"] and texts(story, "found") == ["n2 crashes"]
    assert run.story(checker="linearizable")["anomaly"] == "stale read"


def test_a_shrunk_run_is_stored_as_a_finding(harness, folder):
    harness("run --sim --bug forget-hints --schedule", TREE / "tests/schedules/planted/forget-hints.txt", expect=INVALID)
    harness("shrink --out small --time 10m", expect=INVALID)
    story = harness("story small --json").json
    report, results = data_of(folder / "small/report.html"), json.loads((folder / "small/results.json").read_text())
    assert results["run"]["checker"] == report["findings"][0][0] and leading_story(report) == story
    assert (folder / "small/story.txt").read_text().split() == harness("story small").text.split()


def test_a_report_with_allowed_losses_has_the_story_of_the_first(harness, folder):
    (folder / "given.txt").write_text("# workload=cart nodes=3 merge=last-write-wins time-limit=1s concurrency=2 seed=1\n"
                                      "@0.500s p0 cart.add door milk 1 via n1\n@0.500s p1 cart.add door soap 1 via n2\n")
    harness("run --sim --schedule given.txt")
    story = harness("story --json").json
    assert data_of(harness.latest / "report.html")["story_of_loss"] == story | {"stepper": None} and texts(story, "found")


def test_the_example_of_an_allowed_loss_is_that_of_the_story(harness):
    """From the history alone, the checker would blame an earlier write than the change logs do."""
    ended = harness("run --sim --json --workload cart --merge last-write-wins --concurrency 2 --nodes 4 --replicas 2 --keys 20 "
                    "--rate 50 --time-limit 8s --nemesis partition --seed 3")
    story = harness("story --json").json
    assert story["has_reason"] and story["sentence"][1:-1] in ended.json["allowed"][0]
    assert data_of(harness.latest / "report.html")["judgement"]["allowed"] == ended.json["allowed"]
