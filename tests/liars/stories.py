"""Properties of every story of a violation, tried on the planted bugs of the node and on the faulty stores of table.py:

- it begins with one sentence, and has at most 25 rows;
- it has the read that shows the violation, with the value that the read returned;
- it has a fault if the violation needs one, and never denies a fault that was injected.

    stories.py HARNESS planted PATTERN SEED...   the planted bugs whose name matches the regular expression
    stories.py HARNESS stores PATTERN SEED...    the faulty stores whose name ROW:LIE matches it
    stories.py HARNESS schedules                 the short schedules of tests/schedules/planted

All runs are simulated. Even seeds add partitions; on odd seeds each faulty store must be caught, as on real processes.
The folder of a run with a wrong story is kept.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

from case import HERE, INVALID, Case, run, sample_of
from table import MAELSTROM, NEED_A_KILL, TARGET_FILES

HARNESS = str(Path(sys.argv[1]).resolve())
MAX_ROWS = 25
Json = dict[str, Any]
# Makes a run in a folder, and returns the checkers that find no violation in it unless there are faults.
Runner = Callable[[Path], set[str]]
uncaught: list[Case] = []


def harness(folder: Path, *words: str) -> Json:
    done = subprocess.run([HARNESS, *words, "--json"], cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode <= 2, done.stderr
    result: Json = json.loads(done.stdout)
    return result


def violated(results: Json) -> set[str]:
    return {result["checker"] for result in results["results"] if result["verdict"] == "invalid"}


def run_planted(words: list[str], folder: Path) -> set[str]:
    """Finds out by experiment what needs a fault: it replays the operations alone."""
    with_faults = violated(harness(folder, *words))
    lines = (folder / "store/latest/schedule.txt").read_text().splitlines(keepends=True)
    calm = [line for line in lines if re.match(r"#|@\S+ p\d", line)]
    if not with_faults or calm == lines:
        return set()
    joined = {node for line in lines if line.split()[1:2] == ["join"] for node in line.split()[2:]}
    calm = [re.sub(r" via (\S+)", lambda via: "" if via[1] in joined else via[0], line) for line in calm]
    (folder / "calm.txt").write_text("".join(calm))
    return with_faults - violated(harness(folder, "run", "--sim", "--schedule", "calm.txt", "--store", "calm"))


def run_store(case: Case, folder: Path) -> set[str]:
    ran = run(HARNESS, case, folder)
    assert ran.exit_code <= 2, ran.output
    if ran.exit_code != INVALID and not case.nemesis:
        uncaught.append(case)
        print(f"{case} WRONG: exit code {ran.exit_code}, although real processes show this bug\n{ran.output}")
    needs_a_fault = case.habit in NEED_A_KILL and not case.row.startswith("maelstrom")
    return set(ran.results) if needs_a_fault and ran.exit_code == INVALID else set()


def names_of(value: Any) -> list[str]:
    """A row has to mention one of these to show `value`."""
    if value is None or value == []:
        return ["nothing"]
    if isinstance(value, list):
        return [name for element in value for name in names_of(element)]
    if isinstance(value, dict) and ("item" in value or "member" in value):
        return [value.get("item") or value["member"]]
    return [(value if isinstance(value, str) else json.dumps(value, separators=(",", ":")))[:100]]


def flaws_of(story: Json, witness: Json, events: dict[int, Json], needs_a_fault: bool) -> Iterator[str]:
    rows, sentence = story["moments"], story["sentence"]
    if len(rows) > MAX_ROWS:
        yield f"{len(rows)} rows"
    if not re.fullmatch(r"[A-Z].*\.", sentence) or re.search(r"\. [A-Z]", sentence):
        yield "it does not begin with one sentence"
    answers = [events[index] for index in witness["events"] if events[index]["type"] == "ok"]
    reads = {event["index"]: event.get("value") for event in answers if event["f"] == "read"}
    marked = [row for row in rows if row["kind"] == "found"]
    # A compare-and-set that succeeds has read the value that it replaces.
    swaps = {event["index"] for event in answers if event["f"] == "cas"}
    if any(row.get("event") in swaps for row in marked):
        reads = {}
    shown = [row["text"].partition(" finds ")[2] for row in marked if row.get("event") in reads]
    if not marked or (reads and not shown):
        yield "the violating read is missing"
    elif reads and not any(name in shown[0] for name in names_of(reads[marked[0]["event"]])):
        yield "the value of the violating read is missing"
    if needs_a_fault and not any(row["kind"] == "fault" for row in rows):
        yield "the violation needs a fault, and the story has none"
    if needs_a_fault and "No fault had been injected." in story["circumstances"]:
        yield "it denies the fault"


def check(name: str, runner: Runner) -> tuple[int, int]:
    """Returns the numbers of stories and of wrong ones."""
    folder = Path(tempfile.mkdtemp(prefix="story-"))
    need_a_fault = runner(folder)
    page = (folder / "store/latest/report.html").read_text()
    report = json.loads(page.partition('id="data">')[2].partition("</script>")[0])
    results = {result["checker"]: result for result in report["judgement"]["results"]}
    records = map(json.loads, (folder / "store/latest/history.jsonl").read_text().splitlines())
    events = {record["index"]: record for record in records if "index" in record}
    wrong = 0
    for each in report["stories"]:
        witness = results[each["checker"]]["witnesses"][each["witness"]]
        if flaws := list(flaws_of(each["story"], witness, events, each["checker"] in need_a_fault)):
            wrong += 1
            print(f"{name} WRONG: {each['checker']} {each['witness']}: {'; '.join(flaws)}; see {folder}\n  {each['story']['sentence']}")
    print(f"{name}: {len(report['stories'])} stories", flush=True)
    if not wrong:
        shutil.rmtree(folder)
    return len(report["stories"]), wrong


def planted_bugs(seed: str) -> Iterator[tuple[str, Runner]]:
    listed = subprocess.run([HARNESS, "list", "bugs"], capture_output=True, text=True, check=True).stdout
    for command, bug in re.findall(r"(run --bug (\S+) .*)", listed):
        if "power-loss" not in command:  # only real nodes have that fault; serve-unsynced is its simulated relative
            yield bug, partial(run_planted, [*shlex.split(command), "--sim", "--seed", seed])


def faulty_stores(seed: str) -> Iterator[tuple[str, Runner]]:
    rows = TARGET_FILES | {f"maelstrom,{workload}": row for workload, row in MAELSTROM.items()}
    for row, lies in rows.items():
        for lie in lies:
            yield f"{row}:{lie}", partial(run_store, Case(row, lie, "all", "partition" if int(seed) % 2 == 0 else "", int(seed)))


def runners() -> list[tuple[str, Runner]]:
    if sys.argv[2] == "schedules":
        schedules = sorted((HERE.parent / "schedules/planted").iterdir())
        return [(each.stem, partial(run_planted, ["run", "--sim", "--bug", each.stem, "--schedule", str(each)])) for each in schedules]
    source = {"planted": planted_bugs, "stores": faulty_stores}[sys.argv[2]]
    found = [(f"{name}:{seed}", runner) for seed in sys.argv[4:] for name, runner in source(seed) if re.search(sys.argv[3], name)]
    return sample_of(found, 8) if len(found) > 8 else found


counts = [check(*each) for each in runners()]
stories, wrong_stories = (sum(column) for column in zip(*counts))
print(f"{len(counts)} runs, {stories} stories, {wrong_stories} wrong")
sys.exit(stories == 0 or wrong_stories > 0 or bool(uncaught))
