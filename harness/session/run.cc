#include "harness/session/run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>

#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/judge/conclusion.h"
#include "harness/base/duration.h"
#include "harness/base/program.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/dynamo/system/bugs.h"
#include "harness/report/check_progress.h"
#include "harness/report/page/html_report.h"
#include "harness/report/progress.h"
#include "harness/report/story/subject.h"
#include "harness/report/text.h"
#include "harness/report/wording.h"
#include "harness/run/base/node_log.h"
#include "harness/session/introduction.h"
#include "harness/session/memory_guard.h"
#include "harness/session/possible_faults.h"
#include "harness/session/program_output.h"
#include "harness/session/protection.h"
#include "harness/session/report_facts.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/session/session.h"
#include "harness/settings/calm_start.h"
#include "harness/settings/run_flags.h"

namespace harness {

using checkers::Value;
using checkers::Verdict;

namespace {

std::string live_note(const LiveCheck::State& live, bool stopped_early) {
  std::string note = fmt::format("Live checking: {} during the run, ", checkers::count(live.checks, "check"));
  if (!live.violation) return note + "no violation.";
  note += fmt::format("{} found {}: {}", live.failed_checker, live.violation->title(), live.violation->explanation);
  return stopped_early ? note + " The run was stopped early at that point." : note;
}

// Counts the requests that timed out before the first fault, or among the final reads. A store may be slow for a while
// after a fault has ended, so the time between faults does not count. A client program gives up a little early, so half
// of `timeout` is enough, as for the final reads (harness/run/clients/clients.cc).
int64_t timeouts_without_fault(const checkers::History& history, Millis timeout) {
  std::map<int64_t, const checkers::Event*> invocations;
  bool faults_began = false;
  int64_t timeouts = 0;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess) {
      faults_began = faults_began || !checkers::is_look(event.f);
    } else if (event.type == checkers::EventType::kInvoke) {
      invocations[event.process] = &event;
    } else if (const checkers::Event* invocation = invocations[event.process];
               invocation != nullptr && event.type != checkers::EventType::kOk && !event.fields["refused"].boolean()) {
      timeouts +=
          (!faults_began || invocation->fields["final"].boolean()) && 2 * (event.time - invocation->time) >= timeout;
    }
  }
  return timeouts;
}

class Run {
 public:
  Run(const System& system, Terminal& terminal, Detail detail, SteadyClock::time_point began)
      : system_(system), terminal_(terminal), detail_(detail), began_(began), progress_(terminal, detail) {}

  std::expected<RunResult, RunError> execute(const RunSettings& asked, const Fallback& fallback);
  const std::filesystem::path& directory() const { return directory_; }

 private:
  void keep_schedule_of_refusal();
  Session::Status prepare(const RunSettings& asked);
  Phases::Watcher watcher();
  Session::Status start_nodes();
  checkers::Judgement judge(const checkers::History& history);
  std::expected<RunResult, RunError> conclude(const Fallback& fallback);
  std::string write_report(const checkers::History& history, const checkers::Judgement& judgement,
                           const std::vector<WitnessStory>& stories) const;
  Value facts(const checkers::History& history) const;
  std::vector<std::string> notes() const;
  void keep_running();

  const RunSettings& settings() const { return session_->settings(); }
  Phases& phases() const { return session_->phases(); }
  Millis load_length() const {
    const bool ends_early = memory_.has_ended_load() || !settings().programs.scenario.empty();
    return ends_early ? std::chrono::ceil<Millis>(phases().main_length()) : main_phase_length(settings());
  }
  std::string trace_hash() const {
    const std::optional<uint64_t> hash = session_->testbed().trace_hash();
    return hash ? fmt::format("{:016x}", *hash) : "";
  }

  const System& system_;
  Terminal& terminal_;
  const Detail detail_;
  SteadyClock::time_point began_;
  Progress progress_;
  MemoryGuard memory_;
  std::filesystem::path directory_;
  std::unique_ptr<Session> session_;
  std::optional<ProgramOutput> program_output_;
  std::vector<std::string> beyond_disk_;
  std::vector<ProtectedPath> protected_;
  int64_t calm_timeouts_ = 0;
};

