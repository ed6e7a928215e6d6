"""The scenarios of exercises 18 to 20. Each exercise.toml says what they test, and with which nodes and quorums.

An outsider is a node that is no home of the cart in question. Each scenario goes on with dynamo_ending.py, which ends the
partition that it leaves.
"""

import json
import string
from itertools import combinations, product

from dynamo_cluster import CROWD, TO_ANSWER, TO_NOTICE, TO_SETTLE, Cluster, items_in, listed, size_of
from dynamo_ending import age, audit_arrivals, ending
from scenario import Condition, Failed, Json, play

MAX_IDLE_BYTES = 10_000  # per node and second
LONG_ABSENCE = 200  # for nodes that count ticks or attempts, and so do not notice that a pause has aged them


def rotations(nodes: list[str]) -> list[list[str]]:
    return [nodes[i:] + nodes[:i] for i in range(len(nodes))]


# ---- The ring and strict quorums


def placement(run: Cluster) -> None:
    keys = [f"cart:{number}" for number in range(1, 41)]
    orders = [(run.addition(key), via) for key in keys for via in run.random.sample(run.nodes, 2)]
    run.serve(orders[:2])  # most mistakes show in one cart, whose story is short
    run.find_homes(keys[:1])
    run.serve(orders[2:])
    run.find_homes(keys)
    run.converge("writes without any fault")
    for node in run.nodes:
        if (count := sum(node in homes for homes in run.homes.values())) in (0, len(keys)):
            raise Failed(f"{node} is a home of {count} of {len(keys)} carts, so the ring does not spread them.")
    run.expect_quiet()
    audit_arrivals(run)
    if run.sloppy:  # then outsiders answer with what they hold, whatever their dumps show and however it was encoded
        strangers = {key: [node for node in run.others(*run.homes[key]) if (key, node) not in run.asked] for key in keys}
        key = max(keys, key=lambda each: len(strangers[each]))
        run.connect(side := strangers[key])
        for item in run.read(key, side[0]).values() if len(side) >= run.r else []:
            raise run.failure_of((f"cart.read {key}", side[0]), f"showed {item}, which only the homes may store", item)


def bulky_item(run: Cluster) -> None:
    """No encoding brings 2,000 random letters under 1,400 bytes, while a hash of them is as short as any other."""
    key, homes, _ = run.new_cart()
    run.sleep(TO_SETTLE)
    longest = max(map(size_of, run.sent), default=0)
    run.serve([(run.addition(key, "-" + "".join(run.random.choices(string.ascii_letters, k=2000))), homes[0])])
    run.converge("a write without any fault")
    began = run.now
    for message in run.expect_quiet():
        if size_of(message) >= longest + 1400:
            raise Failed(f"All replicas had been equal for {TO_SETTLE} s and no client was active, yet {message['src']} still "
                         f"sent the contents of {key} to {message['dest']}, in some encoding. The message had "
                         f"{size_of(message):,} bytes, and none had over {longest:,} until an item of 2,000 letters was added.",
                         since=began)


def shopping(run: Cluster) -> None:
    key = "cart:1"
    run.do("bad-network 0 30 disordered")
    run.serve([(f"cart.read {key}", via) for via in run.nodes] + [(f"cart.remove {key} jam", run.nodes[0])])
    for first, second, third, *_ in rotations(run.nodes):
        item = run.add_to_remove(key, first)
        run.read_fresh(key, second)
        run.serve([(f"cart.add {key} {item} {quantity}", via) for quantity, via in zip((2, 2, -1, 1), run.nodes)])
        run.remove(key, item, second)  # only the first of the five additions
        run.read_fresh(key, third)
        run.serve([(f"cart.remove {key} {item} unseen", third)])
        run.read_fresh(key, first)
        run.serve([(f"cart.add {key} {item} 1", first)])
        run.read_fresh(key, second)
    run.do("good-network")
    run.find_homes([key])
    run.converge("the last write")


def removal_overtakes(run: Cluster) -> None:
    """W is 1, so the removal is acknowledged by a home that has never heard of the addition."""
    key, homes, _ = run.new_cart()
    for first, second, *_ in rotations(homes):
        run.connect()
        run.remove(key, run.add_to_remove(key, first), second)
        run.connect(run.nodes)
        run.read_fresh(key, first)


