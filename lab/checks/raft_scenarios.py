"""The scenarios of exercises 15 to 17. Each exercise.toml says what they test, and with how many nodes.

Most only bring a dangerous situation about. The invariants and the checkers of the history decide whether it did harm.
Each goes on with raft_ending.py.
"""

from raft_cluster import TIMEOUT, TO_ANSWER, TO_ELECT, Cluster
from raft_ending import ending
from scenario import Failed, Missed, play


def others(run: Cluster, *nodes: str) -> list[str]:
    return [node for node in run.nodes if node not in nodes]


# ---- Elections


def failovers(run: Cluster) -> None:
    majority = run.nodes
    for _ in range(7):
        deadline = run.now + TO_ELECT
        while True:
            leader = run.leave_alone(*majority)
            run.heartbeat(leader)
            if all(each.outcome == "ok" and each.value["leader"] == leader for each in run.ask_who_leads(*majority)):
                break
            if run.now > deadline:
                raise Failed(f"{', '.join(majority)} did not all name a leader among them within {TO_ELECT} s.")
        majority = others(run, leader)


def refused_requests(run: Cluster) -> None:
    """A candidate refuses one rival after another, each before any timeout could end. They are all in its own term, because
    many correct nodes restart their timer when they enter a higher one."""
    candidate, *rivals = run.nodes
    gap, rest = 1.4, 1.8
    run.focus(candidate)
    first_term = run.term(candidate)
    if not run.wait(lambda: run.term(candidate) > first_term, TIMEOUT):
        return  # with PreVote, a node that reaches nobody stays in its term
    term = run.term(candidate)
    for rival in rivals:
        run.focus(candidate)
        run.sleep(gap)
        run.run_clocks(rival)
        run.connect(one_way=[(rival, candidate)])
        last_round = run.now
        run.wait(lambda: run.term(rival) >= term, TIMEOUT)
        run.let_messages_arrive()
    run.focus(candidate)
    if not run.wait(lambda: run.term(candidate) > term, rest):
        raise Failed(f"The clock of the candidate {candidate} ran for {gap * len(rivals) + rest:g} s, in which it gave no vote "
                     "and heard of no leader, but it started no new election. A request that a node refuses must not restart "
                     "its timeout.", since=last_round)


def second_candidate(run: Cluster, meanwhile: str = "") -> None:
    """The rival's request reaches the voter when that has elected the winner."""
    winner, rival, voter = run.nodes
    run.candidacy(rival, voter)
    run.elect(winner, voter)
    if run.term(winner) != run.term(rival):
        raise Missed(f"{winner} and {rival} were not candidates in the same term.")
    if meanwhile == "heartbeat":
        run.heartbeat(winner)
    run.connect([rival, voter])
    run.ask_who_leads(winner)
    if meanwhile == "restart":
        run.reboot(voter)
    run.release()
    run.ask_who_leads(rival, voter)


def winner_is_asked(run: Cluster, meanwhile: str = "") -> None:
    """A candidate's vote for itself counts like any other."""
    winner, rival, voter = run.nodes
    run.candidacy(rival, winner)
    run.elect(winner, voter)
    run.connect()
    run.ask_who_leads(winner)
    if meanwhile == "restart":
        run.reboot(winner)
    run.connect([rival, winner])
    run.release()
    run.ask_who_leads(rival, winner)


def old_heartbeat(run: Cluster) -> None:
    old, new, voter = run.with_leader()
    run.elect(new, voter)
    run.heartbeat(new)
    run.ask_who_leads(new)
    run.run_clocks(old)
    run.connect(one_way=[(old, voter), (old, new)])
    run.await_received(old, voter)
    run.ask_who_leads(new, voter)


def single_votes(run: Cluster, network: str = "") -> None:
    """In each of two terms, the candidate reaches one other node."""
    candidate, *voters = run.nodes
    if network == "doubling":
        run.do("bad-network 0 100")
    for voter in voters[:2]:
        run.candidacy(candidate, *voters)
        run.connect([candidate, voter])
        run.do("pass-messages")
        run.await_received(voter, candidate)
        run.let_messages_arrive()
        run.ask_who_leads(*run.nodes)
        if run.leads(candidate):
            return


