"""The lists in the manual agree with the programs: nemeses, workloads, checkers, formats, fields and exercises."""

import json
import re
from pathlib import Path

import pytest

from support.programs import ANY_VERDICT, BAD_INPUT, TREE, listed, needs_simulated_targets

pytestmark = pytest.mark.together

PAGES = {"nemeses": ["reference/faults.md"], "workloads": ["guides/targets.md", "guides/maelstrom.md"],
         "checkers": ["reference/checkers.md"]}


def names_in_tables(page: Path) -> set[str]:
    """Returns the words in the first column of the page's tables, without the addresses of links."""
    cells = re.findall(r"^\| ([^|]*) \|", page.read_text("utf-8"), re.MULTILINE)
    return {word for cell in cells for word in re.findall(r"[\w-]+", re.sub(r"\(.*?\)", "", cell))}


@pytest.mark.parametrize("kind", PAGES)
def test_the_manual_has_a_row_for_each(kind):
    documented = {"none"}.union(*(names_in_tables(TREE / "docs" / page) for page in PAGES[kind]))
    assert not listed(kind).keys() - documented, f"missing in {' or '.join(PAGES[kind])}"


def page_text(page: str) -> str:
    return (TREE / page).read_text("utf-8")


def rows_under(page: str, heading: str) -> list[list[str]]:
    """The cells of the rows of the table whose first line begins with `heading`."""
    table = page_text(page).partition("\n" + heading)[2].partition("\n\n")[0].splitlines()[2:]
    assert table, f"{page} has no table {heading}"
    return [[cell.strip() for cell in row.split("|")[1:-1]] for row in table]


def quoted(text: str) -> set[str]:
    return set(re.findall(r"`([^`]+)`", text))


def common_faults() -> dict[str, list[str]]:
    """The cells "simulated nodes", "simulated databases" and "in `all`" of each nemesis in the first table of faults.md."""
    rows = rows_under("docs/reference/faults.md", "| `--nemesis` | what happens | simulated nodes |")
    return {name: row[2:] for row in rows for name in quoted(row[0])}


def test_the_table_of_faults_says_which_are_simulated_and_which_can_be_aimed(harness):
    exceptions = re.search(r"in the first table except (.*?)\.", page_text("docs/reference/faults.md"), re.DOTALL)[1]
    for name, (simulated, _, _) in common_faults().items():
        flags = f"run --sim --nemesis {name} --time-limit 2s --nemesis-interval 500ms --rate 10 --seed 1"
        harness(flags, expect=BAD_INPUT if simulated == "no" else ANY_VERDICT)
        if simulated != "no":
            harness(f"{flags} --aim one", expect=BAD_INPUT if name in quoted(exceptions) else ANY_VERDICT)


def test_the_table_of_faults_says_which_work_for_simulated_databases(harness, folder):
    """The nodes exit at once, so a run that is not refused ends with the code for a cluster that does not start."""
    needs_simulated_targets()
    (folder / "store.toml").write_text("""
        workloads = ["register"]
        node.command = ["false"]
        client.protocol = "redis"
        fault.nothing.begin = ["true"]""")
    for name, (_, simulated, _) in common_faults().items():
        harness(f"run --sim --target store.toml --nemesis {name}", expect=BAD_INPUT if simulated == "no" else 255)


def test_the_table_of_faults_says_which_are_in_all_when_simulated(harness):
    harness("run --sim --nemesis all --time-limit 60s --rate 5 --seed 1", expect=ANY_VERDICT)
    faults = common_faults()
    assert faults.keys() & harness.history()[0]["nemesis"] == {name for name in faults if faults[name][2] == "yes"}


def test_the_layers_of_the_checkers_have_a_folder_for_each():
    rows = rows_under("checkers/README.md", "| layer |")
    assert not listed("checkers").keys() - quoted(" ".join(row[2] for row in rows))


def test_the_formats_are_those_that_check_reads(harness):
    formats = re.search(r"--format NAME (.*?) \(default", harness("check --help-all").text)[1].split(", ")
    assert quoted(" ".join(row[1] for row in rows_under("docs/reference/jepsen-formats.md", "| format |"))) == set(formats)


def test_the_scenes_are_those_that_up_has(harness):
    scenes = re.search(r"--scene NAME .*?: (.*?), or a file", harness("up --help-all").text)[1].split(", ")
    assert quoted(" ".join(row[0] for row in rows_under("docs/reference/dashboard.md", "| scene |"))) == set(scenes)


def test_each_kind_of_reconciler_has_a_row(harness):
    kinds = harness("fuzz reconcile --kind other", expect=BAD_INPUT).text.partition("there are ")[2].split(", ")
    tables = ("| kind | updates | value |", "| kind | updates | answer to a read |")
    rows = [row for table in tables for row in rows_under("docs/reference/reconcilers.md", table)]
    assert quoted(" ".join(row[0] for row in rows)) == set(kinds) - {"all", "laws"}  # `laws` has a section instead


def test_the_fields_of_histories_and_results_are_described(harness):
    run = harness("run --sim --workload g-set --nemesis kill --time-limit 3s --seed 1 --json", expect=ANY_VERDICT)
    header = harness.history()[0]
    search = harness("fuzz --runs 2 --json", expect=ANY_VERDICT)
    saved = json.loads((harness.folder / "store/latest-fuzz/search.json").read_text())
    parts = re.split(r"^#+ (.*)$", page_text("docs/reference/files.md"), flags=re.MULTILINE)
    sections = dict(zip(parts[1::2], parts[2::2]))
    for heading, fields in [("`test`: the first line", header.keys() - {"type"}),
                            ("results.json", set(run.json).union(*run.json["results"])),
                            ("Results of other commands", search.json.keys()), ("search.json", saved.keys())]:
        assert not fields - quoted(sections[heading]), f"missing under {heading}"


def test_the_lab_lists_each_exercise_with_its_title_and_hours(harness):
    printed = re.findall(r"^ +(\d+)  (.*?)  \d+ points, (\S+) h", harness("lab list --lab", TREE / "lab").stdout, re.MULTILINE)
    rows = [row for row in rows_under("lab/README.md", "| | promise |") if row[0]]
    assert [(row[0], re.match(r"\[(.*?)\]", row[1])[1], row[-1]) for row in rows] == printed
