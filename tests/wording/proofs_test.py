"""What `harness check` prints about violations, and about verdicts that are unknown."""

import json
import re
import shutil
from collections import defaultdict

import pytest

from support.programs import INVALID, TREE

pytestmark = pytest.mark.together
BAD = defaultdict(list)
for path in sorted(TREE.glob("tests/checkers/histories/bad/*")):
    BAD[json.loads(path.read_text().partition("\n")[0])["checker"]].append(path)
BAD.pop("logs", None)  # a history holds no logs


def references(texts, kind):
    return [part for text in texts for part in text if isinstance(part, dict) and part["kind"] == kind]


def witnesses_of(ended):
    """Holds each proof to the rules that no rewording changes."""
    witnesses = [witness for result in ended.json["results"] for witness in result["witnesses"]]
    for witness in witnesses:
        proof = witness["proof"]
        assert proof["conclusion"] and not references([proof["conclusion"], proof["gist"]], "name")
        assert {name["text"] for name in references(proof["steps"], "name")} <= {each["name"] for each in proof["definitions"]}
        assert {each["event"] for each in proof["definitions"]} <= {None, *witness["events"]}
        assert len(set(map(json.dumps, proof["steps"]))) == len(proof["steps"])
        assert witness["family"] != "other"
        assert not re.search(r"\{[A-Z]\}", witness["explanation"]), "a pattern was passed as a std::string"
    assert witnesses
    return witnesses


@pytest.mark.parametrize("checker", BAD)
def test_proofs(snapshot, folder, checker):
    for history in BAD[checker]:
        shutil.copy(history, folder)
        witnesses_of(snapshot.show(f"check {history.name} --checker {checker}", INVALID))


def test_the_proofs_of_other_peoples_transactions_keep_the_rules(harness):
    ends = [harness("check --json", each, expect=(0, 1, 2)) for each in TREE.glob("tests/checkers/corpus/transactions/*.jsonl")]
    assert sum(len(witnesses_of(ended)) for ended in ends if ended.code == INVALID) > 20


def test_what_a_key_could_have_held(snapshot):
    writes = [(0, kind, "write", value) for value in range(300) for kind in ("invoke", "ok")]
    snapshot.write(writes + [(1, "invoke", "write", 300), (0, "invoke", "read", 0), (0, "ok", "read", 7)])
    [witness] = witnesses_of(snapshot.show("check history.jsonl --model register"))
    assert references([witness["proof"]["conclusion"]], "moment")[0]["event"] == 602


def test_the_failed_write_whose_value_was_read(snapshot):
    events = [(0, kind, "write", value) for value in (3, 0, 3, 0) for kind in ("invoke", "ok")]
    events += [(7, "invoke", "write", 3), (1, "invoke", "read", None), (1, "ok", "read", 3), (7, "fail", "write", 3)]
    snapshot.write(events)
    [witness] = witnesses_of(snapshot.show("check history.jsonl --explain"))
    assert {8, 11} <= set(witness["events"])


def test_where_two_long_lists_differ(snapshot):
    one, other = list(range(1, 11)), [1, 3, 2, *range(4, 11)]
    transactions = [[["append", "x", n] for n in one], [["r", "x", one]], [["r", "x", other]]]
    snapshot.write((0, kind, "txn", each) for each in transactions for kind in ("invoke", "ok"))
    assert "incompatible-order" in [each["anomaly"] for each in witnesses_of(snapshot.show("check history.jsonl --explain"))]


def test_rows_with_a_long_value_that_reads_like_a_proof(snapshot, folder):
    old = "payload of event 2. Let B = {} " + "x" * 400
    (folder / "h.csv").write_text(f"process,op,key,value,start,end\n0,put,k,{old},1,2\n0,put,k,b,3,4\n1,get,k,{old},5,6\n")
    [witness] = witnesses_of(snapshot.show("check h.csv"))
    texts = [each["text"] for each in witness["proof"]["definitions"]]
    assert [each["text"][1:41] for each in references(texts, "value")] == [old[:40], 'b"', old[:40]]
    assert [each["text"].split(",")[0] for each in references(texts, "period")] == witness["places"]


def test_a_lost_write_is_told_once_and_by_the_plainest_checker(snapshot):
    snapshot.run("# workload=register nodes=3 strict bug=persist-late time-limit=1s seed=1\n"
                 "@0.5s p0 register.write x via n1\n@0.6s kill n1 n2 n3\n")
    assert snapshot.show("check store/latest --verbose").violated >= {"siblings", "quorum-reads"}
    page = (snapshot.harness.latest / "report.html").read_text()
    report = json.loads(page.partition('id="data">')[2].partition("</script>")[0])
    assert report["findings"][0][:2] == ["siblings", "quorum-reads"]


def test_an_invalid_row_begins_with_the_bad_news(snapshot):
    snapshot.run("# workload=set nodes=3 strict bug=persist-late time-limit=4s seed=1\n"
                 "@1s p0 set.add s a\n@2s p0 set.read s\n@3s p0 set.remove s a\n@3.1s kill n1 n2 n3\n")
    assert "set" in snapshot.show("check store/latest").violated


@pytest.mark.slow
def test_histories_without_violations(snapshot, folder):
    for history in sorted(TREE.glob("tests/checkers/histories/good/*")):
        shutil.copy(history, folder)
        checkers = json.loads(history.read_text().partition("\n")[0]).get("verdicts", [])
        snapshot.show(" --checker ".join([f"check {history.name}", *checkers]), (0, 2))
