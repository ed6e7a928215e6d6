"""The expected result of `harness fuzz reconcile` for each test program. reconcile_test.py makes a test of each row."""

import shlex
from dataclasses import dataclass, field, replace
from pathlib import Path

import pytest


@dataclass
class Row:
    # The program and its arguments. The program is a file in this folder, in docs/examples/reconcile or in tests/crdts.
    # An empty string selects the CRDTs of the built-in node.
    program: str
    flags: str = ""
    exit_code: int = 0
    # Texts that the output must contain, with line breaks read as spaces.
    says: list[str] = field(default_factory=list)
    most_steps: int = 0  # the most steps that the shrunk history may have; replaying that history must fail too
    mended: str = ""  # a corrected program; it must pass the search, and a replay of the shrunk history
    tier: list[pytest.MarkDecorator] = field(default_factory=lambda: [pytest.mark.slow])


def quick(row: Row) -> Row:
    return replace(row, tier=[])


def long(row: Row) -> Row:
    """For the rows that take longest to find or to shrink. Others of their groups search in the same way."""
    return replace(row, tier=[pytest.mark.long("soak")])


def wrong(program: str, flags: str, most_steps: int, *says: str, mended: str = "") -> Row:
    return Row(program, f"{flags} --first-only", 1, list(says), most_steps, mended)


def refused(program: str, flags: str, says: str) -> Row:
    return Row(program, flags, 254, [says])


def published(family: str, bug: str, flags: str, most_steps: int) -> Row:
    return wrong(f"published.py {family} {bug}", f"{flags} --time-limit 60s", most_steps, mended=f"published.py {family}")


def careless(mistake: str, kind: str, most_steps: int, *says: str) -> Row:
    """Shrinking gets all the time that it needs, so that the result does not depend on the machine's speed."""
    return wrong(f"careless.py {mistake}", f"--kind {kind} --shrink-time 10m", most_steps, *says)


def document(variant: str, kind: str, most_steps: int, *says: str) -> Row:
    return wrong(f"documents.py {variant}", f"--kind {kind} --shrink-time 10m", most_steps, *says)


def nested(bug: str, most_steps: int, *says: str) -> Row:
    return wrong(f"nested.py {bug}", "--shrink-time 10m", most_steps, *says, mended="nested.py")


def tombstones(bug: str, kind: str, most_steps: int, *says: str) -> Row:
    return wrong(f"tombstones.py {bug}", f"--kind {kind} --shrink-time 10m", most_steps, *says)


def limited(bug: str, kind: str, limit: str) -> Row:
    """A faulty program of tombstones() passes as many histories within a limit."""
    return Row(f"tombstones.py {bug}", f"--kind {kind} --histories 100 --limits '{{{limit}}}'")


SMALL = """--histories 120 --limits '{"max_items":30}'"""
SAVED = shlex.quote(str(Path(__file__).resolve().with_name("saved-by-0.4.0.json")))
SAVED_TIMES = shlex.quote(str(Path(__file__).resolve().with_name("times-saved-by-0.5.0.json")))
SAVED_UNDO = shlex.quote(str(Path(__file__).resolve().with_name("undo-saved-by-0.6.0.json")))
SAVED_LAWS = shlex.quote(str(Path(__file__).resolve().with_name("laws-saved-as-version-5.json")))
EMPTIED = shlex.quote(str(Path(__file__).resolve().with_name("emptied-key.json")))
FEW = "--histories 100"
SET, SETS = "--kind add-wins-set", "--kind map:add-wins-set"
MAPS = "map:counter,map:add-wins-set,map:remove-wins-set,map:two-phase-set,map:lww-register,map:disable-wins-flag"
NESTED = "map:map:mv-register,map:map:map:enable-wins-flag"
NODE_KINDS = "grow-only-counter,grow-only-set,add-wins-set,mv-register,lww-register,laws"

