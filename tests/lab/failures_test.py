"""What a student sees: the story of the item that made a scenario fail, and the links of a work folder."""

import json
import re
import shutil

import pytest

from grading import EXERCISES, make_work, table_of
from support.programs import INVALID


def check(harness, number, what):
    """Returns the output, the item of its story, and the texts of its rows."""
    mistake, = (each for each in table_of(EXERCISES[number] / "solutions/mistakes.toml")["mistake"] if each["what"] == what)
    make_work(EXERCISES[number], mistake, harness.folder / "work")
    output = harness(f"lab check --work work --step {mistake['step']} --jobs 1 --time 10m", expect=INVALID).stdout
    assert len(output.splitlines()) <= 40
    return " ".join(output.split()), re.search(r"The story of (\S+) in cart", output)[1], re.findall(r"\d s  . (.*)", output)


@pytest.mark.slow
def test_the_story_of_a_lost_hint_shows_who_never_got_the_item(harness):
    text, item, rows = check(harness, 19, "replaces a hint by the next one")
    home = re.search(f"on its home (n.) lacks {item}", text)[1]
    holders = [row.split()[3] for row in rows if re.fullmatch(f"the dump of n. has {item}", row)]
    assert len(holders) == 2 and home not in holders
    assert re.search(f"sends put with {item} to {home}, and it never arrives .* {home} receives put without {item}", text)


@pytest.mark.slow
def test_the_story_of_an_item_that_returns_follows_its_tombstone(harness):
    text, item, _ = check(harness, 18, "lets a late addition replace its tombstone")
    assert re.search(f"adds . x {item} .* removal of {item} .* get_ok with the tag of {item} .* finds [^✗]*{item}", text)


@pytest.mark.slow
def test_the_story_of_a_lost_disk_has_no_messages_of_other_carts(harness):
    text, item, rows = check(harness, 20, "skips buckets that the peer lacks")
    assert re.search(f"the dump of (n.) has {item} .* \\1 is killed, and the disk is lost .* dump of \\1 no longer has", text)
    assert not [row for row in rows if "the tag of" in row], "forty carts have the same tags, and nothing was removed"


@pytest.mark.slow
def test_a_long_story_is_cut_for_the_screen_but_not_in_the_picture(harness, folder):
    text, _, rows = check(harness, 19, "never drops a hint")
    hidden = int(re.search(r"not shown: (\d+) more rows? of the picture", text)[1])
    page = (folder / "work/failure.html").read_text()
    moments = json.loads(re.search(r'id="data"[^>]*>(.*?)</script>', page, re.DOTALL)[1])["moments"]
    assert len([each for each in moments if each["kind"] != "remark"]) == len(rows) + hidden
    assert rows[-1] == "the scenario fails"


def links_in(page):
    return re.findall(r"\]\(([^):#]+)[)#]", page.read_text())


@pytest.mark.parametrize("exported", [False, True])
def test_the_links_of_a_work_folder_stay_inside_it(harness, folder, exported):
    if exported:
        harness("lab export out --through 17,18")
    for number in range(14, 19):
        harness(f"lab start {number} --to work {'--lab out/lab' if exported else ''}")
    pages = list(folder.glob("work/**/*.md"))
    assert len([link for page in pages if page.parent.parent.name == "work" for link in links_in(page)]) >= 15
    for page in pages:
        own = folder / "work" / page.relative_to(folder / "work").parts[0]
        for link in links_in(page):
            assert (page.parent / link).is_file() and (page.parent / link).resolve().is_relative_to(own.resolve()), (page, link)


def test_a_link_brings_no_solution_into_a_work_folder(harness, folder):
    exercise = shutil.copytree(EXERCISES[1], folder / "lab" / EXERCISES[1].name)
    (folder / "lab/teacher.md").write_text("secret")
    (exercise / "README.md").write_text("[a](solutions/text/answers.toml) [b](../teacher.md) [c](start/text/answers.toml) "
                                        "[d](answers.toml) [e](https://example.org) `f[0](x)`")
    harness("lab start 1")
    assert (folder / exercise.name / "README.md").read_text() == "a b c [d](answers.toml) [e](https://example.org) `f[0](x)`"
    assert not (folder / exercise.name / ".pages").exists()
