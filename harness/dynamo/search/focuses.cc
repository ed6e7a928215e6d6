#include "harness/dynamo/search/focuses.h"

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

// Writes the schedule of a focus whose steps must come in a certain order. Times are in seconds.
class Scenario {
 public:
  Scenario(RunSettings& s, Random& random)
      : members(nemesis::shuffled(node_names(s.nodes), random)), s_(s), random_(random) {}

  template <typename... Values>
  void at(double time, fmt::format_string<Values...> line, Values&&... values) {
    lines_ += fmt::format("@{:.3f}s {}\n", time, fmt::format(line, std::forward<Values>(values)...));
  }
  // Sends the operation for each key in turn, through any of the nodes `via`. Its "{}" stands for the key's number.
  void for_each_key(double from, double until, std::string_view operation, const Names& via) {
    for (int key = 0; key < kKeys; ++key) {
      at(from + (until - from) * key / kKeys, "p{} {} via {}", key % s_.concurrency,
         fmt::format(fmt::runtime(operation), first_key_ + key), one_of(via, random_));
    }
  }
  // The first member gets no writes from the others.
  void lose_writes_to_first() {
    for (const std::string& node : others) at(0, "lose-messages WRITE {}>{}", node, members[0]);
  }
  // Stops anti-entropy, background read repair, and the handover of records by their former homes.
  void lose_repairs(double from = 0) {
    for (const char* type : {"SYNC.GROUPS", "REPAIR", "STRAYS"}) at(from, "lose-messages {}", type);
  }
  void end_at(std::chrono::seconds time) {
    s_.time_limit = time;
    s_.schedule = nemesis::parse_schedule(lines_).value();
  }

  static constexpr int kKeys = 40;
  const Names members;  // in a random order
  const Names others{members.begin() + 1, members.end()};

 private:
  RunSettings& s_;
  Random& random_;
  const int first_key_ = between(0, 1000, random_);
  std::string lines_;
};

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

// With sloppy quorums of one, a node that has had 2 s to notice a cut answers everything. A node that overlooks a
// one-way cut loses no data, so no other run would show it.
void draw_one_way_cut(RunSettings& s, Random& random) {
  s.workload = "register";
  s.nemeses = {"partition"};
  s.nodes = 3;  // so each is the home of some of the keys
  s.cluster.replicas = s.cluster.read_quorum = s.cluster.write_quorum = 1;
  s.require_availability = 1;
  Scenario run(s, random);
  run.at(0, "partition one-way {}>{}", run.members[0], run.members[1]);
  run.for_each_key(2, 2, "register.write register:{}", {run.members[0]});
  run.for_each_key(3, 3, "register.read register:{}", {run.members[0], run.members[1]});
  run.end_at(4s);
}

// Chooses how one node's storage fails: it hangs, is slow, is full, or refuses writes. Returns the action's words.
std::string draw_sick_storage(RunSettings& s, Random& random) {
  const std::string fault = one_of<std::string>({"hang-disk", "slow-disk", "fill-disk", "stall-storage"}, random);
  s.workload = "register";
  s.nemeses = {fault == "stall-storage" ? "bad-storage" : "disk"};
  if (fault == "stall-storage") s.cluster.storage = Storage::kRedis;
  s.cluster.set_mode(random.chance(50) ? Mode::kSloppy : Mode::kStrict);
  s.require_availability = 1;
  return fault == "slow-disk" ? fmt::format("slow-disk {}", 100 * between(2, 15, random)) : fault;
}

// A cluster that has had 2 s to notice such a fault answers everything, as it does after a cut.
void draw_stalled_storage(RunSettings& s, Random& random) {
  const std::string fault = draw_sick_storage(s, random);
  Scenario run(s, random);
  // A node notices the fault when it next stores something. A second after these writes, that is the age of its disk.
  run.for_each_key(0, 0.5, "register.write register:{}", run.members);
  run.at(0.8, "{} {}", fault, run.members[0]);
  run.for_each_key(3, 4, "register.write register:{}", run.others);
  run.for_each_key(4, 5, "register.read register:{}", run.others);
  run.end_at(5s);
}

// The fault outlasts the time that a join may take (harness/run/members/stalled_changes.h).
void draw_join_past_stalled_storage(RunSettings& s, Random& random) {
  const std::string fault = draw_sick_storage(s, random);
  s.nemeses.emplace_back("membership");
  s.cluster.dynamo.ring = "tokens:4";
  s.require_availability.reset();
  Scenario run(s, random);
  run.for_each_key(0, 0.5, "register.write register:{}", run.members);
  const double begin = fault == "fill-disk" ? 2.5 : 0.8;  // that one ends the node, so the cluster must be founded
  run.at(begin, "{} {}", fault, random.chance(50) ? "n1" : run.members[0]);  // n1 usually ends a change
  run.at(begin + 0.2, "join n{}", s.nodes + 1);
  run.for_each_key(4, 5, "register.read register:{}", run.others);
  run.end_at(34s);
}