std::expected<RunResult, RunError> Run::execute(const RunSettings& asked, const Fallback& fallback) {
  if (auto done = prepare(asked); !done) return std::unexpected(done.error());
  Session::Status done = start_nodes();
  if (done) done = session_->run_phases();
  if (fallback.possible && !Signals::interrupted()) {
    const std::string why = session_->testbed().runaway();
    if (!why.empty()) return std::unexpected(RunError{kBadArguments, why, true});
  }
  if (!done) {
    if (done.error().needs_real_time) keep_schedule_of_refusal();
    const std::string note = protection_note(session_->testbed());
    if (!note.empty()) done.error().message += "\n" + note;
    return std::unexpected(done.error());
  }
  const bool stay = settings().keep_running && session_->is_complete();
  if (!stay) session_->stop_nodes();
  auto result = conclude(fallback);
  if (stay) keep_running();
  return result;
}

// The refusal matters more than a failure to write this file.
void Run::keep_schedule_of_refusal() {
  const auto schedule = executed_schedule(settings(), session_->recorder().settled(), phases().faults().executed());
  (void)write_file(directory_ / "schedule.txt", nemesis::to_text(schedule));
}

Session::Status Run::prepare(const RunSettings& asked) {
  auto schedule = schedule_of(asked);
  if (!schedule) return std::unexpected(RunError{kBadArguments, schedule.error()});
  auto directory =
      create_run_directory(asked.store, run_name(asked.workload, asked.nemeses), std::chrono::system_clock::now());
  if (!directory) return std::unexpected(RunError{kBadArguments, "--store: " + directory.error()});
  directory_ = std::move(*directory);

  auto session = Session::create(asked, system_,
                                 {.schedule = std::move(*schedule),
                                  .history = directory_ / "history.jsonl",
                                  .nodes = directory_ / "nodes",
                                  .watcher = watcher()});
  if (!session) return std::unexpected(session.error());
  session_ = std::move(*session);
  if (session_->testbed().trace_hash()) began_ = session_->environment().loop.now();
  if (maelstrom::Cluster* programs = session_->testbed().programs())
    program_output_.emplace(*session_, *programs, directory_,
                            [this](const std::string& line) { progress_.note(line); });

  print_introduction(terminal_, settings(), system_, session_->environment().hosts, directory_);
  if (const Dashboard* dashboard = session_->dashboard())
    print_facts(terminal_, {{"dashboard", dashboard_text(dashboard->url(), *settings().dashboard, "--dashboard")}});
  return {};
}

Phases::Watcher Run::watcher() {
  Phases::Watcher watcher;
  watcher.state = [this](const Progress::State& state) {
    if (program_output_) program_output_->print_new_logs();
    progress_.update(state);
  };
  watcher.load_must_end = [this] { return memory_.load_must_end(); };
  watcher.note = [this](const std::string& text) { progress_.note(text); };
  watcher.fault = [this](const std::string& text) {
    if (detail_ == Detail::kBrief) return;  // the progress line shows the faults in force
    progress_.note(
        fmt::format("{:>6.1f} s  {}", std::chrono::duration<double>(session_->recorder().now()).count(), text));
  };
  return watcher;
}

Session::Status Run::start_nodes() {
  Session::Status started = session_->start_nodes();
  if (!started && started.error().exit_code == kHarnessFailed && !session_->testbed().logs().empty()) {
    const std::filesystem::path logs = directory_ / "nodes";
    started.error().message += fmt::format("{}\nall logs: see {}", log_ends(logs, phases().silent()), shown(logs));
  }
  if (started && Signals::interrupted())
    return std::unexpected(RunError{checkers::exit_code(Verdict::kUnknown), "interrupted before the nodes answered"});
  return started;
}

checkers::Judgement Run::judge(const checkers::History& history) {
  Dashboard* dashboard = session_->dashboard();
  Progress::State state;
  state.phase = "judging";
  if (dashboard) dashboard->show_now(state);
  progress_.clear();
  CheckProgress progress(terminal_);
  checkers::CheckOptions how{.progress = std::bind_front(&CheckProgress::update, &progress)};
  how.memory_budget_bytes = std::min(how.memory_budget_bytes, static_cast<size_t>(memory_state().left / 2));
  checkers::Judgement judgement = session_->judge(history, 0, std::move(how));
  const auto bug = std::ranges::find(all_bugs(), history.test.bug, &BugInfo::name);
  if (bug != all_bugs().end() && judgement.verdict != Verdict::kInvalid && !judgement.results.empty()) {
    judgement.results.front().leave_out(checkers::Gap::kPlantedBug, 1,
                                        fmt::format("{} --seed {}", command_for(*bug), bug->seed));
  }
  return judgement;
}

