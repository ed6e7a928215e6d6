// buggy-node WORKLOAD [BUG]: a node for Maelstrom that is right, unless a bug is named. Without arguments it lists the
// bugs, for tests/bench/search.py. In place of a workload, `lab` runs the Raft as a solution of the lab's exercises.
#include <algorithm>
#include <iostream>

#include "tests/bench/nodes/node.h"

namespace buggy {
namespace {

struct Bug {
  std::string_view workload, name;
  bool held_out;          // the faults that a search draws are not tuned on it
  std::string_view what;  // with where it was reported
};

constexpr Bug kBugs[] = {
    {"lin-kv", "figure-8", false, "a leader commits entries of earlier terms by counting replicas (Raft, figure 8)"},
    {"lin-kv", "vote-not-stored", false, "a restarted node has forgotten its vote (Raft, figure 2)"},
    {"lin-kv", "deposed-leader-reads", false, "a leader answers reads by itself (Jepsen on etcd and Consul, 2014)"},
    {"lin-kv", "suffix-not-cut", false, "a follower keeps entries that conflict with the leader's (Raft, section 5.3)"},
    {"lin-kv", "longest-log-wins", false, "voters compare the lengths of logs, not their terms (Raft, section 5.4.1)"},
    {"lin-kv", "old-votes-count", false, "a candidate counts votes of earlier terms (akka-raft, found by DEMi)"},
    {"kafka", "unclean-election", false, "a replica that is not in sync takes over (KIP-106)"},
    {"kafka", "truncates-to-high-watermark", false, "at a new epoch a follower cuts its log too short (KIP-101)"},
    {"txn-list-append", "old-transactor-reads", false, "reads skip the log, also after another node has taken over"},
    {"txn-list-append", "retry-applies-twice", false,
     "a retried transaction is not recognised (Jepsen on MongoDB 4.2.6)"},
    {"lin-kv", "old-appends-count", false, "a node takes entries from the leader of an earlier term (Raft, figure 2)"},
    {"lin-kv", "commits-before-matching", false,
     "a follower takes the commit index before its log matches the leader's (Raft, figure 2)"},
    {"lin-kv", "ack-covers-whole-log", false,
     "a leader takes any ack to cover its whole log (Students' Guide to Raft)"},
    {"lin-kv", "late-append-cuts-log", false,
     "a follower cuts its log even without a conflict (Students' Guide to Raft)"},
    {"lin-kv", "deposed-leader-refuses", false,
     "a deposed leader refuses requests that may yet commit (hashicorp/raft, pull request 561)"},
    {"lin-kv", "stores-on-commit", false, "entries are stored when committed, not before the ack (Zeebe, issue 4160)"},
    {"kafka", "leader-acks-alone", false, "the leader answers without waiting for replicas (acks=1, KIP-679)"},
    {"kafka", "joining-replica-ignored", false,
     "the high watermark passes a replica that the controller is being asked to add (KIP-497)"},
    {"txn-list-append", "retry-keeps-snapshot", false,
     "after a conflict a transaction is retried on the old data (Jepsen on TiDB 2.1.7)"},
    {"txn-list-append", "checks-then-writes", false,
     "an entry that was just seen free is written without compare-and-set (Delta Lake on S3)"},
    {"lin-kv", "half-is-a-majority", false, "half of an even number of nodes can elect and commit"},
    {"lin-kv", "votes-count-twice", true, "a candidate counts a doubled vote twice (akka-raft, found by DEMi)"},
    {"lin-kv", "old-acks-count", true, "a leader counts acks of its earlier terms (Students' Guide to Raft)"},
    {"lin-kv", "answers-by-index", true,
     "a write succeeds when any entry is committed at its index (Students' Guide to Raft)"},
    {"lin-kv", "new-leader-reads", true,
     "a new leader reads under its lease before it knows what is committed (Raft, section 8)"},
    {"lin-kv", "previous-term-unchecked", true,
     "a follower checks that it has the previous entry, but not its term (Raft, section 5.3)"},
    {"lin-kv", "cut-entries-return", true,
     "entries that were cut but not overwritten are back after a restart (etcd, issue 22442)"},
    {"kafka", "diverged-fetch-counts", true,
     "the fetch of a follower whose log has diverged moves the high watermark (KAFKA-13141)"},
    {"kafka", "joins-at-high-watermark", true,
     "a replica is in sync once it reaches a new leader's lagging high watermark (KAFKA-7128)"},
    {"txn-list-append", "answers-before-storing", true,
     "the transactor answers while the entry is on its way to the log (Jepsen on MongoDB, 2013)"},
    {"txn-list-append", "reads-during-replay", true,
     "a node answers reads while it first replays the log (Jepsen on Redis-Raft, 2020)"},
};

const std::map<std::string_view, std::unique_ptr<Node> (*)()> kNodes = {
    {"lin-kv", make_raft}, {"kafka", make_kafka}, {"txn-list-append", make_transactor}};

std::string_view chosen_bug;
bool in_lab = false;

}  // namespace

bool has_bug(std::string_view name) { return name == chosen_bug; }
const char* store_service() { return in_lab ? "disk" : "lin-kv"; }

}  // namespace buggy

int main(int argc, char** argv) {
  using namespace buggy;
  if (argc == 1) {
    for (const Bug& bug : kBugs)
      std::cout << bug.workload << '\t' << bug.name << '\t' << bug.held_out << '\t' << bug.what << '\n';
    return 0;
  }
  in_lab = argv[1] == std::string_view("lab");
  const std::string_view workload = in_lab ? "lin-kv" : argv[1];
  if (argc > 2) chosen_bug = argv[2];
  const auto is_chosen = [&](const Bug& bug) { return bug.workload == workload && bug.name == chosen_bug; };
  if (argc > 3 || !kNodes.contains(workload) || (argc == 3 && std::ranges::none_of(kBugs, is_chosen))) {
    std::cerr << "usage: buggy-node WORKLOAD [BUG]; without arguments it lists both\n";
    return 254;
  }
  kNodes.at(workload)()->run();
}
