// The bugs that can be planted in dynamo-node. Quorums and anti-entropy hide most damage, so each bug comes with
// command-line flags that expose it. The flags choose the fault that triggers the bug, and inject that fault several
// times in a few seconds.
#include "harness/dynamo/system/bugs.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>

#include "harness/base/shell.h"
#include "node/base/hash.h"

namespace harness {

const std::vector<BugInfo>& all_bugs() {
  constexpr std::string_view kOnBadRedis =
      "--sim --workload cart --storage redis --nemesis bad-storage --rate 50 --time-limit 60s --nemesis-interval 2s";
  static const std::vector<BugInfo> kAll = {
      {"acknowledge-early", "a write is acknowledged before W replicas have it", "quorum-reads",
       "--workload counter --strict --nemesis partition --partition isolate-one --time-limit 8s --nemesis-interval 2s"},
      {"repair-with-first-reply", "read repair uses the first reply instead of merging all replies", "siblings",
       "--workload register --strict --nemesis partition --time-limit 8s --nemesis-interval 2s"},
      {"no-anti-entropy", "anti-entropy never runs, so keys that are not read stay stale", "convergence",
       "--workload counter --strict --no-hints --nemesis partition --time-limit 8s --nemesis-interval 2s "
       "--convergence-limit 5s"},
      {"double-increment", "an increment that is retried with the same operation id is counted again", "counter",
       "--workload counter --nemesis pause --concurrency 40 --rate 400 --time-limit 8s --nemesis-interval 2s"},
      // The flags set N=1, so that a write exists only as a hint while the key's single replica is unreachable.
      {"forget-hints", "a node loses its hints when it restarts", "cart",
       "--workload cart --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition,kill --partition halves "
       "--kill all --rate 300 --request-timeout 300ms --time-limit 10s --nemesis-interval 5s"},
      {"persist-late", "a write is acknowledged half a second before it is on disk", "cart",
       "--workload cart --nemesis kill --kill all --time-limit 8s --nemesis-interval 2s"},
      {"reuse-actor", "a node that lost its disk reuses its old actor id and restarts its counter at one", "siblings",
       "--workload register --storage memory --nemesis kill --kill one --time-limit 8s --nemesis-interval 2s"},
      // Bugs with --sim in their flags show only in a rare interleaving of events. The simulator reaches such
      // interleavings dozens of times a second.
      {"reuse-request-ids",
       "a restarted node reuses request numbers, and mistakes late replies for replies to new requests", "siblings",
       "--sim --workload register --strict --nodes 3 --nemesis kill --kill one --nemesis-interval 400ms --rate 200 "
       "--concurrency 30 --sim-sync 100us-300ms --rare-paths 5 --time-limit 1m"},
      {"show-early", "reads return data that is not on disk yet", "linearizable",
       "--sim --workload register --lin --nemesis kill --kill all --nemesis-interval 400ms --rate 100 "
       "--sim-sync 100us-300ms --time-limit 2m"},
      {"misdeliver-hints", "a hint is delivered to the wrong node, and then deleted", "cart",
       "--workload cart --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition --partition halves "
       "--time-limit 8s --nemesis-interval 2s --convergence-limit 5s"},
      {"reap-early", "a tombstone is dropped before all replicas have seen it", "quorum-reads",
       "--sim --workload set --strict --no-hints --nemesis partition --partition one-way --nemesis-interval 500ms "
       "--time-limit 60s",
       2},
      {"skip-range", "anti-entropy skips a quarter of each Merkle tree", "convergence",
       "--workload counter --strict --no-hints --nemesis partition --time-limit 8s --nemesis-interval 2s "
       "--key-life 5 --convergence-limit 5s"},
      {"clock-decides", "a write is discarded if its timestamp is older than that of the version it replaces",
       "siblings", "--sim --workload register --nemesis clock --time-limit 10s --nemesis-interval 2s"},
      {"stale-table", "a node serves a peer whose routing table is outdated, instead of sending it the new table",
       "convergence",
       "--sim --workload counter --strict --no-hints --nemesis membership,partition --time-limit 12s "
       "--nemesis-interval 3s"},
      {"join-loses-range",
       "when two nodes join at once, the first starts to serve its key ranges before it has received their data",
       "quorum-reads",
       "--sim --workload counter --strict --read-quorum 1 --write-quorum 3 --no-hints --no-anti-entropy --nemesis "
       "membership --time-limit 12s --nemesis-interval 3s",
       3},
      {"begin-early", "a pipelined request starts before the previous one has finished", "quorum-reads",
       "--sim --workload counter --strict --send-ahead 50 --time-limit 10s"},
      {"count-copies", "a node that stands in for two replicas of a write counts twice towards W", "holders",
       "--sim --workload counter --nemesis partition,pause --partition halves --time-limit 10s --nemesis-interval 1s"},
      {"repeat-increment",
       "an increment without an operation id is retried on another replica when the first one fails", "counter",
       "--sim --workload counter --unidentified 100 --nemesis kill --kill one --nemesis-interval 400ms --rate 300 "
       "--time-limit 20s"},
      {"digests-cancel",
       "anti-entropy's digests leave out the key, so two keys with equal records cancel out and hide a difference",
       "convergence",
       "--sim --workload counter --strict --no-hints --keys-a-slot 2 --key-life 1 --nemesis partition --partition "
       "isolate-one --time-limit 10s --nemesis-interval 1s --convergence-limit 5s"},
      {"build-on-disk",
       "a write is based on the state on disk, and ignores an earlier write that is still being synced", "siblings",
       "--sim --workload register --keys 4 --sim-sync 100us-100ms --nemesis partition --time-limit 5s "
       "--nemesis-interval 1s"},
      {"trust-old-disk",
       "a node whose disk was restored from an old backup ignores its peers' evidence of that, and trusts the old data",
       "quorum-reads",
       "--sim --workload counter --strict --no-hints --read-quorum 1 --write-quorum 3 --nemesis old-disk --time-limit "
       "90s",
       2},
      {"delete-alone", "DEL removes only what its coordinator holds, which may be nothing after an outage", "deletions",
       "--sim --workload register-delete --plain --strict --no-hints --nemesis partition,kill --time-limit 20s "
       "--nemesis-interval 2s"},
      {"expire-tombstones", "a tombstone is erased after an hour, although a replica that is away still has the value",
       "deletions", "--sim --workload register-delete --no-hints --nemesis long-outage --time-limit 5h"},
      {"expire-hints", "a hint is dropped after three hours, although no replica has the write", "cart",
       "--sim --workload cart --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis long-outage --time-limit 5h"},
      {"serve-unsynced",
       "a restarted node serves data that is still only in the page cache, so a power cut can undo what was read",
       "convergence",
       "--sim --workload cart --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis kill --kill all --sim-sync "
       "50ms-200ms --time-limit 30s --nemesis-interval 400ms"},
      {"skip-sync",
       "a node never fsyncs its log, so its writes survive a kill but not a power loss (only on real nodes)", "counter",
       "--workload counter --nodes 3 --nemesis power-loss --aim all --time-limit 3s"},
      {"serve-damaged",
       "a node serves and spreads a record that was damaged on its disk (only on real nodes, and not in every run)",
       "siblings",
       "--workload register --replicas 5 --read-quorum 3 --write-quorum 3 --nemesis damaged-files "
       "--value-padding 20000 --key-life 1 --rate 30 --nemesis-interval 1s --time-limit 8s",
       3},
      {"trust-any-redis", "a node accepts a Redis that is configured to evict keys or to skip fsync", "crashes",
       kOnBadRedis},
      {"no-write-back", "a node does not restore the data that its Redis has lost", "crashes", kOnBadRedis},
      {"second-image",
       "after its Redis restarts, a node writes its data there again beside the old copy, and so runs out of memory",
       "crashes", kOnBadRedis},
      {"give-up-early", "a node exits when its Redis temporarily rejects commands", "crashes", kOnBadRedis},
      {"wait-for-dead",
       "after a power cut, a restarted node waits for ever for the lock that its dead connection still holds in Redis",
       "crashes", kOnBadRedis},
  };
  return kAll;
}

namespace {

// The bugs that students get to hunt in the lab. For each of them, a random search finds a failing schedule within
// seconds and shrinks it to a few lines.
constexpr std::string_view kStrange[] = {"acknowledge-early", "repair-with-first-reply",
                                         "no-anti-entropy",   "double-increment",
                                         "forget-hints",      "persist-late",
                                         "reuse-actor",       "show-early",
                                         "misdeliver-hints",  "reap-early",
                                         "skip-range",        "stale-table"};

}  // namespace

std::string command_for(const BugInfo& bug) {
  return fmt::format("{} run --bug {} {}", program_name(), bug.name, bug.flags);
}

std::string_view bug_behind(std::string_view name) {
  constexpr std::string_view kCode = "strange:";
  const size_t colon = name.rfind(':');
  if (!name.starts_with(kCode) || colon <= kCode.size()) return name;
  const std::string_view who = name.substr(kCode.size(), colon - kCode.size());
  size_t number = 0;
  const auto [rest, error] = std::from_chars(name.data() + colon + 1, name.data() + name.size(), number);
  if (error != std::errc() || rest != name.data() + name.size() || number < 1 || number > std::size(kStrange)) {
    return name;
  }
  // Each student gets the list in another order.
  std::vector<std::string_view> order(std::begin(kStrange), std::end(kStrange));
  const auto place = [who](std::string_view bug) { return node::hash64(bug, node::hash64(who, 0)); };
  std::sort(order.begin(), order.end(), [&](std::string_view a, std::string_view b) { return place(a) < place(b); });
  return order[number - 1];
}

}  // namespace harness