std::expected<RunResult, RunError> Run::conclude(const Fallback& fallback) {
  if (program_output_) program_output_->print_new_logs();
  // A replay is meant to show what its whole schedule does.
  if (settings().schedule && memory_.has_ended_load() && session_->is_complete())
    session_->recorder().phase(std::string(checkers::kStoppedEarly));
  const auto history = session_->finish();
  if (!history) return std::unexpected(history.error());
  protected_ = session_->testbed().protected_paths();
  beyond_disk_ = files_beyond_disk(system_, session_->testbed());
  if (!settings().sim) calm_timeouts_ = timeouts_without_fault(*history, settings().cluster.request_timeout);
  // Flush messages.jsonl before the report reads it.
  const std::string messages = program_output_ ? program_output_->finish() : "";
  // The exports do not depend on the verdict, so another thread writes them meanwhile.
  auto exported = std::async([&, executed = settings()]() mutable {
    executed.time_limit = load_length() - calm_start_of(executed).length;
    return write_exports(directory_, executed, *history, phases().faults().executed());
  });
  checkers::Judgement judgement = judge(*history);
  if (fallback.objection && !session_->testbed().over_budget()) {
    const std::string why = fallback.objection(*session_->testbed().said(), judgement.verdict);
    if (!why.empty()) return std::unexpected(RunError{kBadArguments, why, true});
  }
  const std::vector<WitnessStory> stories =
      tell_witnesses(*history, judgement, {directory_, session_->recorder().clock_zero().time_since_epoch()});
  const std::string report = write_report(*history, judgement, stories);
  add_conclusions(judgement, stories);

  RunResult result;
  result.directory = directory_;
  result.verdict = judgement.verdict;
  Value json = checkers::to_value(judgement);
  json.set("harness", program_version());
  json.set("run", facts(*history));
  result.json = pretty_json(json);
  auto written = exported.get();
  if (written) written = write_file(directory_ / "results.json", result.json);
  if (!written) return std::unexpected(RunError{kHarnessFailed, written.error()});

  if (Dashboard* dashboard = session_->dashboard()) {
    Progress::State over;
    over.phase = fmt::format("over: {}{}", to_string(judgement.verdict),
                             allowed_losses(judgement, history->test).empty() ? "" : ", with losses");
    dashboard->show_now(over);
  }
  print_judgement(terminal_, judgement, notes(), history->test, detail_, leading_sentence(stories));
  terminal_.print_line("");
  print_facts(
      terminal_,
      {{"store", detail_ == Detail::kFull ? shown(directory_) : ""},
       {"report", report},
       {"story", stories.empty() ? "" : fmt::format("{} story {}", program_name(), shell_quoted(shown(directory_)))},
       shrink_fact(directory_, judgement.verdict == Verdict::kInvalid),
       {"trace", trace_hash()},
       {"messages", messages},
       {"again", again_line(settings(), system_)}});
  return result;
}

// Returns the path of the report, or why it could not be written. The verdict stands either way.
std::string Run::write_report(const checkers::History& history, const checkers::Judgement& judgement,
                              const std::vector<WitnessStory>& stories) const {
  ReportFacts facts = report_facts(settings(), system_, phases().faults().executed(), judgement);
  facts.facts.push_back({"store", shown(directory_)});
  facts.facts.push_back({"hosts", session_->environment().hosts.describe()});
  facts.notes = notes();
  facts.stories = stories;
  facts.logs = read_log_lines(directory_, session_->recorder().clock_zero().time_since_epoch());
  const std::filesystem::path file = directory_ / "report.html";
  const auto written = write_file(file, html_report(history, judgement, facts));
  return written ? shown(file) : written.error();
}

