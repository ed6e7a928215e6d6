#include "harness/search/fuzz/play.h"

#include <malloc.h>

#include <algorithm>
#include <fstream>

#include "checkers/history_file.h"
#include "harness/base/signals.h"
#include "harness/report/findings.h"
#include "harness/session/possible_faults.h"
#include "harness/session/program_output.h"
#include "harness/session/session.h"
#include "node/antientropy/reaper.h"

namespace harness {

namespace {

// Tells malloc not to return freed memory to the kernel. A search makes a thousand simulated runs a minute, and each
// run can then reuse the memory of the previous one.
bool keep_memory() {
  constexpr int kMuch = 1 << 30;
  return mallopt(M_MMAP_THRESHOLD, kMuch) == 1 && mallopt(M_TRIM_THRESHOLD, kMuch) == 1;
}

void watch_background(Session& session, BackgroundWork& background) {
  session.testbed().watch_disks([&](const node::Persist& write) {
    if (write.cause.kind == node::Cause::Kind::kHandoff) background.handoffs.push_back(session.recorder().now());
    if (write.cause.kind == node::Cause::Kind::kReap ||
        (write.table == node::Table::kRecords && write.value && node::is_tombstone(*write.value)))
      background.tombstones.push_back(session.recorder().now());
  });
}

void observe_nodes(Session& session, const PlayOptions& options) {
  const auto now = [&session] {
    return session.phases().started() ? std::optional(session.recorder().now()) : std::nullopt;
  };
  NodeObserver observer{.spares = options.spares};
  if (options.on_call) observer.on_call = [&options, now](const auto&... what) { options.on_call(now(), what...); };
  session.testbed().observe(observer);
}

}  // namespace

std::vector<FailureClass> classes_of(const checkers::Judgement& judgement) {
  std::vector<FailureClass> all;
  for (const checkers::Result* result : ranked_results(judgement)) {
    if (result->verdict != checkers::Verdict::kInvalid) continue;
    if (result->witnesses.empty()) all.push_back({result->checker, "violation"});
    for (const checkers::Witness& witness : result->witnesses) {
      const FailureClass failure{result->checker, witness.anomaly, witness.signature};
      if (!std::ranges::contains(all, failure)) all.push_back(failure);
    }
  }
  return all;
}

std::vector<FailureClass> without_consequences(const Played& played) {
  std::vector<FailureClass> failures = played.failures;
  const bool has_crashed = std::ranges::count(failures, "crashes", &FailureClass::checker) > 0 &&
                           !std::ranges::all_of(played.history.exits, &checkers::NodeExit::expected);
  if (has_crashed) std::erase_if(failures, is_outage);
  return failures;
}

std::expected<Played, RunError> play(const RunSettings& settings, const System& system, const PlayOptions& options) {
  [[maybe_unused]] static const bool kKept = keep_memory();
  auto schedule = schedule_of(settings);
  if (!schedule) return std::unexpected(RunError{kBadArguments, schedule.error()});
  Played played;
  const std::vector<maelstrom::Said>* said = nullptr;  // stays null if the nodes are the built-in store
  const auto enough = [&] { return said != nullptr && options.enough && options.enough(*said); };
  Session::Options setup{.schedule = std::move(*schedule)};
  Session* running = nullptr;
  setup.watcher.interrupted = [&] {
    if (options.on_progress && running != nullptr && running->phases().started())
      options.on_progress(running->recorder().now(), running->testbed().work().events);
    return enough();
  };
  if (!options.directory.empty()) {
    setup.history = options.directory / "history.jsonl";
    setup.nodes = options.directory / "nodes";
  }
  const auto made = Session::create(settings, system, std::move(setup));
  if (!made) return std::unexpected(made.error());
  Session& session = **made;
  running = &session;
  if (options.inspector != nullptr) session.testbed().inspect(*options.inspector);
  said = session.testbed().said();
  maelstrom::Cluster* programs = session.testbed().programs();
  std::optional<ProgramOutput> output;
  if (programs != nullptr && !options.directory.empty())
    output.emplace(session, *programs, options.directory, [](const std::string&) {});

  const auto failed = [&](std::string why) {
    return std::unexpected(RunError{kHarnessFailed, std::move(why), !session.testbed().refusal().empty()});
  };
  observe_nodes(session, options);
  played.events_before_nodes = session.testbed().work().events;
  if (auto done = session.start_nodes(); !done) return failed(done.error().message);
  played.events_of_start = session.testbed().work().events - played.events_before_nodes;
  if (options.only.empty()) watch_background(session, played.background);
  if (auto done = session.run_phases(); !done) return failed(done.error().message);
  if (programs != nullptr && options.at_the_end) options.at_the_end(*programs);
  const Testbed& testbed = session.testbed();
  if (!testbed.refusal().empty()) return failed(std::string(testbed.refusal()));
  if (Signals::interrupted() || enough() ||
      (!session.is_complete() && !session.phases().stopped_early() && !testbed.over_budget()))
    return failed("interrupted");
  auto history = session.finish();
  if (!history) return std::unexpected(history.error());
  if (output) output->finish();

  played.clock_zero = session.recorder().clock_zero().time_since_epoch();
  played.history = std::move(*history);
  checkers::CheckOptions how;
  if (!options.only.empty()) how.only = {options.only};
  // Run the checkers on one thread, because a search already runs one process per processor.
  played.judgement = session.judge(played.history, 1, how);
  if (Signals::interrupted()) return failed("interrupted");
  played.failures = classes_of(played.judgement);
  played.faults = session.phases().faults().executed();
  played.protected_paths = testbed.protected_paths();
  if (!played.protected_paths.empty()) played.saved_files = testbed.guard().saved_in();
  played.trace_hash = *testbed.trace_hash();
  played.virtual_time = session.environment().loop.now().time_since_epoch();
  if (said != nullptr) played.said = *said;
  played.events = testbed.work().events;
  played.wrappers = testbed.work().wrappers;
  played.has_threads = testbed.work().has_threads;
  played.budget_used = testbed.work().budget_used;
  return played;
}

std::expected<Played, RunError> judge_stored_run(const std::filesystem::path& directory) {
  const std::string path = directory / "history.jsonl";
  std::ifstream file(path);
  auto history = checkers::read_history(file);
  if (!history) return std::unexpected(RunError{kHarnessFailed, to_string(history.error(), path)});
  Played played;
  played.history = std::move(*history);
  played.judgement = checkers::judge(played.history, {});
  played.failures = classes_of(played.judgement);
  return played;
}

}  // namespace harness