def late_vote(run: Cluster) -> None:
    candidate, voter, bystander = run.nodes
    run.candidacy(candidate, voter)
    run.do("slow-links 6000", f"{voter}>{candidate}")
    run.do("pass-messages")
    run.await_sent(voter, candidate)
    run.do("fast-links")
    run.candidacy(candidate, bystander)
    run.connect(one_way=[(voter, candidate)])
    run.await_received(voter, candidate)
    run.ask_who_leads(*run.nodes)


def paused_leader(run: Cluster) -> None:
    old = run.leave_alone(*run.nodes)
    run.ask_who_leads(old)
    run.do("pause", old)
    new = run.leave_alone(*others(run, old))
    run.ask_who_leads(*others(run, old))
    run.connect(run.nodes)
    run.await_sent(new, old)
    run.do("resume", old)
    run.ask_who_leads(*run.nodes)


# ---- Logs


def lost_leaders(run: Cluster) -> None:
    """From the second round on, the majority needs a former leader, whose log has gone another way."""
    majority = run.nodes
    for _ in range(4):
        for operation in "read", "write", "read":
            leader = run.serve(f"register.{operation} register:0", *majority)
        majority = others(run, leader)
        run.connect(majority)
        for _ in range(4):
            run.request(f"register.write {run.new_key()}", leader)


def only_one_can_win(run: Cluster) -> None:
    """The leader is deposed by a node that lacks an entry, so it must stand for election again."""
    leader, follower, outdated = run.with_leader()
    run.focus(leader, follower)
    run.commit(leader)
    run.sleep(TIMEOUT)  # so that no timer is left from its election
    run.forget_leader(outdated)
    run.serve("register.read register:1", leader, outdated)


def stale_tail(run: Cluster, shared: str = "1") -> None:
    """A leader may need several messages to pass the entries that the logs share."""
    first, second, third = run.with_leader()
    for _ in range(int(shared)):
        run.commit(first)
    run.replicate(first, second, third)
    run.focus(first)
    run.propose(first, 5)
    run.elect(second, third)
    run.commit(second)
    run.commit(second)
    run.replicate(second, third)
    run.elect(third, first)
    run.replicate(third, first)
    run.commit(third)
    run.take_over(first, second)


def late_entries(run: Cluster) -> None:
    leader, follower, bystander = run.with_leader()
    run.commit(leader)
    run.replicate(leader, follower, bystander)
    run.focus(leader, follower)
    for _ in range(2):  # a heartbeat is held back, and then the first entry
        run.do("hold-messages *", f"{leader}>{follower}", "once")
        run.await_sent(leader, follower)
        run.request(f"register.write {run.new_key()}", leader)
    run.commit(leader)
    run.run_clocks()
    run.connect(one_way=[(leader, follower)])
    run.release()
    run.take_over(follower, bystander)


def old_entries(run: Cluster, meanwhile: str = "") -> None:
    old, new, voter = run.with_leader()
    run.elect(new, voter)
    run.commit(new)
    run.connect()
    if meanwhile == "restart":
        run.reboot(voter)
    run.run_clocks(old)
    run.connect(one_way=[(old, voter)])
    run.propose(old)
    run.take_over(voter, old)


def longer_follower(run: Cluster) -> None:
    """The follower's answer to a heartbeat arrives when the leader has an entry where the follower has another."""
    old, new, voter = run.with_leader()
    run.focus(old)
    run.propose(old)
    run.elect(new, voter)
    run.hold([old], [new])
    run.focus(new, old)
    run.await_sent(old, new)
    run.connect(one_way=[(old, new)])
    run.propose(new)
    run.release()
    run.take_over(old, voter)


def outdated_candidate(run: Cluster, log: str) -> None:
    old, new, voter = run.with_leader()
    run.commit(old)
    run.replicate(old, new, voter)
    if log == "shorter":
        run.focus(old, voter)
        run.commit(old)
        return run.take_over(new, voter)
    run.focus(old)
    run.propose(old, 5)
    run.elect(new, voter)
    run.commit(new)
    run.take_over(old, voter)


