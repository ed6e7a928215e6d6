#include "harness/search/fuzz/focus.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "nemesis/track.h"

namespace harness {

namespace {

using namespace std::chrono_literals;
using nemesis::between;
using workloads::Random;
using Names = std::vector<std::string>;

// Changes of members that lost and held messages keep open, while clients retry, read what few homes have, and empty
// their keys. Among all the other faults such runs are rare: most of those rule out a removal, or excuse a loss.
void draw_slow_changes(RunSettings& s, Random& random) {
  ClusterSettings& c = s.cluster;
  s.nemeses = {random.chance(50) ? "membership" : "change-at-ack", "messages"};
  if (random.chance(50)) s.nemeses.emplace_back("partition");
  s.kill_targets.clear();
  s.message_types = {"FETCH", "FETCHED", "TABLE", "WRITE"};
  c.storage = Storage::kLmdb;
  c.spares = spares_needed(s);
  if (!by_majorities(s)) c.read_quorum = c.replicas + 1 - c.write_quorum;
  if (has_items(data_of(s))) s.shape.items = 1;
}

// With sloppy quorums of one, a node that has noticed a cut answers everything. A node that overlooks a one-way cut
// loses no data, so no other run would show it.
void draw_one_way_cut(RunSettings& s, Random& random) {
  constexpr int kSecondsToNotice = 2, kKeys = 20;
  s.workload = "register";
  s.nemeses = {"partition"};
  s.nodes = 3;  // so each is the home of some of the keys
  s.cluster.replicas = s.cluster.read_quorum = s.cluster.write_quorum = 1;
  s.require_availability = 1;
  s.time_limit = std::chrono::seconds(2 * kSecondsToNotice);
  const std::vector<std::string> nodes = nemesis::shuffled(node_names(s.nodes), random);
  const int first_key = between(0, 1000, random);
  std::string lines = fmt::format("@0s partition one-way {}>{}\n", nodes[0], nodes[1]);
  for (int i = 0; i < 2 * kKeys; ++i) {
    lines += fmt::format("@{}s p{} register.{} register:{} via {}\n", kSecondsToNotice + i / kKeys, i % s.concurrency,
                         i < kKeys ? "write" : "read", first_key + i % kKeys, nodes[i < kKeys ? 0 : random.below(2)]);
  }
  s.schedule = nemesis::parse_schedule(lines).value();
}

// A short run of few nodes, in which faults follow each other quickly.
void draw_brief_run(RunSettings& s, const Names& workloads, std::initializer_list<Likely> faults, Random& random) {
  s.workload = one_of(workloads, random);
  s.nemeses = some_of(faults, {}, random);
  s.nodes = between(3, 4, random);
  s.time_limit = 3s;
  s.nemesis_interval = 100ms * between(2, 12, random);
  s.cluster.request_timeout = 300ms;
  s.cluster.dynamo.ring = fmt::format("tokens:{}", 1 << between(0, 4, random));
  s.concurrency = between(4, 8, random);
  s.rate = 100;
  if (random.chance(50)) s.world.longest_latency = 40ms;
  if (random.chance(50)) s.world.longest_sync = 30ms;
  if (random.chance(50)) s.cluster.dynamo.rare_paths = 1 + random.below(1'000'000);
}

// Writes of one key meet at different coordinators, stop halfway, and are retried.
void draw_linearizable_writes(RunSettings& s, Random& random) {
  draw_brief_run(s, {"register"}, {{"messages", 100}, {"drop-acks", 50}, {"bad-network", 30}, {"kill", 20}}, random);
  s.cluster.set_mode(Mode::kLin);
  s.message_types = {"WRITE", "WRITTEN", "FORWARD", "ANSWER"};
  s.cluster.dynamo.hints = random.chance(30);
  s.keys = 1;
  s.rate = 200;
  s.time_limit = 5s;
  if (random.chance(25)) s.send_ahead = 50;
}

// Most requests are forwarded, and a write to an unreachable home survives only as a hint.
void draw_hints_alone(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter", "register", "set"},
                 {{"partition", 70}, {"messages", 50}, {"bad-network", 40}, {"membership", 25}, {"kill", 25}}, random);
  s.cluster.replicas = s.cluster.write_quorum = random.chance(70) ? 1 : 2;
  s.cluster.read_quorum = 1;
  if (random.chance(25)) s.cluster.set_mode(Mode::kStrict);
  s.message_types = {"WRITE", "WRITTEN", "ANSWER", "HEARTBEAT"};
  s.nemesis_interval = 100ms * between(10, 20, random);
  s.time_limit = 6s;
  s.rate = 50;
  s.keys = between(2, 8, random);
  if (s.workload == "counter") s.shape.unidentified_percent = 70;
}

// Each key is written once and is not read, and there are no hints. So many keys share a slot that its tree branches.
void draw_anti_entropy_alone(RunSettings& s, Random& random) {
  draw_brief_run(s, {"register", "counter"}, {{"messages", 100}, {"partition", 50}}, random);
  s.cluster.dynamo.hints = false;
  s.cluster.write_quorum = 1;
  s.message_types = {"WRITE"};
  s.shape.key_life = 1;
  s.shape.keys_a_slot = random.chance(70) ? 200 : 0;
}

// Nodes join while one replica misses all writes and nothing repairs it. They reach only some of the old owners, and
// one of those may be refilling its disk.
void draw_transfers_alone(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter"}, {{"membership", 100}}, random);
  s.cluster.set_mode(Mode::kStrict);
  s.cluster.dynamo.hints = false;
  const Names all = node_names(s.nodes + between(1, 2, random)), joining(all.begin() + s.nodes, all.end());
  const Names members = nemesis::shuffled(node_names(s.nodes), random);
  std::string lines = "@0s lose-messages SYNC.GROUPS\n@0s lose-messages REPAIR\n";
  for (const std::string& node : std::span(members).subspan(1))
    lines += fmt::format("@0s lose-messages WRITE {}>{}\n", node, members[0]);
  for (const std::string& from : members) {
    const std::string type = one_of<std::string>({"*", "*", "HOLDS", "TABLE", "VOTE.ACCEPTED"}, random);
    if (random.chance(50)) lines += fmt::format("@0.9s hold-messages {} {}>{}\n", type, from, joining[0]);
  }
  lines += fmt::format("@1s join {}\n", fmt::join(joining, " "));
  if (random.chance(40))
    lines += fmt::format("@1.{1}s lose-messages SYNC.PAGE\n@1.{1}s lose-disk {0}\n@1.{1}s restart {0}\n", members[1],
                         between(1, 6, random));
  for (int i = 0; i < 150; ++i) {
    const bool writes = i < 40 || random.chance(20);
    lines += fmt::format("@{:.2f}s p{} counter.{} counter:{}{} via {}\n", i * 0.02, i % s.concurrency,
                         writes ? "add" : "read", i % 40, writes ? " 1" : "", one_of(members, random));
  }
  s.schedule = nemesis::parse_schedule(lines + "@3s pass-messages\n").value();
}

// Only with strict quorums does a read have to show the write that was sent before it.
void draw_pipelines(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter", "set", "cart"}, {{"slow-links", 100}}, random);
  s.cluster.set_mode(Mode::kStrict);
  s.send_ahead = 100;
}

struct Focus {
  void (*draw)(RunSettings&, Random&);  // starts from the default settings
  uint64_t percent;
};
constexpr Focus kFocuses[] = {{draw_one_way_cut, 2},        {draw_linearizable_writes, 15}, {draw_hints_alone, 15},
                              {draw_anti_entropy_alone, 3}, {draw_transfers_alone, 12},     {draw_pipelines, 3}};

// Null for the share of seeds that the table leaves.
const Focus* any_focus(Random& random) {
  uint64_t place = random.below(100);
  for (const Focus& focus : kFocuses) {
    if (place < focus.percent) return &focus;
    place -= focus.percent;
  }
  return nullptr;
}

}  // namespace

void focus_some_seeds(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  const bool is_free = frame.workload.empty() && !frame.mode && !frame.time_limit && frame.flags.empty() &&
                       frame.plugin_file.empty() && !frame.require_availability;
  RunSettings focused = s;
  if (random.chance(15)) {
    draw_slow_changes(focused, random);
  } else if (const Focus* focus = is_free ? any_focus(random) : nullptr) {
    focused = simulated_run(system);
    focused.cluster.seed = s.cluster.seed;
    focused.cluster.dynamo.bug = frame.bug;
    focus->draw(focused, random);
    follow_workload(focused);
    focused.cluster.spares = spares_needed(focused);
  }
  if (is_possible(focused, system)) s = std::move(focused);
}

}  // namespace harness
