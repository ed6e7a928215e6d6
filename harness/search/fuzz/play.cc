#include "harness/search/fuzz/play.h"

#include <malloc.h>

#include <algorithm>

#include "harness/base/signals.h"
#include "harness/maelstrom/simulated.h"
#include "harness/run/phases.h"
#include "harness/session/artifacts.h"

namespace harness {

namespace {

// A world comes and goes a thousand times a minute: what one leaves the next one takes, without asking the kernel.
bool keep_memory() {
  constexpr int kMuch = 1 << 30;
  return mallopt(M_MMAP_THRESHOLD, kMuch) == 1 && mallopt(M_TRIM_THRESHOLD, kMuch) == 1;
}

// A program that is gone answers nobody. Cores do not end: what is reported of them are rules of our own, and clients'
// troubles say more. Who is not answered, and that replicas differ, follows from what another checker names.
int distance_from_cause(const FailureClass& failure, bool programs) {
  if (failure.checker == "crashes") return programs ? 0 : 3;
  return failure.checker == "availability" || failure.checker == "recovery" || failure.checker == "convergence" ? 2 : 1;
}

std::vector<FailureClass> classes_of(const checkers::Judgement& judgement, bool programs) {
  std::set<FailureClass> classes;
  for (const checkers::Result& result : judgement.results) {
    if (result.verdict != checkers::Verdict::kInvalid) continue;
    std::vector<std::string> anomalies;
    for (const checkers::Witness& witness : result.witnesses) anomalies.push_back(witness.anomaly);
    add_classes(classes, result.checker, anomalies);
  }
  std::vector<FailureClass> all(classes.begin(), classes.end());
  std::stable_sort(all.begin(), all.end(), [programs](const FailureClass& a, const FailureClass& b) {
    return distance_from_cause(a, programs) < distance_from_cause(b, programs);
  });
  return all;
}

}  // namespace

void add_classes(std::set<FailureClass>& classes, const std::string& checker,
                 const std::vector<std::string>& anomalies) {
  if (anomalies.empty()) classes.insert({checker, "violation"});
  for (const std::string& anomaly : anomalies) classes.insert({checker, anomaly});
}

std::string to_text(const FailureClass& failure) { return failure.checker + ": " + failure.anomaly; }

std::string to_folder(const FailureClass& failure) {
  std::string name = failure.checker + "-" + failure.anomaly;
  for (char& c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (!plain) c = '-';
  }
  return name;
}

tl::expected<Played, std::string> play(const RunSettings& settings, const System& system, const PlayOptions& options) {
  [[maybe_unused]] static const bool kKept = keep_memory();
  auto schedule = settings.schedule ? *settings.schedule : nemesis::draw_schedule(nemesis_settings(settings));
  if (!schedule) return tl::unexpected(schedule.error());
  std::filesystem::path logs;
  if (!options.directory.empty() && system.can("standard-streams")) {
    logs = options.directory / "nodes";
    std::error_code ignored;
    std::filesystem::create_directory(logs, ignored);
  }
  const Simulated simulated = make_simulated(settings, system, logs);
  sim::Simulation& simulation = *simulated.simulation;
  maelstrom::Cluster* programs = simulated.cluster.get();  // null: nodes are cores
  const Loop& loop = simulation.environment().loop;
  tl::expected<std::unique_ptr<Recorder>, std::string> made =
      options.directory.empty()
          ? std::make_unique<Recorder>(test_info(settings, system), loop)
          : Recorder::create(options.directory / "history.jsonl", test_info(settings, system), loop);
  if (!made) return tl::unexpected(made.error());
  Recorder& recorder = **made;
  Phases::Watcher watcher;
  const auto called_off = [&options, programs] {
    if (Signals::interrupted()) return true;
    return programs != nullptr &&
           (!programs->refusal().empty() || (options.enough && options.enough(programs->said())));
  };
  watcher.interrupted = [&] { return simulation.over_budget() || called_off(); };
  Phases phases(settings, system, simulation.environment(), recorder, *schedule, settings.schedule.has_value(),
                watcher);
  simulation.on_exit([&phases, programs](const ProcessEnd& end) {
    phases.node_ended(end, programs == nullptr || end.expected ? "" : programs->last_words(end.host));
  });
  const auto failed = [programs](const std::string& why) {
    return tl::unexpected(programs == nullptr || programs->refusal().empty() ? why : programs->refusal());
  };
  if (auto started = phases.start_nodes(); !started) return failed(started.error());
  if (auto ran = phases.main_phase(); !ran) return failed(ran.error());
  phases.heal();
  phases.look_and_read();
  phases.power_cycle();
  if (!phases.ended()) simulation.finish_long_exchanges();
  if (programs != nullptr && options.at_the_end) options.at_the_end(*programs);
  if (called_off() || (phases.ended() && !simulation.over_budget())) return failed("interrupted");
  for (checkers::NodeExit& broken : simulation.broken_contracts()) recorder.add(std::move(broken));
  if (programs != nullptr) recorder.add(messages_record(*programs, settings.programs));
  recorder.phase("end");
  auto history = recorder.finish();
  if (!history) return tl::unexpected(history.error());

  Played played;
  played.history = std::move(*history);
  checkers::Judging how;
  if (!options.only.empty()) how.only = {options.only};
  played.judgement = checkers::judge(played.history, how);
  played.failures = classes_of(played.judgement, programs != nullptr);
  played.schedule = executed_schedule(settings, played.history, phases.faults().executed());
  played.trace_hash = simulation.world().hash();
  played.events = simulation.world().events();
  if (const auto& budget = simulation.world().budget()) played.budget_used = budget->most_used();
  played.virtual_time = simulation.world().now();
  if (programs != nullptr) played.said = programs->said();
  return played;
}

}  // namespace harness
