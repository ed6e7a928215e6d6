"""The true cause of each bug, as data. Its story must contain that, and must not name another.

tests/harness/search/fuzz/effects_test.py does the same for stores whose bugs are in their files.
"""

import bz2
import json
import re
from typing import NamedTuple

import pytest

from cases import RECORDED
from recorded_test import file_of
from support.programs import INVALID, TREE
from table import ROWS

# For each planted bug: the node and what it did, as in its schedule; and the faults that its story may name.
PLANTED = {
    "acknowledge-early": ("n4 acknowledged a write although fewer than W", {"slow-links"}),
    "clock-decides": ("n1 and n2 acknowledged the write without storing it.*the clock of n3", {"skew-clock"}),
    "double-increment": ("retried and counted twice, by n4", {"start-drop-acks"}),
    "forget-hints": ("n1 had stored it as a hint for n2, but lost track", {"start-partition", "kill"}),
    "misdeliver-hints": ("n3 handed its hint off to n1, which is not a replica", {"slow-links", "lose-disk"}),
    "no-anti-entropy": ("had not reached n1 and n4, and anti-entropy did not repair", {"start-partition"}),
    "persist-late": ("n3 acknowledged a replicated write before storing it", set()),
    "reap-early": ("n3 dropped the tombstone", {"lose-messages"}),
    "repair-with-first-reply": ("n2's copy was overwritten by read repair", {"slow-links"}),
    "reuse-actor": ("n2 stored it under the same version id", {"lose-disk"}),
    "reuse-request-ids": ("got its OK from n6, only .* after that node was restarted", {"kill"}),
    "show-early": ("n5 restarted without the write of v0.1, which it had not synced", {"kill"}),
    "skip-range": ("had not reached n1, and anti-entropy did not repair", {"start-partition"}),
    "stale-table": ("n3 last reported version 2", set()),
}

# The words by which a story says what a store did with an update.
CLAIMS = {
    "lost": r"as if [^.]*(were lost|not been applied)|write to key \S+ is lost",
    "repeated": r"as if [^.]*(twice|more than once)|took effect more than once",
    "applied although refused": r"as if a failed|was reported as failed|which failed and must have no effect",
}


class Cause(NamedTuple):
    """What a store of store.py and node.py does wrong. Their journal is on no node's disk, so no history has its file."""

    operation: str  # how a story shows the operation that went wrong
    mistake: str = ""  # the only one of CLAIMS that is true
    node: str = ""  # if only one node has the bug
    fault: str = ""  # how a story shows the effect that the bug needs


RESTART = r"killed|x kill|after killing"
WRONG_SUM = r"updates of .* add up to|balances (are wrong|do not follow)"
# A store that has lost an update may also give its id, offset, revision or lock to another.
MISSING = (rf"was acknowledged.*, but|is lost|were lost|never delivered|{WRONG_SUM}|same id was given out twice|offset \d+ holds"
           r"|Two changes of \S+ have revision|acquire found \S+ free")
