"""How fast a model in Python is, beside the built-in model and Porcupine: bin/bench models [--porcupine PROGRAM]"""

import argparse
import itertools
import json
import random
import resource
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
parser.add_argument("--porcupine", metavar="PROGRAM", help="as for bin/bench checkers (docs/reference/performance.md)")
parser.add_argument("--only", choices=["registers", "containers", "million"], help="one of the three tables")
parser.add_argument("--limit", type=int, default=20, metavar="SECONDS", help="for each check of a container (default 20)")
flags = parser.parse_args()
porcupine = flags.porcupine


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


def perform(f: str, value: Any, held: list[Any]) -> Any:
    found = value in held if f in ("add", "remove", "contains") else False
    match f:
        case "enqueue" | "push": held.append(value)
        case "dequeue" | "pop": return held.pop(0 if f == "dequeue" else -1) if held else None
        case "write": held[:] = [value]
        case "read": return held[0] if held else None
        case "add": held += [] if found else [value]; return not found
        case "remove": held[:] = [each for each in held if each != value]; return found
        case "contains": return found
    return None


def one_object(names: list[str], size: int, moment: str, values: int = 0) -> Events:
    """Four clients. Each operation takes effect at its "call", or at any "random" moment. Values are distinct, or few."""
    draw, held, begun = random.Random(1), list[Any](), 0
    events: Events = []
    under_way: dict[int, dict[str, Any]] = {}
    while begun < size or under_way:
        process = draw.randrange(4)
        if process not in under_way:
            if begun == size:
                continue
            begun += 1
            f = draw.choice(names)
            value = None if f in ("dequeue", "pop", "read") else draw.randint(1, values) if values else begun
            under_way[process] = {"type": "invoke", "process": process, "f": f, "value": value}
            events.append(under_way[process])
            if moment != "call":
                continue
        op = under_way[process]
        if op["type"] == "ok":
            events.append(under_way.pop(process))
        else:
            under_way[process] = op | {"type": "ok", "value": perform(op["f"], op["value"], held)}
    return events


def write(file: Path, events: Events) -> None:
    file.write_text("".join(json.dumps(each | {"index": i, "time": i}) + "\n" for i, each in enumerate(events)))


def time_to_accept(command: list[Any], limit: int) -> str:
    """The processor time of one run on a correct history."""
    began = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=limit)
    except subprocess.TimeoutExpired:
        return "undecided"
    assert done.returncode != 1 and not done.stdout.startswith("invalid"), f"{command} refutes a correct history"
    decided = done.returncode == 0 and not done.stdout.startswith("unknown")
    spent = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - began
    return f"{1000 * spent:.0f} ms" if decided else "undecided"


def print_containers(file: Path) -> None:
    print(f"{'four clients; processor time of one run':44}   built in     Python  Porcupine")
    check = [HARNESS, "check", file, "--checker=linearizable", "--model"]
    for kind, names, values in (("queue", ["enqueue", "dequeue"], 0), ("stack", ["push", "pop"], 0),
                                ("queue", ["enqueue", "dequeue"], 5), ("stack", ["push", "pop"], 5),
                                ("set", ["add", "remove", "contains"], 20)):
        for moment, size in itertools.product(("call", "random"), (100, 1000, 10_000)):
            write(file, one_object(names, size, moment, values))
            commands = [kind != "set" and [*check, kind], [*check, f"{sys.executable} {ROOT}/tests/bench/container_model.py"],
                        porcupine and [porcupine, kind, file]]
            times = "".join(f"{time_to_accept(each, flags.limit) if each else '':>11}" for each in commands)
            print(f"{kind:6}{values or 'distinct':>8} values, {moment:7}{size:7,} ops   {times}", flush=True)


def print_million(file: Path) -> None:
    write(file, one_object(["write", "read"], 2_000_000, "random"))
    check = [HARNESS, "check", file, "--checker=linearizable", "--model"]
    built_in, python = (time_to_accept([*check, model], 120)
                        for model in ("register", f"{sys.executable} {ROOT}/docs/examples/models/model.py"))
    print(f"a million writes of distinct values, and a million reads: built in {built_in}, Python {python}")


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
            write(file, events)
        rounds = [measure(files, beside) for _ in range(5)]
    print(f"{name:36}" + "".join(f"{1000 * statistics.median(column):8.0f} ms" for column in zip(*rounds)), flush=True)


def print_registers() -> None:
    print(f"{'whole commands, medians of five':36}   built in     Python  Porcupine  its check")
    logs = [etcd_log(*each) for each in enumerate(sorted((ROOT / "tests/checkers/corpus/etcd").glob("*.log")))]
    print_row(f"{len(logs)} etcd logs, a command for each", logs)
    print_row("the same as keys of one history", [sum(logs, [])], beside=False)  # Porcupine stops at the first wrong key
    for count in (10, 1000):
        print_row(f"100,000 operations, {count:,} keys", [key_value(count)])


if flags.only in (None, "registers"):
    print_registers()
with tempfile.TemporaryDirectory() as scratch:
    if flags.only in (None, "containers"):
        print_containers(Path(scratch, "history.jsonl"))
    if flags.only in (None, "million"):
        print_million(Path(scratch, "history.jsonl"))