def figure_8(run: Cluster) -> None:
    first, second, voter = run.with_leader()
    run.focus(first)
    run.propose(first)
    run.elect(second, voter)
    run.focus(second)
    run.propose(second)
    run.elect(first, voter)
    run.replicate(first, voter)
    run.take_over(second, voter)


def late_acknowledgement(run: Cluster) -> None:
    leader, *followers = run.with_leader()
    run.hold(followers, [leader])
    run.propose(leader)
    run.connect(one_way=[(each, leader) for each in followers])
    run.propose(leader)
    run.release()
    run.take_over(*followers)


def second_reign(run: Cluster, acknowledgements: str) -> None:
    """What a follower acknowledged in a leader's first term says nothing about that leader's log in its second."""
    leader, follower, interim, near, far = run.with_leader()
    run.focus(leader, follower)
    if acknowledgements == "late":
        run.hold([follower], [leader])
    run.propose(leader, 4)
    run.elect(interim, near, far)
    run.commit(interim)
    run.replicate(interim, leader, near, far)
    run.elect(leader, near, far)
    run.connect([leader, near], one_way=[(follower, leader)])
    run.propose(leader, 3)
    run.release()
    run.take_over(far, follower, interim)


def minority(run: Cluster) -> None:
    leader, follower, *rest = run.with_leader()
    run.focus(leader, follower)
    run.propose(leader, 2)
    run.heartbeat(leader)
    run.take_over(*rest, *([follower] if len(rest) == 2 else []))


def stale_reads(run: Cluster) -> None:
    old, new, voter = run.with_leader()
    key = run.new_key()
    run.commit(old, key)
    run.replicate(old, new, voter)
    run.focus(old, new)
    run.commit(old, key)
    run.elect(new, voter)
    run.call(f"register.read {key}", new, TO_ANSWER)
    run.commit(new, key)
    run.focus(old)
    run.request(f"register.read {key}", voter)
    run.request(f"register.read {key}", old)
    run.request(f"register.cas {key}", old)
    run.heartbeat(old)
    if run.mismatches:  # the checker of the history does not ask whether a cas had to fail
        raise Failed(f"{old} refused a cas with error 22, although the cas expected the last value that was written to {key}.",
                     key)


def late_confirmation(run: Cluster) -> None:
    """An answer that was sent before a read began does not show that its leader still leads."""
    old, new, voter = run.with_leader()
    key = run.new_key()
    run.commit(old, key)
    run.replicate(old, new, voter)
    run.hold([voter], [old])
    run.await_sent(voter, old)
    run.elect(new, voter)
    run.commit(new, key)
    run.run_clocks(old)
    run.connect(one_way=[(voter, old)])
    run.request(f"register.read {key}", old)
    run.heartbeat(old)
    run.release()


def deposed_leader(run: Cluster) -> None:
    old, new, voter = run.with_leader()
    run.connect(one_way=[(old, new), (old, voter)])
    run.propose(old)
    run.focus(old)
    run.propose(old, 2)
    run.elect(new, voter)
    run.commit(new)
    run.commit(new)
    run.replicate(new, old, voter)


# ---- Restarts


def all_restart(run: Cluster) -> None:
    for _ in range(2):
        run.serve(f"register.write {run.new_key()}", *run.nodes)
        run.reboot(*run.nodes)
    run.serve("register.read register:1", *run.nodes)


def hanging_disk(run: Cluster, whose: str) -> None:
    leader, follower, bystander = run.with_leader()
    run.commit(leader)
    run.replicate(leader, follower, bystander)
    victim = leader if whose == "leader" else follower
    run.focus(leader, follower)
    run.do("hang-disk", victim)
    run.propose(leader, 3)
    run.heartbeat(leader)
    run.connect()
    run.reboot(victim, after_kill="good-disk")
    run.take_over(victim, bystander)