def late_addition(run: Cluster) -> None:
    key, homes, _ = run.new_cart()
    for first, second, late in rotations(homes):
        run.do("hold-messages *", *run.links([first], [late]))
        run.remove(key, run.add_to_remove(key, first), second)
        run.add(key, second)
        run.do("pass-messages")
        run.sleep(0.1)
        run.converge("a delayed addition arrived behind its removal")


def long_absence(run: Cluster) -> None:
    run.ages_a_year = True
    key, (absent, via, _), _ = run.new_cart()
    item = run.add_to_remove(key, via)
    run.converge("a write without any fault")
    run.connect(run.others(absent))
    run.remove(key, item, via)
    run.sleep(LONG_ABSENCE)


def overlap(run: Cluster) -> None:
    """Writes reach only W homes, and reads only R, with as few as possible in common."""
    key, homes, outsiders = run.new_cart()
    for order, is_via_home in product(rotations(homes), (True, False)):
        writers, readers = order[:run.w], order[-run.r:]
        writer, reader = (writers[0], readers[-1]) if is_via_home else outsiders[:2]
        run.connect(run.nodes)
        item = run.add_to_remove(key, writer)
        run.sleep(0.01)
        run.connect([writer, *writers])
        run.remove(key, item, writer)
        run.add(key, writer)
        run.connect([reader, *readers])
        run.read_fresh(key, reader)


def too_few(run: Cluster) -> None:
    """With strict quorums, neither outsiders nor duplicated answers make up for a home."""
    key, homes, outsiders = run.new_cart()
    run.do("bad-network 0 50")
    for order in rotations(homes):
        run.connect(run.nodes)
        item = run.add_to_remove(key, order[0])
        if order == homes:  # a question that is repeated gets several answers too
            run.do("slow-links 600", *run.links(run.nodes, run.nodes))
        run.connect(side := order[:run.w - 1] + outsiders)
        run.refuse([(run.addition(key), via) for via in side], "fewer than W homes can have stored it")
        run.refuse([(f"cart.remove {key} {item}", side[0])], "fewer than W homes can have stored it", [run.customer_of[item]])
        run.connect(side := order[:run.r - 1] + outsiders)
        run.refuse([(f"cart.read {key}", via) for via in side], "fewer than R homes can have answered")
        if order == homes:
            run.do("fast-links")
    run.connect(run.nodes)
    run.remove(key, run.add_to_remove(key, homes[0]), homes[0])


def read_repair(run: Cluster) -> None:
    run.ages_a_year = True
    key, homes, _ = run.new_cart()
    for stale, via, *_ in rotations(homes):
        run.connect(run.others(stale))
        item = run.add_to_remove(key, via)
        run.converge_by_reads()
        run.connect(run.others(stale))
        run.remove(key, item, via)
        run.converge_by_reads()
    for stale, via, *_ in rotations(homes):
        run.connect(run.others(stale))
        run.add(key, via)


def miss_write(run: Cluster, key: str, stale: str, via: str) -> None:
    """Leaves a home without a new item, unless the nodes repeat a write even after it has succeeded."""
    run.connect(run.others(stale))
    run.add(key, via)
    run.sleep(TO_ANSWER)
    run.connect(run.nodes)


def next_mention(key: str, messages: list[Json], dest: str) -> Condition:
    """True once `sent` or `received` has a further message for this node that names the cart."""
    known = len(messages)
    return lambda: any(each["dest"] == dest and key in json.dumps(each.get("body")) for each in messages[known:])


def slow_home(run: Cluster) -> None:
    """The stale home's answers come last. It coordinates a read only if no other coordinator asks it."""
    run.ages_a_year = True
    key, homes, _ = run.new_cart()
    for stale, via, *_ in rotations(homes):
        miss_write(run, key, stale, via)
        run.do("slow-links 30", *run.links([stale], run.nodes))

        def problem() -> Failed | None:
            was_asked = next_mention(key, run.received, stale)
            run.serve([(f"cart.read {key}", each) for each in run.others(stale)])
            if not run.wait(was_asked, 1):
                run.read(key, stale)
            return run.difference(run.nodes)

        run.settle(problem, f"the partition ended, and in spite of reads to which {stale} answered 30 ms after the others")
        run.do("fast-links")


