#include "harness/search/fuzz/pace.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/formats/syntax/json.h"
#include "checkers/operations.h"
#include "harness/search/fuzz/play.h"

namespace harness {
namespace {

using checkers::Nanos;

// The pause begins after about two units of time, and lasts about two. A partition would not do: a leader that is cut
// off still reaches Maelstrom's services, and may stay the leader through them.
RunSettings calm_run(const SwarmFrame& frame, const System& system, Millis unit) {
  constexpr double kOperations = 200;
  RunSettings s = simulated_run(system, frame.workload);
  s.nodes = 3;
  use_program(s, frame);
  s.nemeses = {s.nodes > 1 ? "pause" : "none"};
  s.aim = s.nodes > 1 ? nemesis::kLeader : "";
  s.nemesis_interval = 8 * unit;
  s.fault_length = 2 * unit;
  s.time_limit = 6 * unit;
  s.rate = kOperations / std::chrono::duration<double>(s.time_limit).count();
  s.concurrency = 60;  // enough to go on while many wait in vain
  return s;
}

// How long after `from` the first write that began then at one of these nodes was acknowledged: 0 if no operation had
// gone unanswered until then, and nothing if it was not before `until`.
template <typename Nodes>
std::optional<Millis> outage(const checkers::Operations& operations, Nanos from, Nanos until, Nodes is_asked) {
  bool unanswered = false;
  for (const checkers::Operation& each : operations.all()) {
    if (each.start() < from || each.start() >= until || !is_asked(each.node())) continue;
    unanswered = unanswered || (!each.ok() && !each.field("refused").boolean());
    if (each.ok() && each.f() != "read" && each.end() < until)
      return unanswered || each.end() - each.start() > (until - from) / 20
                 ? std::chrono::ceil<Millis>(each.end() - from)
                 : Millis(0);
  }
  return std::nullopt;
}

struct PeerMessage {
  Nanos at;  // on the clock of the history
  std::string from, to, type;
};

std::vector<PeerMessage> messages_between_nodes(const Played& played) {
  std::vector<PeerMessage> messages;
  for (const maelstrom::Said& said : played.said) {
    const checkers::Value message = checkers::parse_json(said.line).value_or(checkers::Value());
    const std::string &to = message["dest"].string(), &type = message["body"]["type"].string();
    if (to != said.node && std::ranges::count(played.history.test.nodes, to) > 0 && nemesis::is_message_type(type))
      messages.push_back({said.at - played.clock_zero, said.node, to, type});
  }
  return messages;
}

// The node that has had most to do with `leader` since that was resumed.
std::string successor_of(const std::string& leader, const std::vector<PeerMessage>& messages, Nanos resumed) {
  std::map<std::string, int> counts = {{"", 0}};
  for (const PeerMessage& each : messages) {
    if (each.at > resumed && (each.from == leader || each.to == leader))
      ++counts[each.to == leader ? each.from : each.to];
  }
  return std::ranges::max_element(counts, {}, [](const auto& count) { return count.second; })->first;
}

std::vector<nemesis::TakeoverStep> takeover_from(const std::string& leader, const std::vector<PeerMessage>& messages,
                                                 Nanos paused, Nanos resumed) {
  constexpr size_t kMostSteps = 4;  // two rounds: to be elected, and to be followed
  const std::string successor = successor_of(leader, messages, resumed);
  std::vector<nemesis::TakeoverStep> steps;
  for (const PeerMessage& each : messages) {
    if (each.at <= paused || each.at >= resumed || each.to == leader) continue;
    if (each.from != successor && each.to != successor) continue;
    const auto known = std::ranges::find(steps, each.type, &nemesis::TakeoverStep::type);
    if (known != steps.end()) {
      known->is_sent = each.from == successor;  // another node may have tried first
    } else if (steps.size() < kMostSteps) {
      steps.push_back({each.type, each.from == successor});
    }
  }
  return steps;
}

// Returns false if the run was too short to show everything.
bool read_pace(const Played& played, Millis length, Pace& pace) {
  const checkers::Operations operations(played.history);
  Nanos paused = length, resumed = length;
  std::string leader;
  for (const checkers::Event* fault : operations.faults()) {
    if (effect_of(*fault) == checkers::Effect::kResumed) resumed = std::min(resumed, fault->time);
    if (effect_of(*fault) != checkers::Effect::kPaused || !leader.empty()) continue;
    paused = fault->time;
    leader = fault->value["nodes"].list().front().string();
  }
  const auto is_leader = [&](const std::string& node) { return node == leader; };
  const auto start = outage(operations, Nanos(0), paused, [](const std::string&) { return true; });
  const auto election = outage(operations, paused, resumed, std::not_fn(is_leader));
  const std::vector<PeerMessage> messages = messages_between_nodes(played);
  std::set<std::string> types;
  for (const PeerMessage& each : messages) types.insert(each.type);
  pace = {.start = start.value_or(Millis(0)),
          .election = election.value_or(Millis(0)),
          .recovery = outage(operations, resumed, length, is_leader).value_or(Millis(0)),
          .message_types = {types.begin(), types.end()},
          .takeover = takeover_from(leader, messages, paused, resumed)};
  if (leader.empty()) return start && *start < length / 6;  // the nodes served in time, and sent each other nothing
  return start && election;
}

}  // namespace

Pace measure_pace(const SwarmFrame& frame, const System& system) {
  Pace pace;
  for (const Millis unit : {Millis(500), Millis(2'000), Millis(8'000)}) {
    const RunSettings settings = calm_run(frame, system, unit);
    if (!validate(settings, system)) break;
    const auto played = play(settings, system, {.only = "crashes"});
    if (!played || !played->failures.empty() || read_pace(*played, settings.time_limit, pace)) break;
  }
  return pace;
}

}  // namespace harness