// A cluster grows from one node, whose settings name no other. That node loses its disk, and must find its way back.
void draw_grown_cluster(RunSettings& s, Random& random) {
  s.workload = "register";
  s.nemeses = {"membership"};
  s.nodes = s.cluster.replicas = s.cluster.read_quorum = s.cluster.write_quorum = 1;
  s.cluster.set_mode(random.chance(50) ? Mode::kSloppy : Mode::kStrict);
  s.cluster.dynamo.ring = "tokens:4";
  const Names all = node_names(between(3, 4, random));
  Scenario run(s, random);
  run.at(0, "join {}", fmt::join(all.begin() + 1, all.end(), " "));
  const double restart = 4 + 0.1 * between(0, 10, random);
  run.at(4, "lose-disk n1");
  run.at(restart, "restart n1");
  run.for_each_key(restart, restart + 1, "register.write register:{}", all);
  run.for_each_key(restart + 1, 7, "register.read register:{}", all);
  run.end_at(7s);
}

// A nemesis, and the percentage of seeds that have it.
struct Likely {
  const char* nemesis;
  int percent;
};

// A short run of few nodes, in which faults follow each other quickly.
void draw_brief_run(RunSettings& s, const Names& workloads, std::initializer_list<Likely> faults, Random& random) {
  s.workload = one_of(workloads, random);
  s.nemeses.clear();
  for (const auto& [name, percent] : faults) {
    if (random.chance(percent)) s.nemeses.emplace_back(name);
  }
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
  if (usage_of(data_of(s)).has_increments) s.shape.unidentified_percent = 70;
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
  Scenario run(s, random);
  run.lose_repairs();
  run.lose_writes_to_first();
  run.for_each_key(0, 0.8, "counter.add counter:{} 1", run.members);
  for (const std::string& from : run.members) {
    const std::string type = one_of<std::string>({"*", "*", "HOLDS", "TABLE", "VOTE.ACCEPTED"}, random);
    if (random.chance(50)) run.at(0.9, "hold-messages {} {}>{}", type, from, joining[0]);
  }
  run.at(1, "join {}", fmt::join(joining, " "));
  if (random.chance(40)) {
    const double time = 1 + 0.1 * between(1, 6, random);
    for (const std::string& from : run.members) {
      if (from != run.others[0]) run.at(time, "lose-messages FETCHED {}>{}", from, run.others[0]);
    }
    for (const char* action : {"lose-disk", "restart"}) run.at(time, "{} {}", action, run.others[0]);
  }
  run.for_each_key(0.8, 3, "counter.add counter:{} 1", run.members);
  for (const double from : {1, 2}) run.for_each_key(from, from + 1, "counter.read counter:{}", run.members);
  run.at(3, "pass-messages");
  run.end_at(3s);
}

// Reads at a stale replica begin during a join, and get their answers only when it is over.
void draw_reads_across_a_join(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter"}, {{"membership", 100}}, random);
  s.cluster.set_mode(Mode::kStrict);
  s.cluster.dynamo.hints = false;
  s.cluster.request_timeout = 2s;  // a new node waits for as long before it fetches
  s.concurrency = Scenario::kKeys;
  Scenario run(s, random);
  run.lose_repairs();
  run.lose_writes_to_first();
  run.for_each_key(0, 0.5, "counter.add counter:{} 1", run.others);
  for (const std::string& node : run.others) run.at(0.9, "lose-messages HOLDS {}>{}", node, run.members[0]);
  run.at(0.9, "hold-messages HOLDS");
  run.at(1, "join n{}", s.nodes + 1);
  run.for_each_key(2.3, 3, "counter.read counter:{}", {run.members[0]});
  run.at(4, "pass-messages");
  run.end_at(4s);
}

// A member dies and is removed while a join is held up, so one change of the ring both adds and takes away owners.
void draw_removal_during_a_join(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter"}, {{"membership", 100}, {"kill", 100}}, random);
  s.cluster.set_mode(Mode::kStrict);
  s.cluster.replicas = s.cluster.write_quorum = 2;
  s.cluster.read_quorum = 1;
  Scenario run(s, random);
  run.lose_repairs();
  run.for_each_key(0, 0.5, "counter.add counter:{} 1", run.members);
  run.at(0.9, "hold-messages FETCH");
  run.at(1, "join n{}", s.nodes + 1);
  run.at(1.5, "kill {}", run.members[0]);
  run.at(1.6, "remove {}", run.members[0]);
  run.at(4, "pass-messages");
  run.lose_repairs(4);
  for (const double from : {4, 5, 6}) run.for_each_key(from, from + 1, "counter.read counter:{}", run.others);
  run.at(7, "pass-messages");
  run.end_at(7s);
}