def overlapping_writes(run: Cluster, whose: str) -> None:
    """Entries arrive while the disk is busy with earlier ones. It finishes one write, and then hangs."""
    leader, follower, bystander = run.with_leader()
    victim = leader if whose == "leader" else follower
    run.focus(leader, follower)
    run.do("hang-disk", victim)
    run.propose(leader)
    run.propose(leader, 2)
    stored = run.disk_answers[victim]
    run.do("good-disk", victim)
    run.do("hang-disk", victim)  # this does not stop the write that has just begun
    run.wait(lambda: run.disk_answers[victim] > stored, 1)
    run.heartbeat(leader)
    run.connect()
    run.reboot(victim, after_kill="good-disk")
    run.take_over(victim, bystander)


def replaced_entry(run: Cluster, tail: str) -> None:
    """The former leader hears of the new term first, so that only its log changes afterwards."""
    old, new, voter = run.with_leader()
    run.focus(old)
    run.propose(old, int(tail))
    run.elect(new, voter)
    run.focus(old, voter)
    run.need(lambda: not run.leads(old), TO_ANSWER, f"{old} to learn of the new term")
    run.focus(new, old)
    run.commit(new)
    run.connect()
    run.reboot(old)
    run.take_over(old, voter)


def uncommitted_entries(run: Cluster) -> None:
    old, new, voter = run.with_leader()
    run.focus(old)
    run.propose(old, 2)
    run.reboot(old)
    run.elect(new, voter)
    run.commit(new)
    run.replicate(new, old)
    run.take_over(old, voter)


def unstored_vote(run: Cluster) -> None:
    first, second, voter = run.nodes
    run.do("bad-network", "0", "100")  # the second copy of the request finds the vote in memory, but not on the disk
    run.candidacy(first, voter)
    run.do("hang-disk", voter)
    run.release()
    run.connect()
    run.ask_who_leads(first)
    run.reboot(voter, after_kill="good-disk")
    run.elect(second, voter)
    run.ask_who_leads(second)


def vote_in_known_term(run: Cluster) -> None:
    """The voter enters the term by refusing a candidate with an old log, so only its vote changes afterwards."""
    old, winner, rival, voter, outdated = run.with_leader()
    run.focus(old, winner, rival, voter)
    run.commit(old)
    run.replicate(old, winner, rival, voter)
    run.connect()
    run.reboot(*run.nodes)  # then no node trusts a leader
    run.candidacy(rival, voter, old)
    run.focus(outdated, voter, old)
    run.await_received(outdated, voter)
    run.let_messages_arrive()
    run.elect(winner, voter, old)
    run.connect()
    run.reboot(voter, old)
    run.connect([rival, voter, old])
    run.release()


# ---- Whatever the scenarios above have not thought of


def random_walk(run: Cluster, faults: str = "") -> None:
    """Leaders change often, and each gets only some of its messages through."""
    choose = run.random
    leader = run.with_leader()[0]
    for _ in range(6):
        for _ in range(choose.randint(1, 3)):
            peers = choose.sample(others(run, leader), choose.randrange(len(run.nodes)))
            run.focus(leader, *peers)
            if peers and choose.random() < 0.3:
                src, dest = choose.sample([leader, peers[0]], 2)
                run.do("hold-messages *", f"{src}>{dest}", "once")
            for _ in range(choose.randrange(3)):
                operation = choose.choice(["write", "write", "cas", "read"])
                run.request(f"register.{operation} register:{choose.randrange(3)}", leader)
            goal = len(run.received) + choose.randint(1, 4) * len(peers)
            run.wait(lambda: peers and len(run.received) >= goal, 0.6)
            if choose.random() < 0.3:
                run.release()
        if faults == "restarts" and choose.random() < 0.6:
            run.reboot(choose.choice(run.nodes))
        majority = choose.sample(others(run, leader), len(run.nodes) // 2 + 1)
        leader = next((each for each in majority if run.offer(each, *(n for n in majority if n != each))), "")
        leader = leader or run.leave_alone(*majority)


if __name__ == "__main__":
    play(globals(), Cluster, ending)
