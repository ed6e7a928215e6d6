"""Failures explain themselves: proofs, stories, the folders of findings, and shrinking."""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from support.programs import HARNESS, InFolder, expect_exit

pytestmark = [pytest.mark.slow, pytest.mark.together]

TESTS = Path(__file__).resolve().parent.parent
# These proofs define no letters: they state a fact, which is their conclusion.
PLAIN = {"crashes", "logs", "messages", "availability", "stats", "answers", "recovery", "convergence", "counter"}
# A node that tells nobody else what it was told.
LONER = """#!/usr/bin/env python3
import json, sys
seen = []
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    seen += [body["message"]] if body["type"] == "broadcast" else []
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "messages": seen}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""
# A node that logs each broadcast, and as many more lines at its start as its argument says.
TALKER = LONER.replace("seen = []", "seen = []\nprint('starting\\n' * int(sys.argv[1]), file=sys.stderr, flush=True)").replace(
    "    reply =", "    if body.get('message'): print('got', body['message'], file=sys.stderr, flush=True)\n    reply ="
)
# Only the final read misses the write, which a store that acknowledges too early lost in a kill.
LOST_WRITE = (
    "# workload=register nodes=3 strict bug=persist-late time-limit=1s seed=1\n"
    "@0.5s p0 register.write x via n1\n@0.6s kill n1 n2 n3\n"
)


class Case(InFolder):
    def harness(self, words: str, *more: object) -> str:
        """Returns the output in one line."""
        command = [HARNESS, *words.split(), *map(str, more)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        expect_exit(done.returncode, (0, 1, 2), done.stderr)
        return " ".join(done.stdout.split())

    def story(self, schedule: str, flags: str = "--sim") -> str:
        (self.folder / "given.txt").write_text(schedule)
        self.harness(f"run --schedule given.txt {flags}")
        return self.harness("story")

    def report(self, path: str = "store/latest/report.html") -> Any:
        return json.loads((self.folder / path).read_text().partition('id="data">')[2].partition("</script>")[0])

    def logs_of_talker(self, lines_at_start: int) -> dict[str, Any]:
        (self.folder / "node.py").write_text(TALKER)
        (self.folder / "given.txt").write_text(
            "# workload=broadcast target=maelstrom nodes=2 time-limit=1s convergence-limit=1s seed=1\n"
            "@0.250s p0 set.add broadcast 5 via n1\n@0.730s p0 set.add broadcast 6 via n1\n"
        )
        self.harness("run --sim --schedule given.txt --bin", f"{sys.executable} node.py {lines_at_start}")
        return {log["name"]: log for log in self.report()["logs"]}

    def proofs(self, words: str, *more: object) -> int:
        """Holds each proof of a command to the rules, and counts them."""
        results: list[dict[str, Any]] = json.loads(self.harness(words, *more, "--json"))["results"]
        for result in results:
            for witness in result["witnesses"]:
                proof = witness["explanation"]
                print((words, more), proof)
                sentences = proof.rstrip(".").split(". ")
                assert len(sentences) == len(set(sentences))
                assert not re.search("^(Let |The history shows an anomaly)", sentences[0])
                if "Let " in proof or result["checker"] not in PLAIN:
                    assert re.search("^Let ", sentences[1])
        return sum(len(result["witnesses"]) for result in results)


class TestExplanations(Case):
    def test_a_write_is_followed_through_the_one_that_rightly_replaced_it(self) -> None:
        story = self.story(
            "# workload=register nodes=1 replicas=1 read-quorum=1 write-quorum=1 lin bug=show-early sim-sync=300ms-300ms"
            " concurrency=3 time-limit=5s seed=2\n"
            "@4s p0 register.write x\n@4.05s p1 register.read x\n@4.1s p2 register.write x\n@4.2s kill n1\n"
        )
        assert "stores v2.1, which correctly supersedes v0.1" in story
        assert "restarts without v2.1 (which had replaced v0.1), which it had not synced to disk" in story

    def test_a_story_tells_idle_anti_entropy_from_one_that_misses_a_key(self) -> None:
        for bug, told in ("no-anti-entropy", "repaired no record of any key"), ("skip-range", "but missed this difference"):
            writes = "".join(f"@0.5s p{key % 5} counter.add k{key} 1 via n1\n" for key in range(40))
            header = f"# workload=counter nodes=3 strict no-hints bug={bug} time-limit=1s convergence-limit=5s seed=1\n"
            assert told in self.story(header + "@0s lose-messages WRITE n1>n3\n" + writes)

    def test_a_lost_element_is_shown_between_its_neighbours(self) -> None:
        steps = [("enqueue", 1), ("enqueue", 2), ("enqueue", 3), ("dequeue", 1), ("drain", [3])]
        events = ({"process": 0, "type": kind, "f": f, "value": value} for f, value in steps for kind in ("invoke", "ok"))
        (self.folder / "queue.jsonl").write_text("".join(json.dumps(each) + "\n" for each in events))
        assert re.search("before it, 1, was dequeued.* after it, 3, was dequeued", self.harness("story queue.jsonl"))

    def test_an_invalid_row_never_says_that_nothing_was_checked(self) -> None:
        self.story(
            "# workload=set nodes=3 strict bug=persist-late time-limit=4s seed=1\n"
            "@1s p0 set.add s a\n@2s p0 set.read s\n@3s p0 set.remove s a\n@3.1s kill n1 n2 n3\n"
        )
        assert "INVALID set 1 removed item came back" in self.harness("check")

    def test_every_proof_begins_with_its_conclusion_and_repeats_no_sentence(self) -> None:
        for history in (TESTS / "checkers/histories/bad").iterdir():
            checker = json.loads(history.read_text().partition("\n")[0])["checker"]
            if checker != "logs":  # a history holds no logs
                assert self.proofs("check", history, "--checker", checker) > 0, history
        assert sum(self.proofs("check", each) for each in TESTS.glob("checkers/corpus/transactions/*.jsonl")) > 20
        for schedule in (TESTS / "schedules/planted").iterdir():
            assert self.proofs("run --sim --bug", schedule.stem, "--schedule", schedule) > 0, schedule

    def test_equal_increments_that_count_twice_are_told_apart(self) -> None:
        story = self.story(
            "# workload=counter nodes=3 concurrency=2 time-limit=2s bug=double-increment seed=1\n@0.1s pause n1\n"
            "@0.2s p0 counter.add c 1 via n1\n@0.2s p1 counter.add c 1 via n1\n@1.6s resume n1\n"
        )
        assert re.search(r"that process 0's \+1 .* counted twice.* that process 1's \+1 .* counted twice", story)

    def test_a_proof_of_linearizability_says_what_the_key_could_have_held(self) -> None:
        events = [(0, kind, "write", value) for value in range(300) for kind in ("invoke", "ok")]
        events += [(1, "invoke", "write", 300), (0, "invoke", "read", 0), (0, "ok", "read", 7)]
        lines = [json.dumps(dict(zip(("process", "type", "f", "value"), event))) + "\n" for event in events]
        (self.folder / "stale.jsonl").write_text("".join(lines))
        said = self.harness("check stale.jsonl --model register")
        assert "found 7 at event 602, when the key could have held only 299 or 300." in said

    def test_a_proof_shows_the_failed_write_whose_value_was_read(self) -> None:
        events: list[tuple[object, ...]] = [(0, kind, "write", value) for value in (3, 0, 3, 0) for kind in ("invoke", "ok")]
        events += [(77, "invoke", "write", 3), (1, "invoke", "read", None), (1, "ok", "read", 3), (77, "fail", "write", 3)]
        lines = [json.dumps(dict(zip(("process", "type", "f", "value"), event))) + "\n" for event in events]
        (self.folder / "failed.jsonl").write_text("".join(lines))
        assert re.search("may come from process 77's write.* process 77 fail write 3",
                         self.harness("check failed.jsonl --explain"))

    def test_a_proof_shows_where_two_long_lists_differ(self) -> None:
        one, other = list(range(1, 11)), [1, 3, 2, *range(4, 11)]
        transactions = [[["append", "x", n] for n in one], [["r", "x", one]], [["r", "x", other]]]
        events = [{"process": 0, "type": kind, "f": "txn", "value": each} for each in transactions for kind in ("invoke", "ok")]
        (self.folder / "lists.jsonl").write_text("".join(json.dumps(event) + "\n" for event in events))
        assert re.search("at position 2, the first has the value [23], and the second has the value [23]",
                         self.harness("check lists.jsonl --explain"))

    def test_a_lost_write_is_told_once_and_by_the_plainest_checker(self) -> None:
        (self.folder / "given.txt").write_text(LOST_WRITE)
        said = self.harness("run --sim --schedule given.txt")
        assert re.search("siblings checker found a violation It checks.* 1. lost write .* On the same keys or operations: The quorum-reads checker",
                         said)
        assert said.count("Let A =") == 1, said
        assert self.report()["findings"][0][:2] == ["siblings", "quorum-reads"]
        sentence = json.loads(self.harness("story --json"))["sentence"]
        assert re.search("^The write of .* was acknowledged at 0.5.* returned nothing, because no node had stored", sentence)
        assert sentence + " Injected fault: all nodes were killed at 0.600 s." in said
        assert self.harness("story").startswith(sentence)

    def test_a_violation_in_a_final_read_is_not_summed_up_as_none_stale(self) -> None:
        (self.folder / "given.txt").write_text(LOST_WRITE)
        results = json.loads(self.harness("run --sim --schedule given.txt --json"))["results"]
        (summary,) = [each["summary"] for each in results if each["checker"] == "quorum-reads"]
        assert "missed a write" in summary
        assert "stale" not in summary, "only final reads miss the write, and they are not counted as stale"

    def test_what_a_story_leaves_out_is_counted_and_can_be_shown(self) -> None:
        events = [(0, kind, "add", 1) for _ in range(18) for kind in ("invoke", "ok")] + [(1, "invoke", "read", 0), (1, "ok", "read", 17)]
        lines = [json.dumps(dict(zip(("process", "type", "f", "value"), event))) + "\n" for event in events]
        (self.folder / "sum.jsonl").write_text("".join(lines))
        short, whole = (json.loads(self.harness(f"story sum.jsonl --json {flag}"))["moments"] for flag in ("", "--all"))
        assert (len(short), len(whole)) == (25, 38)
        assert short[-1]["text"] == "not shown: 7 other operations"

    def test_a_stale_sum_is_traced_to_the_increment_that_its_replicas_lack(self) -> None:
        story = self.story(
            "# workload=counter nodes=3 strict bug=acknowledge-early concurrency=3 time-limit=2s seed=1\n"
            "@0.1s partition some n1>n2 n1>n3\n@0.11s p0 counter.add c 5 via n1\n@0.12s p1 counter.add c 2 via n2\n"
            "@0.2s p2 counter.read c via n2\n"
        )
        assert re.search(r"^The addition of \+5 to c .* returned 2 when it should have been 7, because it read from n[23] and n[23]",
                         story)

    def test_log_lines_have_the_virtual_time_at_which_they_were_written(self) -> None:
        (start, _), *lines = self.logs_of_talker(1)["n1"]["lines"]
        assert start <= 0
        assert [(time // 10_000, text) for time, text in lines] == [(25, "got 5"), (73, "got 6")]
        (self.folder / "store/latest/nodes/log-times.txt").unlink()
        self.harness("check store/latest --report again.html")
        assert self.report("again.html")["logs"][0]["lines"] == [[None, "starting"], [None, "got 5"], [None, "got 6"]]

    def test_a_huge_log_keeps_its_beginning_and_its_end(self) -> None:
        log = self.logs_of_talker(200_000)["n1"]
        assert {text for _, text in log["lines"]} == {"starting", "got 5", "got 6"}
        assert len(log["lines"]) < 120_000
        assert log["cut_bytes"] == len("starting\n") * (200_002 - len(log["lines"]))
        assert log["lines"][-1][0] // 10_000 == 73

    def test_the_built_in_node_logs_in_real_and_in_simulated_runs(self) -> None:
        for world in ("--sim --nemesis membership --time-limit 8s", "--nodes 3 --time-limit 200ms"):
            self.harness(f"run --seed 1 {world}")
            times = [time for log in self.report()["logs"] for time, _ in log["lines"]]
            assert any(time is not None for time in times), world

    def test_a_cart_that_wins_by_its_clock_is_traced_to_the_cut_that_made_it(self) -> None:
        flags = "--workload cart --merge last-write-wins --concurrency 1 --nodes 4 --replicas 2 --keys 20 --rate 50"
        for seed in (7, 11, 222, 707, 3333):
            self.harness(f"run --sim {flags} --time-limit 12s --nemesis partition --partition halves --seed", seed)
            assert re.search("the network is cut.* has never seen .* Last-write-wins dropped", self.harness("story")), seed

    def test_a_hint_that_is_overwritten_is_not_told_as_handed_off(self) -> None:
        (self.folder / "given.txt").write_text(
            "# workload=cart nodes=4 replicas=2 merge=last-write-wins time-limit=2s seed=1\n@0.1s partition some n1>n3 n3>n1 n3>n4 n4>n3 n2>n4\n"
            "@1.0s p0 cart.add cart:1 milk 1 via n1\n@1.5s p0 cart.remove cart:1 milk via n1\n"
        )
        self.harness("run --sim --schedule given.txt")
        story = self.harness("story --key cart:1")
        assert "n1 stores a newer hint for n3, without 1 x milk" in story
        assert "no node had stored" not in story

    def test_story_shrink_and_check_take_the_finding_of_a_search(self) -> None:
        self.harness("run --sim --time-limit 1s --seed 1")
        self.harness("fuzz --bug double-increment -w counter --first-only --jobs 1 --shrink-time 1s")
        for named in ("", "store/latest-fuzz"):
            assert re.search("The story of .*counter", self.harness(f"story {named}"))
            assert json.loads(self.harness(f"check {named} --json"))["verdict"] == "invalid"
        self.harness("shrink --time 1s --out small")
        assert "counter.add" in (self.folder / "small/schedule.txt").read_text()
        self.harness("run --sim --time-limit 1s --seed 1")
        assert json.loads(self.harness("check --json"))["verdict"] == "valid"

    def test_a_divergence_shows_both_rivals_and_only_the_cut_between_them(self) -> None:
        self.story(
            "# workload=set nodes=2 replicas=2 read-quorum=1 write-quorum=1 strict no-hints bug=no-anti-entropy "
            "time-limit=5s convergence-limit=1s seed=1\n@0.1s partition some n1>n2 n2>n1\n"
            "@2s p0 set.add door milk via n1\n@2s p1 set.add door soap via n2\n@3s heal\n@4s pause n1\n@4.1s resume n1\n"
        )
        story = self.harness("story --checker convergence")
        for part in ('"milk" is recorded on n1, but not on n2', '"soap" is recorded on n2, but not on n1', "the network is cut"):
            assert part in story
        assert "paused" not in story

    def test_last_write_wins_is_named(self) -> None:
        self.harness("run --sim --seed 4 --merge last-write-wins --time-limit 5s")
        assert "Last-write-wins dropped process" in self.harness("story")
        planted = TESTS / "schedules/planted"
        assert "last-write-wins" in self.story((planted / "clock-decides.txt").read_text(), "--sim --bug clock-decides")
        assert "writes v0.1" in self.harness("story"), "the write that won"
        assert "write-wins" not in self.story((planted / "reuse-actor.txt").read_text(), "--sim --bug reuse-actor")

    def test_the_first_sentence_names_what_a_planted_bug_did(self) -> None:
        causes = {
            "acknowledge-early": r"by only n4 \(W = 3\)",
            "misdeliver-hints": "n3 handed its hint off to n1, which is not a replica",
            "reap-early": "n6 dropped the tombstone, and at .* back from n1 by hinted handoff; n1 had never stored the removal",
            "reuse-actor": '"dennis" without advancing its version vector.*the data of n2 was wiped',
            "reuse-request-ids": "without storing it.*Injected fault: n6 was killed",
            "skip-range": "anti-entropy did not repair that during 30",
        }
        for bug, cause in causes.items():
            story = self.story((TESTS / f"schedules/planted/{bug}.txt").read_text(), f"--sim --bug {bug}")
            assert re.search(cause, story.partition("The story of")[0])

    def test_a_reused_actor_does_no_harm_until_the_node_restarts(self) -> None:
        assert "✓ valid no violation" in self.harness("run --sim --seed 1 --bug reuse-actor --workload register --time-limit 3s")

    def story_of_bug(self, bug: str, seed: int) -> str:
        listed = subprocess.check_output([HARNESS, "list", "bugs"], text=True)
        self.harness(re.findall(f"run --bug {bug} .*", listed)[0], "--sim", "--seed", seed)
        return self.harness("story")

    def test_a_story_has_the_evidence_that_tells_similar_bugs_apart(self) -> None:
        evidence = {
            "build-on-disk": "Also in this run: .* the same dot .* was handling another write of this key at the same time",
            "count-copies": "n3 had stored the write as a replica and as a hint for n1",
            "second-image": "the node was writing a second copy",
            "serve-unsynced": "Injected fault: all nodes were killed at 14.503 s.* recovers 1 x apples, which is still not synced",
            "stale-table": r"of the routing table is on .* last reported version",
            "skip-range": r"It repaired nothing in hash slots 1[12]\d+ to 16383",
        }
        for bug, pattern in evidence.items():
            assert re.search(pattern, self.story_of_bug(bug, 21))
        assert "repaired nothing" not in self.story_of_bug("digests-cancel", 21)

    def test_a_fault_after_the_loss_of_the_last_copy_is_not_blamed(self) -> None:
        lead = self.story_of_bug("repair-with-first-reply", 23).partition("The story of")[0]
        assert "at 4.002 s n2's copy was overwritten by read repair" in lead
        assert "Injected fault" not in lead

    def test_a_doubled_increment_is_not_blamed_on_failed_ones_that_cannot_explain_it(self) -> None:
        assert "(increment counted twice)" in self.story_of_bug("repeat-increment", 20)
        assert "failed increment" not in self.harness("check")

    def test_a_violation_without_operations_is_explained(self) -> None:
        assert re.search("^An internal assertion failed: n2 exited on a Redis error", self.story_of_bug("give-up-early", 23))

    def test_a_dead_member_is_removed_while_a_join_is_held_up(self) -> None:
        for nodes, order in ((4, ["remove", "pass-messages"]), (3, ["pass-messages", "remove"])):  # N is 3
            (self.folder / "given.txt").write_text(
                f"# workload=counter nodes={nodes} strict time-limit=6s seed=1\n@0.1s p0 counter.add c 1\n@0.9s hold-messages FETCH\n"
                f"@1s join n{nodes + 1}\n@2s kill n2\n@2.1s remove n2\n@5s pass-messages\n"
            )
            assert "✓ valid no violation" in self.harness("run --sim --schedule given.txt")
            actions = re.findall('"f":"(remove|pass-messages)"', (self.folder / "store/latest/history.jsonl").read_text())
            assert list(dict.fromkeys(actions)) == order

    def test_a_reused_dot_is_named(self) -> None:
        self.harness("run --sim --seed 6 --bug reuse-actor --workload register --storage memory --nemesis kill --kill one "
                     "--time-limit 8s --nemesis-interval 2s")
        assert "the same version id (dot)" in (self.folder / "store/latest/results.json").read_text()

    def test_a_long_count_is_cut_down_to_the_increment_that_slipped(self) -> None:
        for factor, words in ((0, "too low by 27 at 1.070 s, as if an acknowledged +27 had not"), (2, "a +27 had counted twice")):
            events: list[dict[str, object]] = []
            total = 0
            for amount in range(1, 31):
                total += amount * (factor if amount == 27 else 1)
                events += [{"type": kind, "f": "add", "value": amount} for kind in ("invoke", "ok")]
                events += [{"type": "invoke", "f": "read"}, {"type": "ok", "f": "read", "value": total}]
            lines = [json.dumps(event | {"process": 0, "time": 10**7 * number}) for number, event in enumerate(events)]
            (self.folder / "counter.jsonl").write_text("\n".join(lines) + "\n")
            assert words in self.harness("story counter.jsonl")

    def test_the_story_of_a_black_box_says_which_nodes_still_have_the_write(self) -> None:
        (self.folder / "loner.py").write_text(LONER)
        (self.folder / "loner.py").chmod(0o755)
        story = self.story(
            "# workload=broadcast target=maelstrom nodes=3 time-limit=1s seed=1\n@0.1s p0 set.add broadcast 5 via n2\n",
            "--sim --bin ./loner.py",
        )
        assert "At the end, n2 returned 5, but n1 and n3 did not." in story

    def test_the_outage_that_took_a_write_is_shown_by_its_name(self) -> None:
        story = self.story((TESTS / "schedules/planted/forget-hints.txt").read_text(), "--sim --bug forget-hints")
        assert "n1 is killed" in story
        history = self.folder / "store/latest/history.jsonl"
        history.write_text(history.read_text().replace('"f":"kill"', '"f":"cut-power"'))
        assert re.search("power cut at n1.*A power cut came", self.harness("story"))
        assert re.search(r"INVALID a promise.* shrink \S+ shrink store/", self.harness("check store/latest"))

    def test_a_finding_has_its_messages_story_and_report(self) -> None:
        (self.folder / "node").write_text(LONER)
        (self.folder / "node").chmod(0o755)
        said = self.harness(
            "fuzz --target maelstrom --bin ./node --workload broadcast --nemesis none --time-limit 1s --jobs 1 --runs 5 "
            "--first-only --shrink-time 1ms"
        )
        for name in ("story.txt", "report.html", "messages.svg"):
            assert name in said
        assert "broadcast_ok" in next(self.folder.glob("store/fuzz/*/*/messages.jsonl")).read_text()
        assert "The story of" in next(self.folder.glob("store/fuzz/*/*/story.txt")).read_text()

    def test_merge_says_what_the_searches_have_not_tested(self) -> None:
        self.harness("fuzz --workload counter --nemesis none --time-limit 2s --runs 1 --store a")
        search = json.loads(next(self.folder.glob("a/fuzz/*/search.json")).read_text())
        search["not_tested"]["something"] = 1
        for name, seed in ("b", "1"), ("c", "2"), ("twice", "2"):
            (self.folder / name).mkdir()
            (self.folder / name / "search.json").write_text(json.dumps({**search, "first_seed": seed}))
        assert re.search(r"in 2 of \d+ seeds, this was not tested: something", self.harness("fuzz merge b c twice"))

    @pytest.mark.long("soak")
    def test_the_proofs_of_every_planted_bug(self) -> None:
        listed = subprocess.run([HARNESS, "list", "bugs"], capture_output=True, text=True, check=True).stdout
        runs = [run for run in re.findall("run --bug .*", listed) if "power-loss" not in run]
        assert sum(self.proofs(f"{run} --sim --seed 2") for run in runs) > len(runs)

    @pytest.mark.long("soak")
    def test_a_run_that_only_real_processes_repeat_is_shrunk_by_the_command_under_it(self) -> None:
        (self.folder / "given.txt").write_text(
            "# workload=set nodes=3 nemesis=power-loss bug=skip-sync time-limit=1s seed=1\n"
            + "".join(f"@0.{i}s p0 set.add s{i} milk via n1\n" for i in range(1, 7))
            + "@0.8s cut-power n1 n2 n3\n"
        )
        command = re.findall(r"INVALID a promise.* (shrink store/\S+)", self.harness("run --schedule given.txt"))[0]
        assert re.search("was shrunk from .* reproduction rate", self.harness(f"{command} --time 20s"))