ROWS = {
    "Node": Row("", says=["✓ values", "✓ cart", "✓ counter"]),
    "Node.Local": Row("", f"--local --histories 300 --kind values,cart,{NODE_KINDS}"),
    "Node.ManyReplicas": Row("", "--replicas 40 --no-crashes --histories 30", says=["30 histories of 40 replicas"]),
    "Node.SmallStates": quick(Row("", "--state-limit 400 --histories 10")),
    "Right.Kinds": Row("right.py", "--histories 60"),
    "Right.Maps": Row("right.py", f"--histories 60 --kind {MAPS},{NESTED}"),
    "Right.CausalDeltas": Row("right.py", f"--histories 60 --kind {NESTED} --deltas causal"),
    "Right.Textbook": Row("faulty.py textbook", f"{FEW} --kind cart,values --local"),
    "Right.Operations": quick(Row("faulty.py operations", FEW, says=["; 0 merges", "(0 out of order, 0 repeated)"])),
    "Right.WholeFloat": Row("faulty.py float", f"{FEW} --kind counter"),
    "Right.OneReplica": Row("faulty.py cannot-merge", f"{FEW} --kind counter --replicas 1"),
    "Right.OneKind": Row("faulty.py none", FEW, says=["✓ counter", "values: not tested", "cart: not tested"]),
    "Right.OwnAmounts": Row("faulty.py steps-of-one", FEW, says=["amounts from -1 to 1"]),
    "Right.Memory": Row("faulty.py keeps-states-in-memory", f"{FEW} --kind counter"),
    "Starter.Python": quick(Row("counter.py", f"{FEW} --pure")),
    "Starter.JavaScript": Row("counter.js", FEW),
    "Starter.Go": Row("counter.go", FEW),
    "Starter.Cpp": Row("counter.cc", FEW),
    "Starter.Laws": Row("user.py", FEW, says=["all laws hold, and no lost update was found"]),
    # For each kind of CRDT, a faulty program that the search must catch.
    "Liar.AddWins": quick(wrong("right.py other-bias", SET, 4)),
    "Liar.RemoveWins": wrong("right.py other-bias", "--kind remove-wins-set", 4),
    "Liar.TwoPhase": wrong("right.py other-bias", "--kind two-phase-set", 3),
    "Liar.EnableWins": wrong("right.py other-bias", "--kind enable-wins-flag", 4),
    "Liar.DisableWins": wrong("right.py other-bias", "--kind disable-wins-flag", 3),
    "Liar.NestedSet": wrong("right.py other-bias", "--kind map:map:add-wins-set", 4, "under a.a"),
    "Liar.Time": wrong("right.py ignores-time", "--kind lww-register", 3, "with time"),
    "Liar.Register": wrong("right.py last-to-arrive", "--kind register", 2, "violates commutativity"),
    "Liar.GrowOnly": wrong("right.py deaf-to-r3", "--kind grow-only-set,grow-only-counter,mv-register", 1, "at r3"),
    "Liar.Delete": wrong("right.py delete-is-local", "--kind map:counter --deltas causal", 4, "key a is deleted"),
    "Liar.ThirdReplica": wrong("faulty.py loses-r3", "--kind counter", 1, "r3 must show 1, but it shows 0"),
    "Liar.Fraction": wrong("faulty.py fraction", "--kind counter", 1, "must show 1, but it shows 1.25"),
    "Liar.Text": wrong("faulty.py text", "--kind counter", 0, '"total" must be a number'),
    "Liar.Unsigned": wrong("faulty.py unsigned", "--kind counter", 1, "must show -1"),
    "Liar.Overflow": wrong("faulty.py 32-bits", "--kind counter", 1, "--amounts"),
    "Liar.Duplicates": wrong("faulty.py duplicates", "--kind values --local", 1, "it shows {v1, v1}"),
    "Liar.EqualValues": wrong("faulty.py values-as-tags", "--kind values --local", 3, "v0 is written"),
    "Liar.Repeated": wrong("faulty.py operations", "--deltas any", 2, "which it has already seen"),
    "Liar.Memory": Row("faulty.py keeps-states-in-memory", "--kind counter --pure --first-only", 1),
    "Liar.Hoard": wrong("right.py", f"{SET} --state-limit 300 --deltas none", 300, "at most 300 are allowed"),
    "Clocks.ByValue": quick(Row("clocks.py by-value", FEW,
                                says=["equal times", "earlier times", "not covered by these histories: times outside"])),
    "Clocks.ByHash": Row("clocks.py by-hash", FEW),
    "Clocks.MovedOn": Row("clocks.py moves-the-time-on", FEW),
    "Clocks.Hybrid": Row("clocks.py counts-within-a-tick", FEW),
    "Clocks.SameTick": wrong("clocks.py by-actor", "", 2, "has dropped v2", "add --rising-times"),
    "Clocks.StepBack": wrong("clocks.py trusts-its-clock", "", 4, "add --rising-times"),
    "Clocks.SameValue": wrong("clocks.py skips-the-same-value", "--rising-times", 5, "must show v0"),
    "Clocks.Rising": Row("clocks.py by-actor", f"{FEW} --rising-times",
                         says=["not covered by these histories: equal times of one author; clocks"]),
    "LwwMap.Right": Row("clocks.py by-value", f"{FEW} --kind lww-map"),
    "LwwMap.Hybrid": Row("clocks.py counts-within-a-tick", f"{FEW} --kind lww-map"),
    "LwwMap.SameTick": wrong("clocks.py by-actor", "--kind lww-map", 2, "has dropped v2"),
    "LwwMap.IgnoresTime": quick(wrong("right.py ignores-time", "--kind lww-map", 3)),
    "LwwMap.NoTombstone": wrong("right.py no-tombstone", "--kind lww-map", 3, "key a is deleted at", mended="right.py"),
    "LwwMap.OtherKind": wrong("clocks.py by-value", "--kind map:lww-register", 2, "use --kind lww-map"),
    # Programs that are only correct for a few plain names and small counts.
    "Careless.None": Row("careless.py", "--histories 200 --kind add-wins-set,map:mv-register", says=["unusual names"]),
    "Careless.Case": careless("lower-case", "add-wins-set,map:counter,mv-register", 1, 'within the limit {"alphabet"'),
    "Careless.ComparesWithoutCase": long(careless("compares-without-case", "add-wins-set,map:counter", 3)),
    "Careless.Trims": careless("trims", "add-wins-set", 1, '" " is added at r1'),
    "Careless.Splits": careless("splits", "add-wins-set", 1, '"|" is added at r1'),
    "Careless.Joins": long(careless("joins", "map:counter", 3, "/")),
    "Careless.Prefix": long(careless("prefix", "add-wins-set,map:counter", 3)),
    "Careless.Empty": long(careless("ignores-empty", "add-wins-set,map:counter,mv-register", 1, '"" is added', '"" is written')),
    "Careless.Ascii": careless("ascii", "add-wins-set", 1),
    "Careless.Normalises": careless("normalises", "add-wins-set", 1, r'"e\u0301" is added'),
    "Careless.Numbers": careless("numbers", "map:counter", 1, 'under "01"'),
    "Careless.Inherits": careless("inherits", "add-wins-set,map:counter", 1),
    "Careless.Long": careless("cuts-at-255", "add-wins-set", 1, "(256 bytes) is added"),
    "Careless.VeryLong": long(careless("cuts-at-4096", "map:counter", 1, "(4097 bytes)")),
    "Careless.FewItems": quick(careless("keeps-4", "add-wins-set", 1, "item1 is added at r1, and so on until item5")),
    "Careless.ManyKeys": long(careless("keeps-100", "map:counter", 1, "(101 updates)", "apart from 100 entries in both")),
    "Careless.CountsAsText": long(careless("counts-as-text", "add-wins-set,counter", 6, "milk is added")),
    "Careless.CountsAsTwoDigits": long(careless("counts-as-two-digits", "add-wins-set", 6)),
    "Careless.OneByte": long(careless("one-byte", "add-wins-set", 2, "milk is added at r1, 256 times")),
    "Careless.Saturates": long(careless("saturates", "counter", 1, "incremented by 1 at r1, 128 times")),
    "Limits.Items": Row('careless.py keeps-2 {"max_items":2}', FEW, says=["up to 2 items", "anything beyond the limits"]),
    "Limits.OneItemMore": careless('keeps-4 {"max_items":5}', "add-wins-set", 1),
    "Limits.Updates": Row('careless.py counts-as-text {"max_updates":9}', FEW, says=["up to 9 updates by one writer"]),
    "Limits.Length": Row('careless.py cuts-at-255 {"max_length":255}', "--histories 150"),
    "Limits.OneByteMore": careless('cuts-at-255 {"max_length":256}', "add-wins-set", 1),
    "Limits.NotEmpty": Row('careless.py ignores-empty {"min_length":1}', "--histories 60 --kind map:mv-register"),
    "Limits.Alphabet": Row('careless.py only-digits {"alphabet":"0123456789","min_length":1}', FEW, says=["✓"]),
    "Limits.Flag": Row("careless.py inherits", f"""{FEW} --limits '{{"reserved":["__proto__","constructor"]}}'"""),
    "Sizes.Right": Row("tombstones.py", FEW, says=["garbage collections"]),
    "Sizes.Siblings": long(tombstones("ten-siblings", "mv-register", 32, "v11 is written")),
    "Sizes.SimilarActors": long(tombstones("no-separator", "mv-register", 3, "restarts, and loses nothing", "max_actor_number")),
    "Sizes.Gaps": tombstones("tombstones-expire", "lww-map", 3, "with time 1 ", "max_time"),
    "Sizes.Times": tombstones("time-in-32-bits", "lww-map", 2, "max_time"),
    "Sizes.AbsentKey": tombstones("ignores-absent-keys", "lww-map", 3, "key a is deleted at r2"),
    "Limits.Actors": limited("ten-siblings", "mv-register", '"max_actors":10'),
    "Limits.ActorNumber": limited("no-separator", "mv-register", '"max_actor_number":9'),
    "Limits.TimeSpan": limited("tombstones-expire", "lww-map", '"max_time_span":604799999'),
    "Limits.Time": limited("time-in-32-bits", "lww-map", '"max_time":4294967295'),
    "Limits.AbsentKey": limited("ignores-absent-keys", "lww-map", '"absent_deletes":false'),
    "Limits.RejectsAbsentKey": limited("rejects-absent-keys", "lww-map", '"absent_deletes":false'),
    "LwwMap.CrashesOnAbsentKey": wrong("tombstones.py rejects-absent-keys", "--kind lww-map", 1, "KeyError"),
    "Garbage.SmallStates": Row("tombstones.py", "--kind mv-register --state-limit 300 --histories 3"),
    "Garbage.TooEarly": tombstones("collects-everything", "mv-register", 5, 'the stable updates are {"r1":1}'),
    "Live.Load": quick(document("load-forgets-the-clock", "list", 4, "r1 is saved and loaded again")),
    "Live.Save": document("save-drops-deletes", "list", 2, "load(save(r1)) must show []"),
    "Live.Transaction": document("sends-only-the-last-edit", "list", 5, "in the same transaction"),
    "Live.Sync": document('rga {"sync":true}', "list", 6, "syncs from"),
    "List.Rga": Row('documents.py rga {"intact_runs":"forward"}', f"{SMALL} --kind list,text", says=["transactions"]),
    "List.Fractions": Row("documents.py fractions", f"{SMALL} --kind text"),
    "List.Vanishes": quick(document("delete-hides-what-follows", "list,text", 4, "must show")),
    "List.Misplaced": document("own-clock-only", "list,text", 4, "must show"),
    "List.DeletesAnother": document("replays-indexes", "list,text", 4, "it has received the delete of"),
    "List.Reorders": document("unstable-ties", "list,text", 6, "no single order agrees"),
    "List.Interleaves": document('fractions {"intact_runs":"forward"}', "list,text", 2, "which is interleaved"),
    "List.InterleavesBackward": document('rga {"intact_runs":"both"}', "list,text", 3, "which is interleaved"),
    "Text.Bytes": document("code-points", "text", 3, 'declare "text_unit": "code-points"'),
    "Text.Surrogates": document('code-points {"text_unit":"utf-16"}', "text", 3, "😀"),
    "Tree.AnyOrder": Row("documents.py skips-cycles", f"{SMALL} --kind tree --deltas any"),
    "Tree.Kleppmann": Row("documents.py kleppmann", f"{SMALL} --kind tree"),
    "Tree.RestoresAncestors": Row("documents.py restores-ancestors", f"{SMALL} --kind tree"),
    "Tree.RescuesToRoot": Row("documents.py rescues-to-root", f"{SMALL} --kind tree"),
    "Tree.Cycle": document("cycles-stay", "tree", 5, "that is a cycle"),
    "Tree.Vanishes": document("cycles-vanish", "tree", 5, "is missing, and no removal explains that"),
    "Tree.Duplicate": document("concurrent-moves-copy", "tree", 5, "must appear only once"),
    "Tree.MoveIsUndone": document("move-renews-its-parent", "tree --seed 2", 6, "must be under"),
    "Tree.MoveIsIgnored": quick(document("own-clock-only", "tree", 4, "must be under")),
    "Tree.Orphans": document("children-survive", "tree", 3, "n2 was removed"),
    "Document.Right": quick(Row("nested.py", "--histories 40", says=["undos and redos", "steps without a read"])),
    "Document.SkipsEmptyEdits": Row("nested.py skips-empty-edits", "--histories 200"),
    "Document.Overwrite": quick(nested("overwrite-inserts", 3, "document: wrong value after an update")),
    "Document.Diverges": nested("ties-go-to-the-sender", 4, "This violates"),
    "Document.Undo": nested("undoes-one-edit", 3, "for a transaction after an undo"),
    "Document.Redo": nested("cannot-redo", 3, "wrong value after a redo"),
    "Document.RunOfRedos": nested("fifth-redo", 15, "after a redo"),
    "Document.EmptyVanish": nested("drops-empty", 1, "document: missing empty container", '"empty_containers": "vanish"'),
    "Document.ShallowUndo": nested("keeps-3-undos", 8, "document: undo without effect", 'declare "undo_depth": 3'),
    "Document.Declared": Row('nested.py drops-empty,keeps-3-undos {"empty_containers":"vanish","undo_depth":3}', FEW),
    "Document.DeclaredTooDeep": wrong('nested.py keeps-3-undos {"undo_depth":4}', "", 8, "undo without effect"),
    "Document.Unread": nested("stale-until-read", 4, "it is not read"),
    "Document.Unit": wrong('nested.py none {"text_unit":"utf-16"}', "", 3, 'declare "text_unit": "code-points"'),
    "Law.Idempotence": wrong("faulty.py idempotence", "--kind laws", 1, "This violates idempotence"),
    "Law.Commutativity": quick(wrong("faulty.py commutativity", "--kind laws", 1, "This violates commutativity")),
    "Law.Associativity": wrong("faulty.py associativity", "--kind laws", 3, "This violates associativity"),
    "Law.Growth": wrong("faulty.py growth", "--kind laws", 2, "This violates growth"),
    "Law.Convergence": wrong("faulty.py lossy-deltas", "--kind laws --deltas causal", 2, "This violates convergence"),
    "Law.NothingShown": Row("faulty.py shows-nothing", f"{FEW} --kind laws", 2, ["no update changed"]),
    "Law.NoOperations": Row("faulty.py no-operations", f"{FEW} --kind laws", 2, ["no update changed"]),
    "Saved.Version1StillFails": quick(Row("published.py sets in-both-is-kept", f"--replay {SAVED}", 1, ["must show"])),
    "Saved.Version3StillFails": quick(Row("tombstones.py time-in-32-bits", f"--replay {SAVED_TIMES}", 1, ["must show {a: v2}"])),
    "Saved.Version3StillPasses": quick(Row("tombstones.py", f"--replay {SAVED_TIMES}")),
    "Saved.Version4StillFails": quick(Row("nested.py undoes-one-edit", f"--replay {SAVED_UNDO}", 1, ["after an undo"])),
    "Saved.Version4StillPasses": quick(Row("nested.py", f"--replay {SAVED_UNDO}")),
    "Saved.ADeleteMaySeeARemovalAlone": quick(Row("published.py sets", f"--replay {EMPTIED}")),
    "Saved.Version5StillFails": quick(Row("faulty.py growth", f"--replay {SAVED_LAWS}", 1, ["This violates growth"])),
    "Saved.Version5StillPasses": quick(Row("faulty.py none", f"--replay {SAVED_LAWS}")),
    "Saved.Version1StillPasses": quick(Row("published.py sets", f"--replay {SAVED}")),
    "Help.PointsToLocal": wrong("faulty.py textbook", "--kind values", 2, "add --local"),
    "Help.Throws": quick(wrong("faulty.py throws", "--kind counter", 2, "exited without answering", "RuntimeError")),
    "Help.Hangs": wrong("faulty.py hangs", "--kind counter --timeout 2s", 2, "did not answer within"),
    "Help.Prints": wrong("faulty.py prints", "--kind counter", 2, "that is not a JSON object"),
    "Help.Nests": wrong("faulty.py nests", "--kind counter", 2, "nested more than 1000 levels deep"),
    "Help.NeverReads": Row("faulty.py never-reads", "--kind counter --timeout 500ms", 1, ["does it flush"]),
    "Help.Spins": Row("faulty.py spins", "--kind counter --timeout 300ms", 1, ["did not answer within"]),
    "Help.DescribesLate": Row("faulty.py describes-late", "--kind counter --timeout 1s", 2, ['did not answer "describe"']),
    "Help.DocumentDescribesLate": Row("faulty.py describes-late", "--kind document --timeout 1s", 2, ["did not answer"]),
    "Help.TimeEndsInDescribe": quick(Row("faulty.py describes-late", "--kind document,text --time 300ms", 2,
                                         ["document: out of time", "text: out of time", 'had not answered "describe"'])),
    "Help.TimeEndsInAProbe": Row("faulty.py reads-no-cart", "--kind cart --time 1s", 2, ["cart: out of time"]),
    "Help.NotDescribed": Row("faulty.py describes-late", f"{FEW} --kind counter --no-describe"),
    "Help.NeverDrawn": Row("", f"{FEW} --kind cart --no-removals --no-crashes",
                           says=["not covered by these histories: removals; crashes"]),
    "Help.Floods": Row("faulty.py floods", "--kind counter --first-only", 1, ["more than 16 MiB"]),
    "Help.Escapes": Row("faulty.py escapes", "--kind mv-register,counter --first-only", 1),
    "Help.NoShrinking": Row("faulty.py throws", "--kind counter --shrink-time 0s --first-only", 1, ["stopped early"]),
    "Help.SlowerThanTheLimit": Row("faulty.py never-reads", "--kind counter --time-limit 500ms", 2, ["out of time"]),
    "Help.OutOfTime": Row("", "--histories 10000000 --time-limit 300ms", 2, ["out of time after"]),
    "Refused.Kind": quick(refused("", "--kind sets", "add-wins-set")),
    "Refused.NoProgram": refused("", "--reconciler ''", "the command is empty"),
    "Refused.DeepMap": refused("", "--kind map:map:map:map:map:counter", "at most 4 levels deep"),
    "Refused.LackingKind": refused("counter.py", "--kind cart", "does not implement cart; it implements counter"),
    "Refused.Description": refused("faulty.py misspelt", "", '"delta" is not a valid field'),
    "Refused.LawsAlone": refused("", "--kind laws --replicas 1", "two replicas"),
    "Refused.RisingTimes": refused("", "--rising-times", "has no effect"),
    "Refused.Limit": refused('careless.py none {"items":3}', "", 'the limit "items" does not exist'),
    "Refused.LimitsFlag": refused("", "--limits 100", "--limits: limits must be an object"),
    "Refused.NoUnit": refused('documents.py rga {"text_unit":null}', "", "must declare what its indexes count"),
    "Refused.Feature": refused('documents.py rga {"live":"yes"}', "", '"live" must be one of [false,true]'),
    "Refused.PureAndLive": refused("documents.py rga", "--pure", "cannot be used with live replicas"),
    "Refused.Redo": refused('nested.py none {"undo":false}', "", '"redo" needs "undo": true'),
    "Refused.UndoDepth": refused('nested.py none {"undo_depth":0}', "", '"undo_depth" must be an integer of at least 1'),
    "Refused.Known": refused("", f"--known {SAVED}", "line 1: expected the name of a finding"),
    "Refused.Amount": refused("", "--amounts 9000000000000000000", "is outside"),
    # github.com/basho/riak_dt, pull requests 54, 78 and 82, issue 99
    "Reported.RiakDt54": long(published("sets", "one-dot-for-an-item", SET, 6)),
    "Reported.RiakDt78": published("sets", "later-clock-wins", SET, 3),
    "Reported.RiakDt82": long(published("sets", "in-both-is-kept", SET, 8)),
    "Reported.RiakDt99": long(published("sets", "delete-drops-deferred", f"{SETS} --contexts", 6)),
    # github.com/basho/riak_kv, issue 679, pull request 746
    "Reported.RiakKv679": published("siblings", "actor-outlives-its-state", "--kind values", 6),
    "Reported.RiakKv746": long(published("siblings", "all-siblings-or-none", "--kind values", 5)),
    # github.com/Snapchat/KeyDB, issues 83, 111 and 247
    "Reported.KeyDb83": long(published("timed", "delete-leaves-no-tombstone", "--kind two-phase-set", 3)),
    "Reported.KeyDb111": published("timed", "counter-is-one-value", "--kind counter", 2),
    "Reported.KeyDb247": published("timed", "tie-goes-to-the-other", "--kind lww-register", 2),
    # github.com/akka/akka-core, issue 22648
    "Reported.Akka22648": long(published("sets", "delta-of-delete-keeps-items", f"{SETS} --deltas causal", 5)),
    # github.com/rust-crdt/rust-crdt, issue 35
    "Reported.RustCrdt35": long(published("sets", "nested-merge-forgets-deletes", SETS, 5)),
    # The Dynamo paper, §4.4
    "Reported.DynamoPruning": published("siblings", "clock-is-pruned-at-ten", "--kind values", 32),
}