STALE = rf"{MISSING}|still return a wrong value|missed a write"
CAUSES = {
    "answers-garbage": Cause(r"malformed response to process \d+'s \w+"),
    "applies-refused": Cause(r'gets the error "not now"|as if a failed transfer', "applied although refused"),
    "applies-twice": Cause(rf"more than once|once, yet it is at|was duplicated|but that write has revision|{WRONG_SUM}",
                           "repeated"),
    "changes-quantities": Cause("a quantity that differs from what was added"),
    "commits-unasked": Cause("returned 1000 as the committed offset"),
    "compacts-too-much": Cause("skipped the write"),
    "compares-nothing": Cause("a compare-and-set .* succeeded"),
    "crashes": Cause("exited with code 3"),
    "diverges": Cause(r"offset 0 holds|Two changes of \S+ have revision 2", node="n3"),
    "drops-removals": Cause("The removal of .* was acknowledged.* still returned", "lost"),
    "drops-siblings": Cause("did not return it as a sibling", "lost"),
    "drops-writes": Cause(rf"{MISSING}|no node serves .lock", "lost"),
    "forgets-all": Cause(MISSING, "lost", fault=RESTART),
    "forgets-last": Cause(MISSING, "lost", fault=RESTART),
    "garbles": Cause('returned "MESSAGE'),
    "hangs": Cause('gets the error "timed out"', fault=RESTART),
    "hides-deletions": Cause("skipped a deletion"),
    "ignores-contexts": Cause("replaced the value .* returned both"),
    "invents": Cause('"ghost"', node="n3"),
    "invents-deletions": Cause("delivered a deletion .* no client had made"),
    "keeps-nothing": Cause(MISSING, "lost"),
    "lags": Cause("The append of .* did not return it", "lost", "n3"),
    "makes-money": Cause("The balances add up to 80"),
    "miscounts-quorum": Cause(MISSING, "lost"),
    "never-catches-up": Cause(r"copies of \S+ still differ", node="n3"),
    "never-recovers": Cause('gets the error "no quorum"', fault=RESTART),
    "panics": Cause("panic: the index is broken"),
    "refuses-keys": Cause('gets the error "not this key"'),
    "reorders": Cause("shows offset 0 after|at revision 2 after revision 5", node="n3"),
    "repeats-events": Cause(r"at revision \d+ twice"),
    "resumes-early": Cause("although it was to start at revision"),
    "resumes-late": Cause("skipped the write"),
    "shows-dirty": Cause("returned the element .* but later"),
    "skips": Cause("The append of r2 .* did not return it", "lost", "n3"),
    "stale-cache": Cause(STALE, "lost", "n3"),
    "stale-replica": Cause(STALE, "lost", "n3"),
    "takes-data-along": Cause(MISSING, "lost", fault="n2 has left"),
    "tears-overwrites": Cause(MISSING, "lost"),
    "turns-read-only": Cause("got these errors: n1: read only", fault=RESTART),
}


def words_of(story):
    return " ".join(" ".join([story["sentence"], *story["circumstances"], *story["conclusions"]]).split())


def test_each_planted_bug_has_its_cause():
    assert set(PLANTED) == {each.stem for each in TREE.glob("tests/schedules/planted/*")}


@pytest.mark.together
@pytest.mark.parametrize("bug", PLANTED)
def test_a_planted_bug(harness, bug):
    harness("run --sim --bug", bug, "--schedule", TREE / f"tests/schedules/planted/{bug}.txt", expect=INVALID)
    story, (cause, faults) = harness("story --json").json, PLANTED[bug]
    assert re.search(cause, words_of(story))
    assert not [other for other, _ in PLANTED.values() if other != cause and re.search(other, words_of(story))]
    assert {each["f"] for each in harness.history() if each.get("index") in story["faults"]} == faults


def test_each_faulty_store_has_its_cause():
    assert set(CAUSES) == {lie for row in ROWS.values() for lie in row}


def accused_nodes(story, history):
    """The nodes whose copies the story calls different, or else the one that gave the last answer that it shows."""
    if differing := re.search(r"(?:not on|but) (n\d)", words_of(story)):
        return {differing[1]}
    nodes = {record["index"]: record.get("node") for record in history if "index" in record}
    return {[nodes[row["event"]] for row in story["moments"] if "event" in row and row["kind"] in ("found", "answered")][-1]}


@pytest.mark.slow
@pytest.mark.together
@pytest.mark.parametrize("case", [case for case in RECORDED if case.habit in ROWS[case.row]], ids=str)
def test_a_faulty_store(harness, case):
    history = bz2.decompress(file_of(case).read_bytes())
    (harness.folder / "history.jsonl").write_bytes(history)
    story, cause = harness("story history.jsonl --json").json, CAUSES[case.habit]
    words = " ".join([words_of(story), *(row["text"] for row in story["moments"])])
    assert re.search(cause.operation, words), words
    if not case.row.startswith("maelstrom"):  # those nodes are never killed, and have such a bug from their start
        assert re.search(cause.fault, words), words
    if cause.node:
        assert accused_nodes(story, map(json.loads, history.splitlines())) == {cause.node}, words
    assert {claim for claim, pattern in CLAIMS.items() if re.search(pattern, words)} <= {cause.mistake}, words
    assert not story["has_reason"] and not story["needed_faults"], "without logs or replays, these would be guesses"