// The fields of results.json that describe the run and not the checkers' results. Times in "_ns" are on the
// nodes' clock.
Value Run::facts(const checkers::History& history) const {
  using Milliseconds = std::chrono::duration<double, std::milli>;
  const double seconds = std::chrono::duration<double>(phases().main_length()).count();
  const int64_t operations = phases().main_operations();
  const SteadyClock::time_point first_sent = phases().clients().first_sent();
  Value value;
  value.set("command", command_line(settings(), system_));
  value.set("seed", std::to_string(settings().cluster.seed));  // as text: JSON readers round numbers above 2^53
  value.set("directory", directory_.string());
  value.set("simulated", settings().sim);
  value.set("hosts", session_->environment().hosts.describe());
  if (const auto& lost = session_->lost(); !lost.empty()) value.set("lost", checkers::List(lost.begin(), lost.end()));
  if (!protected_.empty()) add_protected(value, protected_, session_->testbed().guard().saved_in());
  if (!beyond_disk_.empty()) {
    checkers::List files;
    for (const std::string& file : beyond_disk_) files.emplace_back(defused(file));
    value.set("outside_data", std::move(files));
  }
  if (const std::string why = session_->testbed().why_read_only(); !why.empty()) value.set("read_only", why);
  value.set("complete", session_->is_complete());
  if (memory_.has_ended_load()) value.set("load_ended_by", "memory");
  value.set("interrupted_by", Signals::name().empty() ? Value() : Value(Signals::name()));
  value.set("set_up_ms", Milliseconds(first_sent - began_).count());  // from the start of the process
  value.set("first_operation_ns", checkers::Nanos(first_sent.time_since_epoch()).count());
  value.set("clock_zero_ns", checkers::Nanos(session_->recorder().clock_zero().time_since_epoch()).count());
  value.set("main_seconds", seconds);
  value.set("operations", operations);
  value.set("operations_per_second", seconds > 0 ? static_cast<double>(operations) / seconds : 0);
  value.set("events", static_cast<int64_t>(history.events.size()));
  if (!trace_hash().empty()) value.set("trace_hash", trace_hash());
  if (const uint64_t sent = session_->testbed().work().messages; sent > 0)
    value.set("messages", static_cast<int64_t>(sent));
  if (calm_timeouts_ > 0) value.set("timeouts_without_fault", calm_timeouts_);
  value.set("lateness_ms", Milliseconds(history.lateness).count());
  return value;
}

std::vector<std::string> Run::notes() const {
  std::vector<std::string> notes;
  if (Signals::interrupted()) {
    notes.push_back(
        fmt::format("Interrupted by {}: the run did not finish, so its verdict cannot be valid.", Signals::name()));
  }
  if (memory_.has_ended_load()) notes.push_back(memory_.note(load_length()));
  for (const std::string& lost : session_->lost()) notes.push_back("The verdict is unknown, because " + lost);
  if (calm_timeouts_ > 0) {
    notes.push_back(fmt::format(
        "{} timed out while no fault was active, so the machine may be overloaded. Stop other work or give it more "
        "processors, lower --rate, or raise --request-timeout.",
        checkers::count(calm_timeouts_, "request")));
  }
  if (!protected_.empty()) notes.push_back(protection_note(protected_, session_->testbed().guard().saved_in()));
  if (std::string note = read_only_note(session_->testbed()); !note.empty() && !session_->first_crashed().empty())
    notes.push_back(std::move(note));
  if (!beyond_disk_.empty()) notes.push_back(note_on_files_beyond_disk(beyond_disk_));
  if (std::string move = session_->failed_moves().note(); !move.empty()) notes.push_back(std::move(move));
  if (session_->testbed().over_budget()) {
    notes.emplace_back(
        "The simulator stopped this run early, at its limit of events or memory (docs/guides/fuzzing.md). Nothing "
        "later was tested.");
  }
  if (std::string why = session_->testbed().malformed_answer(); !why.empty()) notes.push_back(std::move(why));
  if (settings().live) notes.push_back(live_note(session_->recorder().live(), phases().stopped_early()));
  for (const std::string& failed : phases().faults().failures())
    notes.push_back("A fault could not be carried out: " + failed);
  if (const auto& silent = phases().silent(); !silent.empty())
    notes.push_back(
        fmt::format("At the end of the run, these nodes did not answer or could not reach all other nodes: {}",
                    fmt::join(silent, ", ")));
  return notes;
}

// Leaves the cluster up until ctrl-C, so that the user can look at it.
void Run::keep_running() {
  terminal_.print_line("");
  std::string invitation = "  The cluster stays up until ctrl-C:";
  for (const Host& host : session_->environment().hosts.hosts()) {
    if (host.outside_port != 0 && system_.traits().serves_outside)
      invitation += fmt::format("\n    {} -p {}   # {}", redis_cli_text(), host.outside_port, host.name);
  }
  terminal_.print_line(invitation);  // at once, so that a script that waits for its first line finds all ports
  session_->environment().loop.run_until([] { return Signals::interrupted(); });
  terminal_.print_line("");
  session_->stop_nodes();
}

}  // namespace

std::expected<RunResult, RunError> run(const RunSettings& settings, const System& system, Terminal& terminal,
                                       SteadyClock::time_point began, const Fallback& fallback) {
  Run one(system, terminal, settings.verbose ? Detail::kFull : Detail::kBrief, began);
  auto result = one.execute(settings, fallback);
  if (!result) result.error().directory = one.directory();
  return result;
}

}  // namespace harness
