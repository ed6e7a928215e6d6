"""Chooses the cases of table.py that are recorded, and those that run on live processes.

Every store under every nemesis would be thousands of runs. Here each lie, habit, row and nemesis occurs at least once.
Each choice depends only on the names involved, so a new row moves few other cases.
"""

import re
from dataclasses import replace
from hashlib import sha256

from case import Case
from table import ANY, AWKWARD, NEMESES, ONLY_REAL, ROWS, TARGET_FILES, UNDECIDED

FAULTS = [nemesis for nemesis in NEMESES if nemesis != "none"]


def one_for_each(cases, key):
    """Of the cases that have the same key, an arbitrary one that is always the same."""
    return list({key(case): case for case in sorted(cases, key=lambda case: sha256(str(case).encode()).digest())}.values())


def under(nemeses, cases):
    """Leaves out the faults that really destroy the store's data."""
    crossed = (replace(case, nemesis=nemesis) for case in cases for nemesis in nemeses if re.search(NEMESES[nemesis], case.row))
    return [case for case in crossed if not case.wipes_memory()]


def hides_lie(case):
    """Losing more disks than the store survives explains any loss. Nodes that have joined were never killed."""
    joins = case.row.endswith("members") and case.nemesis in ("membership", "all")
    return case.nemesis == "lose-many-disks" or (joins and case.habit == "never-recovers")


LIARS = [Case(row, lie) for row in ROWS for lie in ROWS[row]]
HONEST = [Case(row, "honest") for row in ROWS]
CORRECT = [Case(row, habit, layout) for habit, layout, rows in AWKWARD for row in ROWS if re.search(rows, row)]
OTHERS = [
    *(Case(row, habit) for row in UNDECIDED for habit in UNDECIDED[row]),
    *(Case("counter,eventual", lie, wire) for lie in ("answers-garbage", "breaks-protocol") for wire in ("http", "redis")),
    # In the layouts leader and shards, only one node answers for a key.
    *(Case(row, *store) for row in ("register,linearizable", "cart,eventual", "append,serializable", "queue,eventual")
      for store in (("recovers-slowly", "leader"), ("honest", "shards"), ("keeps-nothing", "shards"))),
]
CROSSED_LIARS = [case for case in under(FAULTS, LIARS) if not hides_lie(case)]
CROSSED_CORRECT = under(FAULTS, CORRECT)

# A lie that several rows expect to show in the same way runs without faults in one of them, and under a nemesis on each
# other workload. The lies of ANY do not depend on the workload.
PLAIN_LIARS = set(one_for_each(LIARS, lambda case: (case.habit, case.row in TARGET_FILES, str(ROWS[case.row][case.habit]))))
REPEATED_LIARS = [case for case in CROSSED_LIARS if case.store() not in PLAIN_LIARS and case.habit not in ANY]
RECORDED = sorted({
    *HONEST, *OTHERS, *PLAIN_LIARS,
    *one_for_each(REPEATED_LIARS + CROSSED_CORRECT, lambda case: (case.workload(), case.habit, case.layout)),
}, key=str)

LIVE = sorted({
    *HONEST,
    *one_for_each(LIARS + OTHERS, lambda case: (case.habit, case.layout)),
    *one_for_each(LIARS, lambda case: case.row),
    *one_for_each(under(["none"], CORRECT), lambda case: (case.habit, case.layout)),
    Case("register,linearizable", "quits-slowly", "leader", "full-disk"),
    # Each nemesis strikes a correct store on real processes, and a liar in the simulated world if that has the nemesis.
    *one_for_each((case for case in CROSSED_CORRECT if case.row in TARGET_FILES or case.nemesis == "messages"),
                  lambda case: case.nemesis),
    *(replace(case, simulated=case.row in TARGET_FILES and case.nemesis not in ONLY_REAL)
      for case in one_for_each(CROSSED_LIARS, lambda case: case.nemesis)),
}, key=str)
