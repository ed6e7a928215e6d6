"""The fault stall-threads, and the races that a search finds with it (docs/reference/faults.md)."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from support.programs import BAD_INPUT, INVALID, VALID, needs_program, needs_simulated_targets

pytestmark = pytest.mark.slow

SOURCES = Path(__file__).with_name("racing")
# For each language: the command that compiles its store, and the one that starts it.
LANGUAGES = {
    "c++": (["c++", "-o", "server", SOURCES / "store.cc"], ["{folder}/server"]),
    "go": (["go", "build", "-o", "server", SOURCES / "store.go"], ["{folder}/server"]),
    "rust": (["rustc", "--edition=2021", "-o", "server", SOURCES / "store.rs"], ["{folder}/server"]),
    "java": (["javac", "-d", ".", SOURCES / "Store.java"], ["java", "-Xshare:auto", "-cp", "{folder}", "Store"]),
    "python": ([], [sys.executable, "-SE", str(SOURCES / "store.py")]),
}
SEARCH = "fuzz --target store.toml --jobs 1 --first-only"


class Store:
    def __init__(self, harness, language):
        needs_simulated_targets()
        self.harness = harness
        build, self.command = LANGUAGES[language]
        if build:
            needs_program(build[0])
            subprocess.run(build, cwd=harness.folder, check=True)

    def __call__(self, mode, words, expect):
        (self.harness.folder / "store.toml").write_text(f"""
            workloads = ["counter"]
            nodes = 1
            promises = "linearizable"
            settle_seconds = 0
            [node]
            command = {json.dumps([*self.command, "{data}", "{ip}", "{port}", mode])}
            [client]
            protocol = "redis"
            """)
        return self.harness(words, expect=expect)


def seeds_with_stalls(search):
    return {each["name"]: each["seeds"] for each in search.json["coverage"]}["fault: stall-threads"]


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_search_finds_a_race_and_passes_the_store_without_it(harness, language):
    store = Store(harness, language)
    search = f"{SEARCH} --nemesis stall-threads --shrink-time 0s --json"
    (found,) = store("gap", f"{search} --runs 6", INVALID).json["found"]
    assert found["name"].endswith("(needs stalled threads)")
    assert seeds_with_stalls(store("correct", f"{search} --runs 3", VALID)) == 3


def test_a_search_says_whether_it_has_interleaved_threads(harness):
    store = Store(harness, "c++")
    assert seeds_with_stalls(store("correct", f"{SEARCH} --nemesis none --runs 3 --seed 3 --json", VALID)) == 1
    assert "this was not tested: races between threads" in store("gap", f"{SEARCH} --nemesis clock --runs 2", VALID).text


def test_a_race_is_shrunk_to_the_stall_that_it_needs(harness):
    Store(harness, "c++")("gap", f"{SEARCH} --nemesis none --runs 9 --shrink-time 1h", INVALID)
    (story,) = harness.folder.glob("store/fuzz/2*/*/story.txt")
    assert re.search(r"adds .* thread \d+ of server on n1 is held for up to \S+ ms after it releases a mutex, "
                     r"in \(anonymous namespace\)::increment\(.* gets OK", " ".join(story.read_text().split()))
    assert 1 <= story.with_name("nodes").joinpath("timeline.txt").read_text().count(" is held ") <= 4


def test_stalls_repeat_exactly_and_leave_a_write_to_a_full_pipe_whole(harness):
    store = Store(harness, "c++")
    run = "run --sim --target store.toml --nemesis stall-threads --time-limit 3s --rate 30 --seed 1 --json"
    histories = []
    for _ in range(2):
        assert store("floods", run, VALID).results["faults"]["details"]["thread_stalls"] > 100
        histories.append([record for record in harness.history() if "time" in record])
    assert histories[0] == histories[1]


def test_the_end_of_the_fault_ends_a_long_stall(harness):
    (harness.folder / "lines.txt").write_text(
        "# target=store.toml seed=1 time-limit=1s concurrency=1\n"
        "@0s stall-threads 60000 0/1 n1\n@0.1s p0 counter.add counter:1 1\n@0.3s resume-threads n1\n")
    Store(harness, "c++")("correct", "run --sim --target store.toml --schedule lines.txt", VALID)
    added = next(record for record in harness.history() if record.get("f") == "add" and record["type"] != "invoke")
    assert added["type"] == "ok" and 0.3e9 <= added["time"] < 0.35e9


@pytest.mark.parametrize("flags", ["--target store.toml", "--sim", ""], ids=["real", "simulated-built-in", "built-in"])
def test_other_runs_refuse_the_fault(harness, flags):
    refusal = Store(harness, "python")("correct", f"run {flags} --nemesis stall-threads", BAD_INPUT)
    assert "needs --sim and a store from a target file" in refusal.text