# The merges of applications.
LAWS_ONLY = '{"sequential":false}'


def application(name: str, flags: str = FEW, exit_code: int = 0, *says: str) -> Row:
    return Row(f"serve_application.py {name}", flags, exit_code, list(says))


def wrong_application(name: str, *says: str, mended: str = "") -> Row:
    return wrong(f"serve_application.py {name}", "--histories 200 --shrink-time 10m", 6, *says,
                 mended=mended and f"serve_application.py {mended}")


APPLICATIONS = {
    "GiftCard": wrong_application("GiftCard", "never negative", "broken by a merge"),
    "Roster": wrong_application("Roster", "somebody is on call"),
    "Likes": wrong_application("Likes", "laws: lost update"),
    "Contact": wrong_application("Contact", "laws: lost update", mended="ContactByField"),
    "Projects": wrong_application("Projects", '"each task has a project" broken by a merge', "need coordination"),
    "Invoices": wrong_application("Invoices", '"numbers are unique" broken by a merge'),
    "Tickets": wrong_application("Tickets", "change by a refused operation"),
    "ShallowPreferences": wrong_application("ShallowPreferences", "lost change of one side", mended="DeepPreferences"),
    "Bookmarks": wrong_application("Bookmarks", "lost change of one side"),
    "Pantry": wrong_application("Pantry", "laws: lost update", mended="PantryByDifference"),
    **{name: application(name, FEW, 0, "no lost update was found")
       for name in ("Escrow", "ContactByField", "BookingLog", "DeepPreferences", "PantryByDifference")},
    "BrokenByAnUpdate": wrong_application("CarelessGiftCard", "broken by an update", "could have refused it"),
    "BrokenAtTheStart": application("OverdrawnFromTheStart", "--first-only", 1, "broken at the start"),
    "InvariantIsNoBoolean": application("NumbersAsInvariants", "--first-only", 1, "true or false for each name"),
    "AllIsRefused": application("RefusesAll", "--histories 20", 2, "no update changed", "covered: 0 updates"),
    "ResultsDoNotHideALoss": wrong_application("LikesWithResults", "laws: lost update", "and returns"),
    "RandomUpdatesDemandNothing": application("RandomContact", "--histories 30"),
    "OnlyListedOperationsAreRepeated": application("Checklist", "--histories 30", 0, "not listed in another order"),
    "LiveActorsKeepTheirOwnData": Row("visits.py", "--histories 60", says=["no lost update", " 0 on which the orders differ"]),
    "LiveReplicasLoseAnUpdate": wrong("visits.py longer-wins", FEW, 2, "laws: lost update"),
    "LawsAloneSaySo": application(f"Likes {LAWS_ONLY}", "--histories 30", 0, "may agree on a wrong answer", '"sequential": true'),
    "ShallowMergeBreaksALaw": wrong_application(f"ShallowPreferences {LAWS_ONLY}", "This violates preservation"),
    "RemovalFromAListMustSurvive": wrong_application(f"Bookmarks {LAWS_ONLY}", "made to the element"),
    "UnchangedSideMustYield": wrong_application(f"KeepsOurs {LAWS_ONLY}", "This violates identity"),
    "ThreeWayNeedNotCommute": application(f"OursWins {LAWS_ONLY}"),
    "ThreeWayMayDeriveACount": application(f"TagsWithCount {LAWS_ONLY}"),
    "LargeSettingPasses": application('RecentSearches {"settings":[{"size":9}]}', "--histories 30", 0, "1 setting"),
    "SmallSettingFails": wrong_application('RecentSearches {"settings":[{"size":9},{"size":2}]}', 'setting: {"size":2}'),
    "UntriedSettingIsListed": application('Escrow {"settings":[{"a":1},{"a":2}]}', "--histories 1", 0, "the setting {"),
    "SettingsAreObjects": application('Likes {"settings":[3]}', "", 254, "a list of 1 to 64 objects"),
    "SettingNeedsUndo": application('Likes {"settings":[{"undo_depth":3}]}', "", 254, 'setting 1: "undo_depth" needs'),
    "ThreeWayHasNoDeltas": application("Pantry", "--deltas any", 254, '"three_way" cannot be combined'),
}
ROWS |= {f"Application.{name}": row for name, row in APPLICATIONS.items()}

