"""Properties of every story of a violation:

- it begins with one sentence, and has at most 25 rows;
- it has the read that shows the violation, with the value that the read returned;
- it shows or counts the faults if the violation needs one, and names none that came later;
- if no operation shows the violation, as with a crash, it ends with that violation.
"""

import json
import re
from collections.abc import Iterator
from typing import Any

MAX_ROWS = 25
Json = dict[str, Any]


def names_of(value: Any) -> list[str]:
    """A row has to mention one of these to show `value`."""
    if value is None or value == []:
        return [""]
    if isinstance(value, list):
        return [name for element in value for name in names_of(element)]
    if isinstance(value, dict) and ("item" in value or "member" in value):
        return [value.get("item") or value["member"]]
    return [(value if isinstance(value, str) else json.dumps(value, separators=(",", ":")))[:100]]


def flaws_of(story: Json, witness: Json, events: dict[int, Json], needs_a_fault: bool) -> Iterator[str]:
    rows, sentence = story["moments"], story["sentence"]
    if len(rows) > MAX_ROWS:
        yield f"{len(rows)} rows"
    if not witness["events"]:  # its sentence is that of the checker
        if [row["kind"] for row in rows if row["kind"] != "remark"][-1] != "found":
            yield "it does not end with the violation"
        return
    if not re.fullmatch(r"[A-Z].*\.", sentence) or re.search(r"\. [A-Z]", sentence):
        yield "it does not begin with one sentence"
    marked = [row for row in rows if row["kind"] == "found"]
    # An earlier read may take the place of the one that the proof cites.
    earlier = [row["event"] for row in marked if row.get("event", float("inf")) <= witness["events"][-1]]
    answers = [events[index] for index in witness["events"] + earlier if events[index]["type"] == "ok"]
    reads = {event["index"]: event.get("value") for event in answers if event["f"] == "read"}
    # A compare-and-set that succeeds has read the value that it replaces.
    swaps = {event["index"] for event in answers if event["f"] == "cas"}
    if any(row.get("event") in swaps for row in marked):
        reads = {}
    shown = [row["text"] for row in marked if row.get("event") in reads]
    if not marked or (reads and not shown):
        yield "the violating read is missing"
    elif reads and not any(name in shown[0] for name in names_of(reads[marked[0]["event"]])):
        yield "the value of the violating read is missing"
    # Of many faults, none is picked out by chance.
    shows_faults = needs_a_fault and not re.search(r"but \d+ had come before|active: \d+ between", str(story["circumstances"]))
    if shows_faults and not any(row["kind"] == "fault" for row in rows):
        yield "the violation needs a fault, and the story has none"
    if shows_faults and not story["faults"] and witness["family"] != "failed-write":
        yield "it names no fault"
    if marked and any(fault > marked[0].get("event", fault) for fault in story["faults"]):
        yield "it names a fault that came after the violation"


def expect_good_stories(harness, need_a_fault) -> int:
    """Checks the stories in the report of the latest run, and counts them. `need_a_fault` has the checkers that would find
    nothing without faults."""
    page = (harness.latest / "report.html").read_text()
    report = json.loads(page.partition('id="data">')[2].partition("</script>")[0])
    results = {result["checker"]: result for result in report["judgement"]["results"]}
    events = {record["index"]: record for record in harness.history() if "index" in record}
    for each in report["stories"]:
        witness = results[each["checker"]]["witnesses"][each["witness"]]
        flaws = list(flaws_of(each["story"], witness, events, each["checker"] in need_a_fault))
        assert not flaws, f"{each['checker']} {each['witness']}: {flaws}\n{each['story']['sentence']}"
    return len(report["stories"])
