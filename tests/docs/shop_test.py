"""The shop of docs/guides/applications.md: a search finds each planted bug, and passes the fixed shop."""

import shutil

import pytest

from support.programs import EXAMPLES, INVALID, PROGRAMS, TREE, needs_program, needs_simulated_targets
from tutorial_test import BLOCK, run

pytestmark = pytest.mark.long("databases")

FIX = ("idempotency_key = secrets.token_hex()", "idempotency_key = order")
CHARGE = '            ledger.hset("charges", idempotency_key, order)\n'
FORGET = '            query("delete from outbox where id = %s", order)\n'
# For each bug: the edits of shop.py, and how the name of its finding begins. Faults in several roles can show the first three.
BUGS = {
    "new key for each try": ([], "rule billed-once is broken (needs "),
    "forgets before it bills": ([FIX, (CHARGE + FORGET, FORGET + CHARGE)], "rule billed is broken (needs "),
    "outbox in a second transaction": (
        [FIX, ('insert into outbox select id from placed""", order)',
               'select from placed""", order)\n    query("insert into outbox values (%s) on conflict do nothing", order)')],
        "rule billed is broken (needs "),
    "commits without a sync": ([FIX, ('user="postgres")', 'user="postgres", options="-c synchronous_commit=off")')],
                               "rule kept is broken (needs restart on db)"),
    "a repeated order takes stock": ([FIX, ("items - 1 from placed", "items - 1")], "rule stock is broken (needs no fault)"),
    "never connects again": ([FIX, ("connection.cache_clear()", "pass")], "no recovery (needs restart on db)"),
}


def write_shop(folder, edits):
    needs_simulated_targets()
    needs_program("pg_isready")
    for example in ("shop", "postgresql"):
        shutil.copytree(EXAMPLES / example, folder / example)
    source = folder / "shop/shop.py"
    for old, new in edits:
        assert old in source.read_text()
        source.write_text(source.read_text().replace(old, new))


@pytest.mark.parametrize("bug", BUGS)
def test_a_search_finds_the_bug(harness, folder, bug):
    edits, name = BUGS[bug]
    write_shop(folder, edits)
    assert name in harness("fuzz --target shop/shop.toml --runs 20 --jobs 1 --first-only --shrink-time 0s", expect=INVALID).text


def test_the_guide_prints_what_it_shows(folder):
    write_shop(folder, [])
    (folder / "bin").symlink_to(PROGRAMS)
    (folder / "docs").symlink_to(TREE / "docs")
    blocks = dict(BLOCK.findall((TREE / "docs/guides/applications.md").read_text("utf-8")))
    run(blocks["console"], folder)
    assert tuple(line[1:].strip() for line in blocks["diff"].splitlines()) == FIX


def test_a_search_passes_the_fixed_shop(harness, folder):
    write_shop(folder, [FIX])
    harness("fuzz --target shop/shop.toml --runs 20 --jobs 1")