# Libraries from npm.
SOME = "--histories 200"
LIBRARIES = {
    "Yjs": Row("yjs.js", FEW),
    "Yjs.Starter": Row("yjs_text.js", FEW),
    "Automerge": Row("automerge.js", f"{FEW} --kind counter,register,add-wins-set,list,text"),
    "Automerge.DeletedValue": wrong("automerge.js", "--kind map:mv-register --shrink-time 10m", 7, "key a is deleted"),
    "Loro": Row("loro.js", f"{FEW} --kind counter,register,add-wins-set,list,text,tree,laws:rich-text"),
    "Loro.PanicInADocument": Row("loro.js", f"{FEW} --kind document --seed 2 --first-only --shrink-time 0s", 1,
                                 ["counter should be continuous"]),
    "DeltaCrdts.ccounter": wrong("delta_crdts.js ccounter", "--deltas none", 2),
    "DeltaCrdts.lexcounter": wrong("delta_crdts.js lexcounter", "--deltas none", 2),
}
for name in ("gcounter", "pncounter", "gset", "2pset", "rworset", "mvreg", "lwwreg"):
    LIBRARIES[f"DeltaCrdts.{name}"] = Row(f"delta_crdts.js {name}", SOME)
for name in ("aworset", "ewflag", "dwflag"):
    LIBRARIES[f"DeltaCrdts.{name}"] = Row(f"delta_crdts.js {name}", f"{SOME} --deltas none")
    LIBRARIES[f"DeltaCrdts.{name}.Deltas"] = wrong(f"delta_crdts.js {name}", "", 5, "applies the delta")
ROWS |= {name: long(row) for name, row in LIBRARIES.items()}
