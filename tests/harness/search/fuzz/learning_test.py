"""Seeds that continue rare moments, the names of findings, and power cuts (docs/guides/simulated-stores.md)."""

import re
import shlex

import pytest

from nightly_test import ADD, Store, names, signatures
from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID, needs_simulated_targets

pytestmark = pytest.mark.slow

LATE = "compacts-late unlinks-first"
BY_POWER, BY_COMPACTION = "data is lost (needs unsynced write to log)", "data is lost (needs kill after unlink log)"
IN_COMPACTION = "@0s kill n1 before rename new; " + "; ".join(f"@{n / 100}s p0 set.add set:1 m{n} via n1" for n in range(1, 41))


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    return Store(harness)


def coverage(search):
    return {each["name"]: each["seeds"] for each in search["coverage"]}


def test_a_late_compaction_is_crashed_and_its_finding_repeats_alone(store):
    flags = "--first-only --runs 40 --nemesis kill"
    [found] = store("compacts-later unlinks-first").search(flags, INVALID)["found"]
    assert found["name"] == BY_COMPACTION and "before rename new" in found["from"]
    assert store.search(flags, INVALID)["found"][0]["from"] == found["from"], "one worker's search repeats"
    alone = f"--nemesis kill --seed {found['first_seed']} --runs 1 --from {shlex.quote(found['from'])}"
    assert names(store.search(alone, INVALID)["found"]) == {BY_COMPACTION}
    merged = store.harness("fuzz merge store --target mystore.toml --shrink-time 1s --json", expect=INVALID).json
    store.harness("run --sim --schedule", merged["found"][0]["folder"], expect=INVALID)


def test_a_crash_is_aimed_past_a_file_that_fits_the_same_pattern(store):
    [found] = store("indexes-late").search("--first-only --runs 31 --nemesis kill", INVALID)["found"]
    assert "the index is empty" in found["name"] and found["from"].endswith("before 2nd write index-*")


def test_independent_seeds_see_that_compaction_but_never_aim_at_it(store):
    search = store("compacts-later").search("--runs 8 --nemesis kill --independent", VALID)
    assert coverage(search)["crash point: before rename new"] == 0


def test_a_correct_compaction_is_crashed_and_passes(store):
    search = store("compacts-late").search("--runs 30 --jobs 2 --disk-rules strict", VALID)
    assert coverage(search)["crash point: before rename new"] > 0
    assert not any("--disk-rules" in each for each in search["not_tested"])
    assert any("--disk-rules strict" in each for each in store.search("--runs 1", VALID)["not_tested"])


def test_a_fault_is_injected_at_a_rare_log_line(store):
    store("moves-log", more='[log]\nsometimes = ["is being moved"]')
    [found] = store.search("--first-only --runs 16 --nemesis kill", INVALID)["found"]
    assert re.fullmatch(r"\d+ @[\d.]+s kill n1", found["from"]) and found["needs"] == "kill after truncate log"


@pytest.mark.parametrize("origin", ["x", "1 @1s heal", "1 @1s kill n7", "1 @900s kill n1", "1 @1s p0 set.read set:1"])
def test_a_wrong_origin_is_refused(store, origin):
    assert "--from: " in store().harness("fuzz --target mystore.toml --runs 1 --from", origin, expect=BAD_INPUT).text


def test_one_lost_write_is_one_finding_with_any_faults(store):
    search = store("never-syncs").search("--runs 12", INVALID)
    assert names(search["found"]) == {BY_POWER} and search["failed_seeds"] > 1


def test_a_known_loss_hides_no_other_unless_its_name_leaves_out_the_faults(store, folder):
    store(f"{LATE} never-syncs").replay(f"{IN_COMPACTION}; @1s restart n1", INVALID)
    for known, code in (BY_POWER, INVALID), (BY_COMPACTION, VALID), ("data is lost", VALID):
        (folder / "known.txt").write_text(known)
        assert store.recheck("lines.txt --known known.txt", code)["detail"] == BY_COMPACTION


def test_a_loss_that_needs_no_fault_says_so(store):
    store("cuts-values", "max_value_bytes = 200")
    store.replay(f"@0.1s p0 set.add set:1 {'a' * 50} via n1; @0.5s pause n1; @0.6s resume n1", INVALID)
    assert store.recheck("lines.txt", INVALID)["detail"].endswith("(needs no fault)")


def test_a_long_schedule_is_printed_with_its_faults(store):
    store(LATE).replay(f"{IN_COMPACTION}; @1s restart n1", INVALID)
    text = store.harness("shrink store/latest --sim --time 1ms", expect=(VALID, INVALID)).stdout
    assert re.search(r"kill n1 before rename new\n(.*restart.*\n)? +… and 4\d lines of operations", text)


