"""How fast a model in Python is, beside the built-in model and Porcupine: bin/bench models [--porcupine PROGRAM]"""

import argparse
import json
import random
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

Events = list[dict[str, Any]]
ROOT = Path(__file__).resolve().parents[2]
HARNESS = ROOT / "build/release/bin/harness"
parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--porcupine", metavar="PROGRAM", help="as for bin/bench checkers (docs/performance.md)")
porcupine = parser.parse_args().porcupine


def from_one(value: Any) -> Any:
    """PROGRAM's keys start at 0, so no other value may be 0."""
    return list(map(from_one, value)) if isinstance(value, list) else value + 1 if isinstance(value, int) else 0


def etcd_log(number: int, file: Path) -> Events:
    events = map(json.loads, subprocess.check_output([HARNESS, "convert", file, "--to", "jsonl"]).splitlines())
    return [{"type": each["type"], "process": 1000 * number + each["process"], "f": each["f"], "key": file.stem,
             "value": None if (each["type"], each["f"]) == ("invoke", "read") else from_one(each["value"])}
            for each in events if each["type"] in ("invoke", "ok", "fail") and each["process"] != "nemesis"]


def key_value(keys: int) -> Events:
    """100,000 operations of 10 clients with 5 values. Each takes effect as it returns."""
    draw, held = random.Random(1), dict[str, int]()
    events: Events = []
    under_way: dict[int, dict[str, Any]] = {}
    while len(events) < 200_000:
        process = draw.randrange(10)
        if op := under_way.pop(process, None):
            held[op["key"]] = op["value"] or held.get(op["key"], 0)
            events.append(op | {"type": "ok", "value": held[op["key"]]})
        else:
            f, value = draw.choice([("read", None), ("write", draw.randint(1, 5))])
            under_way[process] = {"type": "invoke", "process": process, "f": f, "key": f"k{draw.randrange(keys)}", "value": value}
            events.append(under_way[process])
    return events


def timed(command: list[Any], files: list[Path]) -> tuple[float, list[subprocess.CompletedProcess[str]]]:
    began = time.monotonic()
    done = [subprocess.run([*command, file], capture_output=True, text=True) for file in files]
    return time.monotonic() - began, done


def measure(files: list[Path], beside: bool) -> list[float]:
    check = [HARNESS, "check", "--initial=0", "--checker=linearizable", "--model"]
    built_in, expected = timed([*check, "cas-register"], files)
    python, judged = timed([*check, f"{sys.executable} {ROOT}/docs/examples/models/model.py"], files)
    codes = [each.returncode for each in expected]
    assert codes == [each.returncode for each in judged] and max(codes) <= 1, "the verdicts differ"
    if not (porcupine and beside):
        return [built_in, python]
    whole, judged = timed([porcupine, "cas-register"], files)
    assert codes == [each.stdout.split()[0] != "valid" for each in judged], "Porcupine's verdicts differ"
    return [built_in, python, whole, sum(float(each.stdout.split()[1]) for each in judged)]


def print_row(name: str, histories: list[Events], beside: bool = True) -> None:
    with tempfile.TemporaryDirectory() as folder:
        files = [Path(folder, f"{i}.jsonl") for i in range(len(histories))]
        for file, events in zip(files, histories):
            file.write_text("".join(json.dumps(each | {"index": i, "time": i}) + "\n" for i, each in enumerate(events)))
        rounds = [measure(files, beside) for _ in range(5)]
    print(f"{name:36}" + "".join(f"{1000 * statistics.median(column):8.0f} ms" for column in zip(*rounds)), flush=True)


print(f"{'whole commands, medians of five':36}   built in     Python  Porcupine  its check")
logs = [etcd_log(*each) for each in enumerate(sorted((ROOT / "tests/checkers/corpus/etcd").glob("*.log")))]
print_row(f"{len(logs)} etcd logs, a command for each", logs)
print_row("the same as keys of one history", [sum(logs, [])], beside=False)  # Porcupine stops at the first wrong key
for count in (10, 1000):
    print_row(f"100,000 operations, {count:,} keys", [key_value(count)])