// The first attempts of linearizable writes stop halfway, or arrive after the next writes of their clients.
void draw_late_attempts(RunSettings& s, Random& random) {
  draw_brief_run(s, {"register"}, {{"messages", 100}}, random);
  s.cluster.set_mode(Mode::kLin);
  s.concurrency = Scenario::kKeys;
  Scenario run(s, random);
  run.lose_repairs();
  const char* type = random.chance(50) ? "WRITE" : "FORWARD";
  for (const std::string& node : run.others) run.at(0.5, "hold-messages {} {}>{}", type, run.members[0], node);
  for (const double from : {0.5, 1.5})
    run.for_each_key(from, from + 0.2, "register.write register:{} identified", run.members);
  run.at(2.5, "pass-messages");
  run.for_each_key(2.5, 3, "register.read register:{}", run.members);
  run.end_at(3s);
}

// Rare paths shorten the times for which hints are accepted and tombstones are kept to seconds.
void draw_short_lives(RunSettings& s, Random& random) {
  draw_brief_run(s, {"set"}, {{"messages", 100}}, random);
  s.cluster.dynamo.rare_paths = 1 + random.below(1'000'000);
  s.cluster.replicas = s.cluster.write_quorum = 2;
}

// A home is down until fallbacks refuse its hints. Then another node loses its disk.
void draw_refused_hints(RunSettings& s, Random& random) {
  draw_short_lives(s, random);
  s.nemeses = {"kill", "lose-disk"};
  Scenario run(s, random);
  run.at(0.2, "kill {}", run.members[0]);
  run.for_each_key(2, 3, "set.add set:{} a", run.others);
  run.at(3.5, "lose-disk {}", run.others[0]);
  run.at(3.6, "restart {} {}", run.members[0], run.others[0]);
  run.end_at(4s);
}

// A fallback cannot deliver its hints until their keys are emptied, and their tombstones are old enough to be erased.
void draw_late_hints(RunSettings& s, Random& random) {
  draw_short_lives(s, random);
  Scenario run(s, random);
  run.lose_writes_to_first();
  run.for_each_key(0, 1, "set.add set:{} a", run.others);
  run.at(1.5, "pass-messages");
  run.at(1.5, "lose-messages WRITE {}>{}", run.others[0], run.members[0]);
  run.for_each_key(1.5, 2, "set.read set:{}", run.members);
  run.for_each_key(2, 3, "set.remove set:{} a", run.members);
  run.at(3, "p0 set.add set:kept a");
  run.at(14, "pass-messages");
  run.end_at(14s);
}

// Only with strict quorums does a read have to show the write that was sent before it.
void draw_pipelines(RunSettings& s, Random& random) {
  draw_brief_run(s, {"counter", "set", "cart", "register-delete"}, {{"slow-links", 100}}, random);
  s.cluster.plain = rules_of(data_of(s)).siblings;
  s.cluster.set_mode(Mode::kStrict);
  s.send_ahead = 100;
}

struct Focus {
  void (*draw)(RunSettings&, Random&);  // starts from the default settings
  uint64_t percent;
};
constexpr Focus kFocuses[] = {{draw_one_way_cut, 2},
                              {draw_linearizable_writes, 15},
                              {draw_hints_alone, 15},
                              {draw_anti_entropy_alone, 3},
                              {draw_transfers_alone, 12},
                              {draw_pipelines, 3},
                              {draw_reads_across_a_join, 3},
                              {draw_refused_hints, 2},
                              {draw_late_hints, 2},
                              {draw_late_attempts, 3},
                              {draw_removal_during_a_join, 3},
                              {draw_stalled_storage, 2},
                              {draw_grown_cluster, 1},
                              {draw_join_past_stalled_storage, 1}};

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

bool focus_on_one_mechanism(RunSettings& s, const SeedChoices& choices) {
  const auto& [frame, system, random] = choices;
  if (s.cluster.storage == Storage::kRedis) return false;
  if (random.chance(15)) {
    draw_slow_changes(s, random);
    return true;
  }
  const Focus* focus = any_focus(random);
  if (focus == nullptr) return false;
  const uint64_t seed = std::exchange(s, simulated_run(system)).cluster.seed;
  s.cluster.seed = seed;
  s.cluster.dynamo.bug = frame.bug;
  focus->draw(s, random);
  follow_workload(s);
  s.cluster.spares = spares_needed(s);
  return true;
}

}  // namespace harness