def late_repair(run: Cluster) -> None:
    """A repair is held back until its home has got a newer write."""
    run.ages_a_year = True
    key, homes, _ = run.new_cart()
    for stale, via, other in rotations(homes):
        miss_write(run, key, stale, via)
        run.do("slow-links 10", *run.links([stale], [via]))
        was_asked = next_mention(key, run.received, stale)
        read = run.request(f"cart.read {key}", via)
        run.wait(was_asked, 1)
        run.do("hold-messages *", *run.links([via], [stale]))
        run.sleep(1)
        run.wait(lambda: read.outcome, TO_ANSWER)
        item = run.add(key, other)
        run.sleep(0.1)
        had_it = item in run.dump(stale).get(key, {}).values()
        run.do("pass-messages")
        run.do("fast-links")
        run.sleep(0.1)
        if had_it and item not in run.dump(stale).get(key, {}).values():
            raise Failed(f"{stale} had {item} in its copy of {key}, and lost it when older messages from {via} arrived. "
                         "Nobody had removed it.", key, item)


# ---- Sloppy quorums and hints


def both_sides(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    for pair in [*combinations(outsiders, 2), *zip(homes, outsiders)]:
        run.converge()
        rest = run.others(*pair)
        old = run.add_to_remove(key, rest[0])
        run.connect(pair, rest)
        run.serve([(run.addition(key), via) for via in run.nodes])
        new = run.add(key, pair[0])
        run.remove(key, old, pair[1])
        for via in pair:
            if new not in run.read(key, via).values():
                raise run.failure_of((f"cart.read {key}", via), f"did not show {new}, which both had acknowledged", new)
        run.read(key, rest[0])


def distinct_nodes(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    run.do("bad-network 0 50")
    for order in outsiders + homes, homes[:1] + outsiders:
        run.connect(side := order[:run.w - 1])
        run.refuse([(run.addition(key), via) for via in 2 * side], "fewer than W nodes can have stored it")
        run.connect(side := order[:run.r - 1])
        run.refuse([(f"cart.read {key}", via) for via in 2 * side], "fewer than R nodes can have answered")
        run.connect(order[:run.w])
        run.add(key, order[0])


def either_copy(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    for holder in outsiders:
        run.connect(outsiders, homes)
        item = run.add(key, outsiders[0])
        run.connect([holder, *homes])
        run.settle(lambda: None if any(item in run.dump(home).get(key, {}).values() for home in homes)
                   else Failed(f"none of them has {item}, of which {holder} must hold one of the W copies", key, item),
                   f"{holder} could reach the homes of {key} again")


def missed_home(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    for (absent, *present), is_via_home in product(rotations(homes), (True, False)):
        run.converge()
        via = present[0] if is_via_home else outsiders[0]
        item = run.add_to_remove(key, via)
        run.connect([via, *present] if absent == homes[0] else run.others(absent))
        run.add(key, via)
        run.remove(key, item, via)


def only_copy(run: Cluster) -> None:
    """W is 1, so no second hint hides the loss of one. The other nodes return one by one."""
    run.ages_a_year = True
    keys = run.new_carts(4)
    holder = run.others(*run.homes[keys[0]])[0]
    items = [run.add_to_remove(key, holder) for key in keys]
    run.connect(rest := run.others(holder))
    for key, item in zip(keys, items):
        run.add(key, holder)
        run.remove(key, item, holder)
        run.serve([(run.addition(key), via) for via in (holder, holder, rest[0])])
    run.sleep(LONG_ABSENCE)
    age(run)
    run.connect(rest, one_way=product(rest, [holder]))
    for count in range(len(rest)):
        run.sleep(TO_NOTICE)
        run.connect([holder, *rest[:count + 1]])


def interrupted_handoff(run: Cluster) -> None:
    """First the hint is lost on its way. Then its confirmation is delayed, while the holder accepts another write."""
    key, homes, (holder, *_) = run.new_cart()
    run.do("slow-links 10", *run.links([holder], homes))
    run.connect(homes)
    item = run.add(key, holder)
    for _ in range(2):
        run.connect(homes)
        run.sleep(TO_ANSWER)
        run.connect([holder, *homes])
        run.await_item(item, run.sent, homes)
    run.do("hold-messages *", *run.links(homes, [holder]))
    run.sleep(0.02)
    run.connect(homes, one_way=product(homes, [holder]))
    run.add(key, holder)
    run.do("pass-messages")
    run.sleep(TO_ANSWER)


def hints_end(run: Cluster) -> None:
    keys = run.new_carts(5)
    homes = run.homes[keys[0]]
    run.connect(homes, run.others(*homes))
    run.serve([(run.addition(key), via) for key in keys for via in run.nodes])
    run.converge()
    run.expect_quiet()


def lossy_network(run: Cluster) -> None:
    keys = run.new_carts(10)
    run.do("bad-network 40 20 disordered")
    run.attempt([(run.addition(key), run.random.choice(run.nodes)) for key in 2 * keys])
    run.sleep(TO_NOTICE)
    run.do("good-network")
    run.converge("the network stopped losing messages")


# ---- Disks and anti-entropy


def restarts(run: Cluster) -> None:
    """One home misses the removal, so the item returns unless the tombstone was stored."""
    key, *keys = run.new_carts(6)
    stale, via, other = run.homes[key]
    item = run.add_to_remove(key, via)
    run.reboot(*run.nodes)
    run.converge("all nodes restarted")
    run.serve([(run.addition(each), via) for each in keys[:2] + run.new_carts(2)])
    run.connect([via, other])
    run.remove(key, item, via)
    run.reboot(*run.nodes)
    run.converge("all nodes restarted again")


def stored_hints(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    item = run.add_to_remove(key, homes[0])
    run.connect(homes, outsiders)
    run.add(key, outsiders[0])
    run.reboot(*outsiders)
    run.remove(key, item, outsiders[1])
    run.reboot(*outsiders)


def late_answers(run: Cluster) -> None:
    """The answers to a write reach its coordinator only in its next life, when it waits for those to another."""
    key, (via, *_), _ = run.new_cart()
    rest = run.others(via)
    run.reboot(via)
    run.do("hold-messages *", *run.links(rest, [via]))
    run.call(run.addition(key), via, 0.05)
    run.connect(rest, one_way=product(rest, [via]))
    run.reboot(via)
    request = run.call(operation := run.addition(key), via, 0.05)
    run.do("pass-messages")
    if run.wait(lambda: request.outcome, TO_ANSWER) and request.outcome == "ok":
        raise run.failure_of((operation, via), "succeeded, with answers to a write from before its restart")


def hanging_disks(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    run.do("bad-network 0 50")
    for good, via in (homes[0], homes[0]), (homes[0], homes[1]), (outsiders[0], outsiders[0]), (homes[2], outsiders[1]):
        item = run.add_to_remove(key, via)
        run.converge("a write")
        run.do("hang-disk", *run.others(good))
        run.refuse([(run.addition(key), via), (f"cart.remove {key} {item}", via)], f"only the disk of {good} worked",
                   [CROWD[0], run.customer_of[item]])
        run.do("good-disk", *run.others(good))
    run.remove(key, run.add_to_remove(key, homes[0]), homes[0])
    run.converge("the disks worked again")


def busy_disks(run: Cluster) -> None:
    """Writes arrive while the disks are busy with earlier ones. All nodes are killed at an acknowledgement."""
    for _ in range(3):
        keys = run.new_carts(2)
        run.do("slow-disk", *run.nodes)
        operations = [run.addition(key) for key in 3 * keys]
        requests = [run.call(each, run.random.choice(run.nodes), 0.004) for each in operations]
        run.wait(lambda: sum(each.outcome == "ok" for each in requests) >= 3, TO_ANSWER)
        run.connect()
        run.do("kill", *run.nodes)
        run.do("good-disk", *run.nodes)
        run.sleep(0.01)
        run.restart(*run.nodes)
        dumps = {node: run.dump(node) for node in run.nodes}
        for operation, request in zip(operations, requests):
            _, key, item, _ = operation.split()
            holders = [node for node in run.nodes if item in dumps[node].get(key, {}).values()]
            if request.outcome == "ok" and len(holders) < run.w:
                raise Failed(f"{item} was acknowledged with W={run.w}, but after a restart it is stored on {listed(holders)}.",
                             key, item)
        run.converge("all nodes restarted")


def handoff_to_hanging_disks(run: Cluster) -> None:
    key, homes, outsiders = run.new_cart()
    run.connect(homes, outsiders)
    item = run.add(key, outsiders[0])
    run.do("hang-disk", *homes)
    run.connect(run.nodes)
    run.await_item(item, run.received, homes)
    run.sleep(2 * TO_ANSWER)
    run.do("kill", *homes)
    run.do("good-disk", *homes)
    run.sleep(0.01)
    run.restart(*homes)
    run.converge("the homes restarted")


def lost_disks(run: Cluster) -> None:
    """Each node in turn loses its disk, takes a write while it is empty, and is refilled."""
    keys = run.new_carts(40)
    for node, partner, *_ in rotations(run.nodes):
        key = next((each for each in keys if node in run.homes[each]), keys[0])
        run.add(key, node)
        run.converge("a write")
        run.connect()
        run.reboot(node, fault="lose-disk")
        run.connect([node, partner])
        run.add(key, node)
        run.converge(f"{node} lost its disk")
    run.new_carts(2)  # the checkers of the history excuse the older carts, because so many disks were lost


def stored_repairs(run: Cluster) -> None:
    """N is 2, so in the end the only copy is one that anti-entropy has made."""
    _, (first, second), _ = run.new_cart()
    run.reboot(first, fault="lose-disk")
    run.converge(f"{first} lost its disk")
    run.sleep(TO_SETTLE)
    run.connect()
    run.reboot(first)
    run.reboot(second, fault="lose-disk")
    run.converge(f"{first}, which had been refilled, restarted and {second} lost its disk")
    run.new_carts(2)


def meet(run: Cluster, *pair: str) -> None:
    run.connect(pair)
    run.settle(lambda: run.difference(list(pair)), f"{listed(pair)} could reach each other but no other node")


def two_homes(run: Cluster) -> None:
    """Outsiders coordinate the writes and are then cut off, so their hints do not help."""
    key, homes, (left, right) = run.new_cart()
    for first, second, _ in rotations(homes):
        run.connect([left, first], [right, second])
        items = run.add_to_remove(key, left), run.add_to_remove(key, right)
        meet(run, first, second)
        for item, via in zip(items, (left, right)):
            run.connect([left, first], [right, second])
            run.remove(key, item, via)
            meet(run, first, second)
        run.converge()


def emptied_cart(run: Cluster) -> None:
    key = "cart:1"
    item = run.add_to_remove(key, run.nodes[0])
    run.find_homes([key])
    via, other, _ = run.homes[key]
    run.connect([via, other])
    run.remove(key, item, via)
    run.reboot(via, fault="lose-disk")
    run.converge(f"{via} lost its disk")
    run.new_carts(2)


def thrift(run: Cluster) -> None:
    keys = run.new_carts(100)
    run.serve([(run.addition(key), via) for key in keys[:4] for via in run.nodes])  # homes get these in different orders
    run.converge("writes without any fault")
    idle = run.expect_quiet()
    for node in run.nodes:
        size = sum(size_of(each) for each in idle if each["src"] == node)
        if size > MAX_IDLE_BYTES * TO_SETTLE:
            raise Failed(f"While idle, {node} sent {size // TO_SETTLE:,} bytes a second, and the limit is {MAX_IDLE_BYTES:,}.")
    shared = {pair: [key for key in keys if set(pair) <= set(run.homes[key])] for pair in combinations(run.nodes, 2)}
    pair = max(shared, key=lambda each: len(shared[each]))
    key = shared[pair][0]
    via = run.others(*run.homes[key])[0]
    run.connect([via, pair[0]])
    run.add(key, via)
    start = len(run.received)
    meet(run, *pair)
    moved = {run.key_of.get(item, ""): item for message in run.received[start:] for item in items_in(message)}
    if 2 * len(moved) > len(shared[pair]):
        needless = next(each for each in moved if each != key)
        raise Failed(f"{listed(pair)} share {len(shared[pair])} carts and differed in one. To repair it they sent "
                     f"{len(moved)} carts, and the limit is half of those that they share.", needless, moved[needless])


if __name__ == "__main__":
    play(globals(), Cluster, ending)