def test_a_node_must_survive_a_power_cut_during_its_first_start(store):
    lines = f"@0s cut-power-at-start n1 before answer; {ADD}"
    assert signatures(store("syncs-no-version").replay(lines, INVALID)) == {"exit code 4: fatal: the version file is empty"}
    store.replay(lines.replace("cut-power", "kill"), VALID)
    assert store.search("--first-only --runs 150 --nemesis power-loss", INVALID)["found"]
    # What a script has installed stays, and so does all that the second start has written.
    store(script='[ -d $3/once ] || { mkdir $3/once; echo 1 >$3/version; }; exec ./server "$@" needs-version')
    store.replay(f"{lines}; @1s cut-power n1; @1.1s restart n1", VALID)


def test_a_node_that_never_serves_after_a_crash_in_its_first_start_has_not_recovered(store):
    store("awaits-version").replay(f"@0s kill-at-start n1 before answer; {ADD}", VALID)
    assert store.replay(f"@0s kill-at-start n1 before write version; {ADD}", INVALID).violated == {"recovery"}


def test_a_power_cut_during_the_first_start_may_tear_a_write(store):
    lines = f"@0s cut-power-at-start n1 before sync pages; {ADD}"
    store("writes-pages")
    torn = "@0s tear-disk n1; " + lines.replace("; ", "; @0s good-disk n1; ")
    for schedule, code in (lines, VALID), (torn, INVALID):
        store.replay(schedule, code, "--sim --runs 12 --first-only")
    assert store.search("--first-only --runs 150 --nemesis power-loss --time-limit 1s", INVALID)["found"]


def test_a_power_cut_before_the_first_answer_repeats_the_command_that_initialises(store):
    store(more='[initialise]\ncommand = ["redis-cli", "-h", "{ip}", "-p", "{port}", "SADD", "schema", "1"]')
    store.replay(f"@0s cut-power-at-start n1 before answer; {ADD}", VALID)


def test_a_search_says_that_it_leaves_clocks_alone_unless_the_file_decides(store):
    for top, is_named in ("", True), ("survives_wrong_clocks = false", False), ("survives_wrong_clocks = true", False):
        search = store(top=top).search("--runs 1", (VALID, UNKNOWN))
        assert any("--nemesis all,clock" in each for each in search["not_tested"]) == is_named
        assert ("fault: skew-clock" in coverage(search)) == top.endswith("true")


def test_a_search_begins_with_what_it_will_not_test(store):
    search = "fuzz --target mystore.toml --runs 50 --first-only --shrink-time 0s"
    text = store("never-syncs").harness(search, expect=INVALID).text
    assert "not tested wrong clocks (survives_wrong_clocks = true in the target file" in text


def test_a_wrapper_of_the_same_name_is_noticed(store, folder):
    (folder / "shims").mkdir()
    (folder / "shims/server").write_text(f'#!/bin/sh\nexec {folder}/server "$@"')
    (folder / "shims/server").chmod(0o755)
    for program, is_wrapper in ("shims/server", True), ("server", False):
        store(script=f'exec {folder}/{program} "$@"')
        text = " ".join(store.harness("fuzz --target mystore.toml --time 1ms", expect=UNKNOWN).text.split())
        assert (f"shims/server is a wrapper, which makes each of its starts slower. Name {folder}/server" in text) == is_wrapper


def test_a_power_cut_may_undo_only_the_declared_time(store):
    late = ("@0.1s p0 set.add set:1 old via n1; @40s kill n1; @40.5s restart n1; "
            "@41s p0 set.add set:1 new via n1; @42s cut-power n1")
    for flaws, declared, code in ("", 30, VALID), ("rewrites-unsynced", 30, INVALID), ("", 0.5, INVALID), ("", 60, UNKNOWN):
        store(f"never-syncs {flaws}", f"may_lose_seconds = {declared}").replay(late, code, "--sim --time-limit 45s")


def test_a_search_cuts_the_power_of_a_store_that_may_lose_its_last_writes(store):
    assert coverage(store("never-syncs", "may_lose_seconds = 30").search("--runs 12", VALID))["fault: cut-power"] > 0
    store("never-syncs rewrites-unsynced", "may_lose_seconds = 30").search("--first-only --runs 60", INVALID)


@pytest.mark.parametrize("fields", ["may_lose_seconds = 0", 'may_lose_at = "kill"', 'may_lose_seconds = 1\nsurvives = "nothing"',
                                    "may_lose_seconds = 1\nsurvives_power_loss = false"])
def test_a_wrong_declaration_is_refused(store, fields):
    assert "may_lose_" in store(top=fields).replay(ADD, BAD_INPUT).text
