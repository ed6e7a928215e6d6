#include "harness/session/session.h"

#include <fmt/format.h>

#include <cassert>
#include <functional>
#include <utility>

#include "checkers/durability/recovery.h"
#include "checkers/judge/conclusion.h"
#include "checkers/judge/doubts.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/hosts/images/roots.h"
#include "harness/run/base/node_log.h"
#include "harness/session/formed_cluster.h"
#include "harness/session/introduction.h"
#include "harness/session/monitors.h"
#include "harness/session/outside_files.h"
#include "harness/session/parallel/workers.h"
#include "harness/session/possible_faults.h"
#include "harness/session/protection.h"
#include "harness/session/results/log_times.h"
#include "harness/session/run_plan.h"
#include "harness/session/store_assertions.h"
#include "harness/session/testbeds/maelstrom_testbed.h"
#include "harness/session/testbeds/real_testbed.h"
#include "harness/session/testbeds/server_testbed.h"
#include "harness/session/testbeds/simulated_testbed.h"
#include "harness/settings/worlds.h"
#include "harness/systems/model_program.h"

namespace harness {

std::expected<std::unique_ptr<Session>, RunError> Session::create(RunSettings settings, const System& system,
                                                                  Options options) {
  auto session = std::make_unique<Session>(std::move(settings), system);
  if (auto ready = session->set_up(std::move(options)); !ready) return std::unexpected(ready.error());
  return session;
}

Session::Session(RunSettings settings, const System& system) : settings_(std::move(settings)), system_(system) {}

Session::~Session() {
  if (log_times_) testbed_->on_output = [](const std::string&) {};  // the testbed outlives log_times_
}

Session::Status Session::make_testbed(const Options& options) {
  const auto on_exit = [this](const ProcessEnd& end) { node_ended(end); };
  const auto keep = [this](std::unique_ptr<Testbed> made) { testbed_ = std::move(made); };
  const auto as_refusal = [](std::string why) { return RunError{kBadArguments, std::move(why)}; };
  const auto attach = [&](std::unique_ptr<SimulatedTestbed> made) {
    return made->attach(settings_, options.nodes, on_exit).transform([&] { keep(std::move(made)); });
  };
  const std::filesystem::path results = options.history.parent_path();
  std::optional<GuardScope> plan = guard_scope(settings_, system_, results.empty() ? options.nodes : results);
  if (plan) plan->run_folder = results.empty() ? options.run_folder : [folder = results] { return folder; };
  switch (world_of(settings_, system_).testbed) {
    case TestbedKind::kBuiltIn:
      return attach(make_built_in_testbed(settings_));
    case TestbedKind::kMaelstrom:
      return FileGuard::create(plan).transform_error(as_refusal).and_then([&](FileGuard guard) {
        return attach(make_maelstrom_testbed(settings_, options.nodes, std::move(guard)));
      });
    case TestbedKind::kServers:
      return make_server_testbed(settings_, system_, options.nodes, plan, on_exit).transform(keep);
    case TestbedKind::kReal:
      break;
  }
  auto real = RealTestbed::create(settings_, system_, options.nodes, plan, on_exit, note_);
  if (real) real_loop_ = &(*real)->loop();
  return std::move(real).transform(keep);
}

Session::Status Session::set_up(Options options) {
  note_ = options.watcher.note ? options.watcher.note : [](const std::string&) {};

  std::optional<http::Listener> listener;
  if (settings_.dashboard) {  // open the dashboard's port before switching to another network namespace
    auto opened = http::Listener::open(*settings_.dashboard);
    if (!opened)
      return std::unexpected(
          RunError{kBadArguments, (options.playground ? "--listen: " : "--dashboard: ") + opened.error()});
    listener.emplace(std::move(*opened));
  }

  if (Status made = make_testbed(options); !made) return made;
  const auto formed = begin_formed(*testbed_, settings_, system_);
  if (!formed) return std::unexpected(formed.error());
  const ClusterPast& past = **formed;
  if (!settings_.trace.empty()) testbed_->trace().open(settings_.trace);
  if (!testbed_->trace())
    return std::unexpected(RunError{kBadArguments, errno_text("--trace: cannot write " + settings_.trace.string())});
  const Environment& environment = environment_.emplace(testbed_->environment());
  if (real_loop_ != nullptr || world_of(settings_, system_).testbed == TestbedKind::kServers) {
    const Host& any = environment.hosts.hosts().front();
    const bool is_local = real_loop_ != nullptr && settings_.ssh.hosts.empty();
    failed_moves_ = FailedMoves(environment.hosts.hosts(), (is_local ? any.directory : any.log).parent_path());
  }
  if (!options.history.empty() && !options.nodes.empty()) record_log_times(options.nodes);

  const auto refusals = leave_out_impossible(settings_, options.schedule, environment.hosts);
  if (!refusals) return std::unexpected(RunError{kBadArguments, refusals.error()});
  for (const std::string& refusal : *refusals) note_("left out: " + refusal);

  auto recorder = options.history.empty()
                      ? std::make_unique<Recorder>(test_info(settings_, system_), environment.loop)
                      : Recorder::create(options.history, test_info(settings_, system_), environment.loop);
  if (!recorder) return std::unexpected(failure(recorder.error()));
  recorder_ = std::move(*recorder);
  if (settings_.live) recorder_->check_live();
  for (const checkers::Event& event : past.writes) recorder_->add(event);
  for (const checkers::NodeExit& crash : past.crashes) recorder_->add(crash);
  phases_ = std::make_unique<Phases>(RunContext::Inputs{settings_, system_, run_plan(settings_, system_), environment,
                                                        *recorder_, std::move(options.schedule),
                                                        extend(std::move(options.watcher)), past.keys});
  if (!settings_.programs.invariants.empty() || !settings_.programs.scenario.empty())
    monitors_ = std::make_unique<Monitors>(*this, system_, *testbed_->programs());

  if (!listener) return {};
  assert(!settings_.sim && "virtual time lacks Feature::kDashboard");
  const auto about = [this](int nodes) {
    RunSettings resized = settings_;
    resized.nodes = nodes;
    return cluster_text(resized, system_);
  };
  dashboard_ = std::make_unique<Dashboard>(
      Dashboard::Cluster{.loop = environment.loop,
                         .sockets = real_loop_,
                         .programs = testbed_->programs(),
                         .connector = environment.connector,
                         .system = system_,
                         .worker = environment.worker,
                         .hosts = environment.hosts.hosts(),
                         .phases = *phases_,
                         .title = options.title.empty() ? title_of(settings_) : options.title,
                         .about = about,
                         .why_whole = environment.hosts.why_not(nemesis::FaultEvent::Action::kPartition),
                         .workload = settings_.workload,
                         .replicas = settings_.cluster.replicas,
                         .playground = options.playground},
      std::move(*listener));
  return {};
}

void Session::record_log_times(const std::filesystem::path& folder) {
  log_times_ = std::make_unique<LogTimes>(environment_->loop, folder);
  testbed_->on_output = std::bind_front(&LogTimes::look_at, log_times_.get());
  if (real_loop_ != nullptr) log_times_->poll(testbed_->logs());
}

// Returns `watcher` with the callbacks that every session needs. They end the run on ctrl-C, or when the testbed cannot
// go on. They also forward all events to the dashboard.
Phases::Watcher Session::extend(Phases::Watcher watcher) {
  watcher.interrupted = [this, also = std::move(watcher.interrupted)] {
    return Signals::interrupted() || !lost_.empty() || testbed_->over_budget() || !testbed_->refusal().empty() ||
           (also && also());
  };
  if (!settings_.dashboard) return watcher;
  for (auto* tell : {&watcher.note, &watcher.fault}) {
    *tell = [this, also = std::move(*tell)](const std::string& text) {
      if (also) also(text);
      if (dashboard_) dashboard_->note(text);
    };
  }
  if (!watcher.state) return watcher;
  watcher.state = [this, also = std::move(watcher.state)](const Progress::State& state) {
    also(state);
    if (dashboard_) dashboard_->show(state);
  };
  return watcher;
}

// Returns the error for a failed run. If the nodes cannot run on this testbed at all, that root cause is reported
// instead of `message`.
RunError Session::failure(std::string message) const {
  std::string refusal(testbed_->refusal());
  if (!refusal.empty()) return {kBadArguments, std::move(refusal), true};
  return {kHarnessFailed, std::move(message)};
}

Session::Status Session::start_nodes() {
  const auto started = phases_->start_nodes();
  if (!lost_.empty()) return std::unexpected(failure(lost_.front()));
  failed_moves_.nodes_have_started(testbed_->guard());
  if (const std::string move = failed_moves_.note(); !started && !move.empty())
    return std::unexpected(RunError{kBadArguments, started.error() + "\n" + move});
  if (!started) {
    const auto& images = system_.traits().images;
    std::string advice = (images ? images->advice : "") + testbed_->advice_for_failed_start();
    if (const std::string note = read_only_note(*testbed_); !note.empty()) advice += "\n" + note;
    return std::unexpected(failure(started.error() + (Signals::interrupted() ? "" : advice)));
  }
  if (!testbed_->refusal().empty()) return std::unexpected(failure(""));
  return {};
}

Session::Status Session::run_phases() {
  if (!system_.traits().folder.empty())
    assertions_ = std::make_unique<StoreAssertions>(environment_->loop, *recorder_, *testbed_, system_.traits());
  if (monitors_) monitors_->before_main_phase();
  if (auto done = phases_->main_phase(); !done) return std::unexpected(failure(done.error()));
  if (monitors_) monitors_->after_main_phase();
  phases_->heal();
  if (std::string why = phases_->workload_failure(); !why.empty() && !Signals::interrupted())
    return std::unexpected(RunError{kBadArguments, std::move(why)});
  OutsideFiles outside(settings_, system_, *testbed_);
  outside.remember_in(*recorder_);
  phases_->settle_and_test_recovery();
  outside.record_in(*recorder_);
  if (!phases_->ended()) testbed_->after_phases();
  if (monitors_) monitors_->finish();
  complete_ = !phases_->ended() && !phases_->stopped_early();
  if (!testbed_->refusal().empty()) return std::unexpected(failure(""));
  return {};
}

void Session::stop_nodes() {
  testbed_->stop_nodes(system_.traits().stops_within, [this] {
    phases_->stopping();
    if (!finished_) phases_->show("stopping the nodes");
    if (dashboard_) dashboard_->rest();
  });
}

std::expected<checkers::History, RunError> Session::finish() {
  environment_->loop.on_tick(nullptr);
  if (log_times_) log_times_->finish();
  for (checkers::NodeExit& broken : testbed_->broken_rules()) recorder_->add(std::move(broken));
  record_late_crash_reports();
  if (assertions_) assertions_->finish();
  for (checkers::Event& event : testbed_->closing_events()) recorder_->add(std::move(event));
  // The verdict depends on how the run ended, and `harness check` must find the same from the history alone.
  if (!complete_) recorder_->phase(std::string(phases_->ended() ? checkers::kCutShort : checkers::kStoppedEarly));
  if (!lost_.empty()) recorder_->phase(std::string(checkers::kLostHost));
  if (!failed_moves_.note().empty()) recorder_->phase(std::string(checkers::kFailedMove));
  recorder_->phase("end");
  recorder_->note_hindrances(testbed_->withheld(recorder_->settled()));
  finished_ = true;
  if (testbed_->trace().is_open()) testbed_->trace().close();
  if (!testbed_->trace())
    return std::unexpected(RunError{kHarnessFailed, errno_text("--trace: cannot write " + settings_.trace.string())});
  return recorder_->finish().transform_error([this](const std::string& why) { return failure(why); });
}

checkers::Judgement Session::judge(const checkers::History& history, size_t threads, checkers::CheckOptions how) const {
  Workers workers(threads);
  lend_machine(how, workers);
  how.time_budget = settings_.time_budget;
  if (auto model = start_model(settings_.workload, system_.traits().model_program)) how.step_model = std::move(model);
  // If ctrl-C has ended the run, the checkers must still run on its history.
  if (Signals::interrupted()) how.stop = nullptr;
  return checkers::judge(history, how);
}

void Session::node_ended(const ProcessEnd& end) {
  if (end.lost) {
    note_(end.why);
    if (!finished_) lost_.push_back(end.why);
    return;
  }
  if (finished_) {
    if (!end.expected) note_(fmt::format("node {} exited unexpectedly", end.host));
    return;
  }
  if (!end.expected) failed_moves_.node_has_crashed(end.host);
  if (!end.expected && first_crashed_.empty()) first_crashed_ = end.host;
  phases_->node_ended(end, last_words_of(end));
}

// Looks only at what the process has logged since it last ended.
LastWords Session::last_words_of(const ProcessEnd& end) {
  constexpr size_t kShownLines = 15, kLinesOfStacks = 5'000;
  const auto known = testbed_->logs().find(end.host);
  const std::filesystem::path log = known == testbed_->logs().end() ? "" : known->second;
  const std::streamoff size = end.log_size >= 0 || log.empty()
                                  ? end.log_size
                                  : std::max<std::streamoff>(0, std::ifstream(log, std::ios::ate).tellg());
  std::streamoff from = std::exchange(log_read_[end.host], size);
  if (from > size) from = 0;  // it has emptied its log
  if (const auto output = end.expected ? std::nullopt : testbed_->last_words(end.host))
    return {*output, words_at_the_end(*output, end).message};
  if (log.empty()) return {};
  if (!phases_->started() && !phases_->killed_at_start() && !end.expected) return {log_tail(log, kShownLines)};
  std::string report = crash_report(log, system_.traits().log_findings, from, size);
  if (end.expected) return words_of_report(std::move(report));
  return words_of_crash(std::move(report), log_tail(log, kLinesOfStacks, from), end);
}

// Records crash reports that appear late: a sanitizer may report an error and let the process live on, or report an
// error while the node shuts down.
void Session::record_late_crash_reports() {
  for (const auto& [node, log] : testbed_->logs()) {
    const LastWords words = last_words_of({.host = node, .expected = true});
    if (!words.report.empty())
      recorder_->add(
          checkers::NodeExit{.node = node, .expected = true, .report = words.report, .message = words.message});
  }
}

}  // namespace harness
