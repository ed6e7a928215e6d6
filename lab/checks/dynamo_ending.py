"""The checks with which every scenario of exercises 18 to 20 ends."""

from dynamo_cluster import TO_NOTICE, TO_SETTLE, Cluster, listed
from scenario import HOUR, YEAR, Failed

MINUTE = 60


def ending(run: Cluster) -> None:
    audit_arrivals(run)
    age(run)
    when = "a long pause of all nodes and the end of all faults"
    if run.sloppy or not run.difference(run.nodes):
        run.converge(when)
    else:
        run.converge_by_reads(when)
    # The replicas are equal, so the harness waits only briefly. But a write in doubt may still turn up.
    if any(each.outcome in (None, "info") for each in run.requests):
        run.sleep(TO_SETTLE)


def audit_arrivals(run: Cluster) -> None:
    """A node writes its own dump, so this looks at its messages and its disk instead."""
    for (item, node), source in run.arrivals.items():
        key = run.key_of.get(item, "")
        if key in run.homes and node not in run.homes[key] and (key, node) not in run.asked:
            what = f"{node} wrote {item} to its disk" if source == "disk" else f"{source} sent {item} to {node}"
            raise Failed(f"Nothing had failed, yet {what}. No client had asked {node} about {key}, whose homes are "
                         f"{listed(run.homes[key])}.", key, item)


def age(run: Cluster) -> None:
    """Lets whatever can expire do so, before the partition ends. Paused nodes cost nothing, and their clocks move on.

    A correct timer may make up for every tick that it has missed, and after hours that would exceed the budget of the run. It
    shows after a shorter pause, as a burst of far more messages than the nodes send afterwards.
    """
    burst = pause_all(run, MINUTE)
    start = count_messages(run)
    run.sleep(TO_NOTICE)
    cheap = MINUTE + 4 * (count_messages(run) - start)  # one message for each second of the first pause is cheap
    if burst <= cheap and pause_all(run, 2 * HOUR) <= cheap and run.ages_a_year:
        pause_all(run, YEAR)


def pause_all(run: Cluster, seconds: float) -> int:
    """Returns the number of messages in the second after it."""
    start = count_messages(run)
    run.pause_for(seconds, *run.nodes)
    run.sleep(1)
    return count_messages(run) - start


def count_messages(run: Cluster) -> int:
    """The id of a new message also counts those of the service `clock`, which scenarios do not see."""
    run.dump(run.nodes[0])
    return run.last_id
