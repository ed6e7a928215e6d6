"""Failures explain themselves: logs, the folders of findings, and shrinking. tests/wording has proofs and stories."""

import json
import re
import subprocess
import sys
from typing import Any

import pytest

from support.programs import HARNESS, InFolder, expect_exit

pytestmark = [pytest.mark.slow, pytest.mark.together]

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


class Case(InFolder):
    def harness(self, words: str, *more: object) -> str:
        """Returns the output in one line."""
        command = [HARNESS, *words.split(), *map(str, more)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        expect_exit(done.returncode, (0, 1, 2), done.stderr)
        return " ".join(done.stdout.split())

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


class TestExplanations(Case):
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

    def test_story_shrink_and_check_take_the_finding_of_a_search(self) -> None:
        self.harness("run --sim --time-limit 1s --seed 1")
        self.harness("fuzz --bug double-increment -w counter --runs 50 --first-only --jobs 1 --shrink-time 1s")
        for named in ("", "store/latest-fuzz"):
            assert re.search("The story of .*counter", self.harness(f"story {named}"))
            assert json.loads(self.harness(f"check {named} --json"))["verdict"] == "invalid"
        self.harness("shrink --time 1s --out small")
        assert "counter.add" in (self.folder / "small/schedule.txt").read_text()
        self.harness("run --sim --time-limit 1s --seed 1")
        assert json.loads(self.harness("check --json"))["verdict"] == "valid"

    def test_the_story_of_a_wrong_sum_shows_the_first_wrong_read_and_the_cause(self) -> None:
        self.harness("run --sim --seed 1 --workload counter --strict --nemesis pause --bug double-increment --time-limit 20s")
        story = json.loads(self.harness("story --json"))
        wrong = [moment["time"] for moment in story["moments"] if "it should be" in moment["text"]]
        assert wrong[0] < 20 < wrong[-1]  # the proof cites a final read
        assert story["has_reason"] and story["anomaly"].endswith("counted twice")

    def test_a_reused_actor_does_no_harm_until_the_node_restarts(self) -> None:
        assert "✓ valid no violation" in self.harness("run --sim --seed 1 --bug reuse-actor --workload register --time-limit 3s")

    def test_a_dead_member_is_removed_while_a_join_is_held_up(self) -> None:
        for nodes, order in ((4, ["remove", "pass-messages"]), (3, ["pass-messages", "remove"])):  # N is 3
            (self.folder / "given.txt").write_text(
                f"# workload=counter nodes={nodes} strict time-limit=6s seed=1\n@0.1s p0 counter.add c 1\n@0.9s hold-messages FETCH\n"
                f"@1s join n{nodes + 1}\n@2s kill n2\n@2.1s remove n2\n@5s pass-messages\n"
            )
            assert "✓ valid no violation" in self.harness("run --sim --schedule given.txt")
            actions = re.findall('"f":"(remove|pass-messages)"', (self.folder / "store/latest/history.jsonl").read_text())
            assert list(dict.fromkeys(actions)) == order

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
    def test_a_run_that_only_real_processes_repeat_is_shrunk_by_the_command_under_it(self) -> None:
        (self.folder / "given.txt").write_text(
            "# workload=set nodes=3 nemesis=power-loss bug=skip-sync time-limit=1s seed=1\n"
            + "".join(f"@0.{i}s p0 set.add s{i} milk via n1\n" for i in range(1, 7))
            + "@0.8s cut-power n1 n2 n3\n"
        )
        command = re.findall(r"INVALID a promise.* (shrink store/\S+)", self.harness("run --schedule given.txt"))[0]
        assert re.search("was shrunk from .* reproduction rate", self.harness(f"{command} --time 20s"))
