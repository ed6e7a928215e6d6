#include "harness/search/fuzz/calibration.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "checkers/operations.h"
#include "harness/search/fuzz/play.h"
#include "harness/settings/calm_start.h"

namespace harness {
namespace {

constexpr Millis kTimePerMaintenance{3'000};

// The load begins with three stretches of this length: the clients connect, they are idle, and they work.
constexpr Millis kStretch{500};
constexpr int kCalibratingClients = 3;

// The work of the simulation (Played::events) before each stretch, and after the last.
using WorkSoFar = std::array<double, 4>;

// An episode may spend on its operations an eighth of what the seed costs without any, and so may a seed on starting
// its clients. Costs are counted in system calls and not in time, so that a seed stands for the same run on a busy
// machine.
void fit_load(const WorkSoFar& work, const Played& played, const RunSettings& settings, Millis settles, Pace& pace) {
  constexpr double kCheap = 8'000;  // about a quarter of a second, which any store can afford
  const Millis from = calm_start_of(settings).length + 2 * kStretch;
  const auto operations = std::ranges::count_if(played.history.events, [from](const checkers::Event& each) {
    return each.type == checkers::EventType::kInvoke && each.time >= from && each.time < from + kStretch;
  });
  const double idle = work[2] - work[1];
  const double operation = std::max(1.0, (work[3] - work[2] - idle) / static_cast<double>(operations + 1));
  const double client = std::max(1.0, static_cast<double>(played.events_before_nodes) / kCalibratingClients);
  const Millis length = settles + 10 * std::max(kStretch, settings.cluster.faults.elects_within);
  const double budget = std::max(kCheap, (work[0] + idle * length / kStretch) / 8);
  // Coarse steps, so that a small difference between two machines seldom changes a seed.
  pace.operations = 25 * static_cast<int>(std::clamp(budget / operation / 25, 2.0, 12.0));
  const int nodes = serving_nodes(settings);
  pace.clients = nodes * static_cast<int>(std::clamp(budget / client / nodes, 4.0, 12.0));
}

struct SeenCall {
  checkers::Nanos time;
  std::string node;
  nemesis::CrashPoint point;
  nemesis::CrashSite::Stage stage;
};

// The operation that the node was asked for at that time, or "". Stores finish some of the work after their answer.
std::string maintenance_at(const SeenCall& call, const std::vector<const checkers::Event*>& faults) {
  constexpr Millis kAfterwards{200};
  std::string name;
  for (const checkers::Event* fault : faults) {
    if (fault->f != nemesis::to_string(nemesis::FaultEvent::Action::kBeginCustom) || fault->time > call.time) continue;
    const bool is_over = fault->fields["done"].boolean() && call.time > fault->time + kAfterwards;
    if (fault->value["nodes"].list().front().string() == call.node)
      name = is_over ? "" : fault->value["fault"].string();
  }
  return name;
}

// For each site: how often the node that reached it most often did so.
std::map<nemesis::CrashSite, int> count_calls(const std::vector<SeenCall>& calls, const Played& played) {
  const checkers::Operations operations(played.history);
  std::map<nemesis::CrashSite, int> most;
  std::map<std::string, decltype(most)> by_node;
  for (SeenCall call : calls) {
    call.point.file = nemesis::pattern_of_file(call.point.file);
    const bool runs = call.stage == nemesis::CrashSite::Stage::kRunning;
    const nemesis::CrashSite site{call.point, runs ? maintenance_at(call, operations.faults()) : "", call.stage};
    most[site] = std::max(most[site], ++by_node[call.node][site]);
  }
  return most;
}

// One node for each kind of recovery from files.
std::vector<std::string> nodes_that_recover(const RunSettings& settings) {
  if (!settings.cluster.survives_kill()) return {};
  if (settings.cluster.roles.empty()) return {"n1"};
  std::vector<std::string> nodes;
  for (const nemesis::Role& role : settings.cluster.roles) {
    if (role.has_files && !role.nodes.empty()) nodes.push_back(role.nodes.front());
  }
  return nodes;
}

}  // namespace

std::vector<std::string> survivable_crashes(const SwarmFrame& frame, const RunSettings& settings) {
  std::vector<std::string> nemeses;
  if (!settings.cluster.survives_kill()) return {};
  if (allows(frame, "kill")) nemeses.emplace_back("kill");
  if (allows(frame, "power-loss") && !settings.cluster.declared.may_lose_all_at_power_cut())
    nemeses.emplace_back("power-loss");
  return nemeses;
}

Pace calibrate(RunSettings settings, const System& system) {
  const Millis settles = settings.convergence_limit;
  const auto operations = settings.custom.empty() ? 0 : 1 + std::ranges::count(settings.custom, ',');
  settings.nemeses = {operations > 0 ? "custom" : "none"};
  settings.nemesis_interval = kTimePerMaintenance;
  settings.time_limit = kTimePerMaintenance * (operations + 1);
  settings.convergence_limit = std::min(settings.convergence_limit, Millis(1'000));
  settings.concurrency = kCalibratingClients;
  auto faults = nemesis::draw_schedule(nemesis_settings(settings)).value_or(nemesis::Schedule()).faults;
  for (nemesis::FaultEvent& fault : faults) fault.at += kStretch;
  settings.time_limit += kStretch;
  settings.bursts = {
      {Millis(0), kStretch, 30}, {2 * kStretch, 3 * kStretch, 40}, {3 * kStretch, settings.time_limit, 10}};
  const Millis restart = settings.time_limit - Millis(1);
  const std::vector<std::string> restarted = nodes_that_recover(settings);
  if (!restarted.empty()) faults.push_back(nemesis::event_of(restart, nemesis::FaultEvent::Action::kKill, restarted));
  const Millis restarts_at = restart + calm_start_of(settings).fault_delay;
  std::vector<SeenCall> calls;
  using enum nemesis::CrashSite::Stage;
  std::map<std::string, int> answers;  // by node; the first one ends its start
  bool has_recovered = false;
  const auto note = [&](std::optional<checkers::Nanos> time, const std::string& node,
                        const nemesis::CrashPoint& point) {
    const bool is_answer = point.call == nemesis::CrashPoint::Call::kAnswer;
    answers[node] += is_answer && point.is_after ? 1 : 0;
    if (time && !calls.empty() && calls.back().time == *time && calls.back().node == node &&
        calls.back().point.leads_to(point))
      calls.pop_back();
    if (!time) {
      if (answers[node] == 0) calls.push_back({{}, node, point, kFirstStart});
    } else if (*time < restarts_at) {
      calls.push_back({*time, node, point, kRunning});
    } else if (std::ranges::contains(restarted, node)) {
      has_recovered = has_recovered || is_answer;
      if (!has_recovered) calls.push_back({*time, node, point, kRecovery});
    }
  };
  settings.given_faults = faults;
  WorkSoFar work{};
  const auto measure = [&, begin = calm_start_of(settings).length](checkers::Nanos time, uint64_t events) {
    for (size_t i = 0; i < work.size(); ++i) {
      if (time <= begin + i * kStretch) work[i] = static_cast<double>(events);
    }
  };
  const auto played = play(settings, system, {.only = "stats", .on_call = note, .on_progress = measure});
  if (!played) return {};

  Pace pace{.wrappers = played->wrappers, .has_threads = played->has_threads};
  pace.work_of_start = played->events_of_start;
  fit_load(work, *played, settings, settles, pace);
  for (const auto& [site, count] : count_calls(calls, *played)) {
    auto [point, maintenance, stage] = site;
    if (stage == kFirstStart ? point.is_after : !point.is_distinct()) continue;
    // Under load alone, a line should not have to wait for more than half a second.
    point.nth = maintenance.empty() && stage == kRunning
                    ? std::max(1, static_cast<int>(count * Millis(500) / settings.time_limit))
                    : count;
    pace.crash_sites.push_back({point, maintenance, stage});
  }
  return pace;
}

}  // namespace harness
