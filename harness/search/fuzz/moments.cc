#include "harness/search/fuzz/moments.h"

#include <algorithm>
#include <ranges>

#include "checkers/cluster/assertions.h"
#include "checkers/common/looks.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/settings/calm_start.h"

namespace harness {
namespace {

// What a run does after so many calls of one node is too expensive to replay.
constexpr size_t kMaxWatched = 100'000;

// The times at which the nemesis started the node after it had ended.
std::vector<checkers::Nanos> restarts_of(const std::string& node, const checkers::History& history) {
  std::vector<checkers::Nanos> restarts;
  for (const checkers::Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess || event.f != "restart" || event.fields["done"].boolean() ||
        std::ranges::count(event.value["nodes"].list(), checkers::Value(node)) == 0)
      continue;
    const auto has_ended = [&](const checkers::NodeExit& exit) {
      return exit.node == node && exit.time <= event.time && (restarts.empty() || exit.time > restarts.back());
    };
    if (std::ranges::any_of(history.exits, has_ended)) restarts.push_back(event.time);
  }
  return restarts;
}

std::vector<RunMoment> reached_assertions(const checkers::History& history) {
  std::vector<RunMoment> moments;
  for (const checkers::Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess || event.f != checkers::kAssertionRecord) continue;
    const auto assertion = checkers::Assertion::in(event.value);
    if (assertion.state == checkers::Assertion::State::kReached) {
      moments.push_back({"assertion: " + assertion.name, std::chrono::ceil<Millis>(event.time), assertion.process});
    }
  }
  return moments;
}

}  // namespace

void MomentWatcher::see(std::optional<checkers::Nanos> time, const std::string& node, nemesis::CrashPoint point) {
  if (!time || !point.is_distinct() || calls_[node].size() >= kMaxWatched) return;
  point.file = nemesis::pattern_of_file(point.file);
  std::vector<Call>& calls = calls_[node];
  if (!calls.empty() && calls.back().time == *time && calls.back().point.leads_to(point)) calls.pop_back();
  calls.push_back({*time, std::move(point)});
}

std::vector<RunMoment> MomentWatcher::moments(const Played& played, const RunSettings& settings, Millis since,
                                              uint64_t seed) const {
  constexpr size_t kFirstFew = 3;
  const std::vector<std::string> nodes = nemesis_settings(settings).nodes;
  const Millis from = std::max(since, calm_start_of(settings).fault_delay), end = main_phase_length(settings);
  std::map<std::string, std::vector<RunMoment>> by_kind;
  const auto add = [&](RunMoment moment) {
    // A sidecar or a client program cannot be hit alone.
    const auto host = std::ranges::find(nodes, moment.node, storage_of);
    if (host != nodes.end()) moment.node = *host;
    if (moment.at < from || moment.at >= end || (moment.point && std::ranges::count(nodes, moment.node) == 0)) return;
    if (std::ranges::count(nodes, moment.node) == 0) moment.node = nodes[seed % nodes.size()];
    std::vector<RunMoment>& same = by_kind[moment.kind];
    if (same.empty() || (same.size() < kFirstFew && same.back().at != moment.at)) same.push_back(std::move(moment));
  };
  for (const auto& [node, calls] : calls_) {
    const std::vector<checkers::Nanos> restarts = restarts_of(node, played.history);
    auto next_restart = restarts.begin();
    std::optional<checkers::Nanos> recovers_since;  // until its first answer
    for (const auto& [index, call] : std::views::enumerate(calls)) {
      auto [time, point] = call;
      while (next_restart != restarts.end() && *next_restart <= time) recovers_since = *next_restart++;
      if (point.call == nemesis::CrashPoint::Call::kAnswer) {
        recovers_since.reset();
        continue;  // other seeds crash after answers
      }
      using enum nemesis::CrashSite::Stage;
      const std::string kind = goal_of({point, "", recovers_since ? kRecovery : kRunning});
      const Millis at = std::chrono::floor<Millis>(recovers_since.value_or(time));
      // The pattern may also match a file that comes just before, as "snapshot-*" does "snapshot-1.meta".
      for (auto i = index; i-- > 0 && !recovers_since && calls[i].time >= at && calls[i].point != call.point;)
        point.nth += call.point.matches(calls[i].point) ? 1 : 0;
      add({kind, at, node, point, recovers_since.has_value()});
    }
  }
  std::ranges::for_each(reached_assertions(played.history), add);

  workloads::Random random(seed);
  std::vector<RunMoment> chosen;
  for (const auto& [kind, same] : by_kind) chosen.push_back(same[random.below(same.size())]);
  return chosen;
}

checkers::Value to_value(const RunMoment& moment) {
  checkers::Value value = checkers::Map{{"kind", moment.kind},
                                        {"at", static_cast<int64_t>(moment.at.count())},
                                        {"node", moment.node},
                                        {"recovery", moment.is_in_recovery}};
  if (const auto& point = moment.point)
    value.set("point", checkers::List{point->is_after, static_cast<int>(point->call), point->file, point->nth});
  return value;
}

RunMoment moment_in(const checkers::Value& value) {
  RunMoment moment{.kind = value["kind"].string(),
                   .at = Millis(value["at"].integer()),
                   .node = value["node"].string(),
                   .is_in_recovery = value["recovery"].boolean()};
  if (const checkers::List& parts = value["point"].list(); !parts.empty())
    moment.point = {parts[0].boolean(), static_cast<nemesis::CrashPoint::Call>(parts[1].integer()), parts[2].string(),
                    static_cast<int>(parts[3].integer())};
  return moment;
}

}  // namespace harness
