#include "harness/session/run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "harness/base/duration.h"
#include "harness/base/event_loop.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/maelstrom/log_follower.h"
#include "harness/maelstrom/message_log.h"
#include "harness/maelstrom/message_picture.h"
#include "harness/maelstrom/simulated.h"
#include "harness/report/page/html_report.h"
#include "harness/report/progress.h"
#include "harness/report/story/subject.h"
#include "harness/report/text.h"
#include "harness/run/hosts_thread.h"
#include "harness/run/node_log.h"
#include "harness/run/phases.h"
#include "harness/run/recorder.h"
#include "harness/session/artifacts.h"
#include "harness/session/plan.h"
#include "harness/session/report_facts.h"
#include "harness/session/store.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/client.h"

namespace harness {

using checkers::Value;
using checkers::Verdict;
using Status = tl::expected<void, RunError>;

namespace {

constexpr const char* kMessagesFile = "messages.jsonl";
constexpr size_t kLogTailLines = 15;

RunError failure(std::string message) { return {kHarnessFailed, std::move(message)}; }

std::string live_note(const Recorder::Live& live, bool stopped_early) {
  if (live.checkers.empty()) return "Live: nothing that these settings promise can be judged while a run goes on.";
  std::string note = fmt::format("Live, by {}: {} reads judged while the run went on, {} things remembered at most, ",
                                 fmt::join(live.checkers, ", "), with_commas(live.judged),
                                 with_commas(static_cast<int64_t>(live.remembered)));
  if (!live.violation) return note + "no violation.";
  note += fmt::format("{} found {}: {}", live.guilty, live.violation->anomaly, live.violation->explanation);
  return stopped_early ? note + " The run was stopped there, so it was not seen to its end." : note;
}

class Run {
 public:
  Run(const RunSettings& settings, const System& system, Terminal& terminal, SteadyClock::time_point began)
      : settings_(settings), system_(system), terminal_(terminal), began_(began), progress_(terminal) {}

  tl::expected<RunResult, RunError> execute();

 private:
  tl::expected<RunResult, RunError> go_through();
  Status prepare();
  Status make_simulation();
  Status log_changes();
  void log_messages();
  void print_new_logs();
  std::string messages_fact();
  Status make_real_hosts();
  Status check_faults_are_possible();
  std::string why_impossible(nemesis::FaultEvent::Action action);
  Status start_nodes();
  void stop_nodes();
  tl::expected<RunResult, RunError> conclude();
  RunFacts facts(const checkers::History& history) const;
  std::string write_report(const checkers::History& history, const checkers::Judgement& judgement,
                           const std::vector<WitnessStory>& stories) const;
  std::vector<std::string> notes() const;
  bool over_budget() const { return simulation_ && simulation_->over_budget(); }
  void keep_running();
  void open_dashboard();
  Phases::Watcher watcher();

  void node_ended(const ProcessEnd& end);
  void look_for_crash_reports();

  RunSettings settings_;
  const System& system_;
  Terminal& terminal_;
  SteadyClock::time_point began_;
  Progress progress_;

  // In order of dependence: what comes later uses what comes before.
  nemesis::Schedule schedule_;
  std::filesystem::path directory_;
  std::string host_kind_;
  // Of a simulated run.
  std::ofstream trace_;
  std::vector<std::ofstream> changes_;  // by node
  std::unique_ptr<maelstrom::MessageLog> messages_;
  std::unique_ptr<maelstrom::MessagePicture> picture_;
  std::map<std::string, maelstrom::LogFollower> followed_;  // by node, with --log-stderr
  std::unique_ptr<maelstrom::Cluster> cluster_;
  std::unique_ptr<sim::Simulation> simulation_;
  // Of a real one.
  std::unique_ptr<LocalHosts> hosts_;
  std::unique_ptr<EventLoop> event_loop_;
  std::unique_ptr<Connector> connector_;
  std::unique_ptr<HostsThread> hosts_thread_;
  std::optional<http::Listener> listener_;
  // Of both.
  std::optional<Environment> environment_;
  std::unique_ptr<Recorder> recorder_;
  std::unique_ptr<Phases> phases_;
  std::unique_ptr<Dashboard> dashboard_;  // null: nobody asked for it

  SteadyClock::time_point clock_zero_;                 // of the history
  bool complete_ = false;                              // every phase was gone through
  Recorder::Live live_;                                // what was judged while the run went on
  std::map<std::string, std::filesystem::path> logs_;  // by node; of simulated nodes there are none
  std::set<std::string> reported_;                     // nodes whose crash report is in the history
};

tl::expected<RunResult, RunError> Run::execute() {
  auto result = go_through();
  if (cluster_ == nullptr) return result;
  if (!cluster_->refusal().empty()) return tl::unexpected(RunError{kBadArguments, cluster_->refusal()});
  // A run that passed its budget is not repeated, least of all in real time, where nothing would end it.
  if (result && !over_budget()) result->said = cluster_->said();
  return result;
}

tl::expected<RunResult, RunError> Run::go_through() {
  if (auto done = prepare(); !done) return tl::unexpected(done.error());
  if (auto done = start_nodes(); !done) return tl::unexpected(done.error());
  if (auto done = phases_->main_phase(); !done) return tl::unexpected(failure(done.error()));
  phases_->heal();
  phases_->look_and_read();
  phases_->power_cycle();
  if (simulation_ && !phases_->ended()) simulation_->finish_long_exchanges();
  complete_ = !phases_->ended() && !phases_->stopped_early();
  if (cluster_ != nullptr && !cluster_->refusal().empty()) return {};  // as execute() says
  const bool stay = settings_.keep_running && complete_;
  if (!stay) stop_nodes();
  auto result = conclude();
  if (stay) keep_running();
  return result;
}

Status Run::prepare() {
  auto schedule = settings_.schedule ? *settings_.schedule : nemesis::draw_schedule(nemesis_settings(settings_));
  if (!schedule) return tl::unexpected(RunError{kBadArguments, schedule.error()});
  schedule_ = std::move(*schedule);

  auto directory = create_run_directory(settings_.store, run_name(settings_.workload, settings_.nemeses),
                                        std::chrono::system_clock::now());
  if (!directory) return tl::unexpected(RunError{kBadArguments, "--store: " + directory.error()});
  directory_ = std::move(*directory);

  if (auto made = settings_.sim || system_.can("standard-streams") ? make_simulation() : make_real_hosts(); !made)
    return made;
  host_kind_ = environment_->hosts.describe();
  if (auto possible = check_faults_are_possible(); !possible) return possible;

  checkers::TestInfo test = test_info(settings_, system_);
  print_plan(terminal_, settings_, system_, environment_->hosts, directory_, test.promises);
  auto recorder = Recorder::create(directory_ / "history.jsonl", std::move(test), environment_->loop);
  if (!recorder) return tl::unexpected(failure(recorder.error()));
  recorder_ = std::move(*recorder);
  if (settings_.live) recorder_->judge_live();
  phases_ = std::make_unique<Phases>(settings_, system_, *environment_, *recorder_, schedule_,
                                     settings_.schedule.has_value(), watcher());
  if (listener_) open_dashboard();
  return {};
}

void Run::open_dashboard() {
  Dashboard::Cluster cluster{
      .loop = *event_loop_,
      .connector = *connector_,
      .system = system_,
      .worker = *hosts_thread_,
      .hosts = hosts_->hosts(),
      .phases = *phases_,
      .title = fmt::format("{} under {}", settings_.workload, fmt::join(settings_.nemeses, ", ")),
      .about = cluster_text(settings_, system_),
      .why_whole = hosts_->why_no_partitions()};
  dashboard_ = std::make_unique<Dashboard>(std::move(cluster), std::move(*listener_));
  terminal_.print_line("  dashboard: " + dashboard_->url() + "\n");
}

Status Run::make_simulation() {
  std::error_code error;
  std::filesystem::create_directory(directory_ / "nodes", error);
  Simulated made = make_simulated(settings_, system_, directory_ / "nodes");
  cluster_ = std::move(made.cluster);
  simulation_ = std::move(made.simulation);
  simulation_->on_exit([this](const ProcessEnd& end) { node_ended(end); });
  environment_.emplace(simulation_->environment());
  began_ = environment_->loop.now();
  if (cluster_ != nullptr) {  // programs that have logs
    for (const Host& host : environment_->hosts.hosts()) logs_[host.name] = directory_ / "nodes" / (host.name + ".log");
    log_messages();
  } else if (auto opened = log_changes(); !opened) {
    return opened;
  }
  if (settings_.trace.empty()) return {};
  trace_.open(settings_.trace);
  if (!trace_) {
    return tl::unexpected(RunError{kBadArguments, fmt::format("--trace: cannot write {}", settings_.trace.string())});
  }
  simulation_->world().trace([this](const std::string& line) { trace_ << line << '\n'; });
  return {};
}

void Run::log_messages() {
  messages_ = std::make_unique<maelstrom::MessageLog>(directory_ / kMessagesFile);
  picture_ = std::make_unique<maelstrom::MessagePicture>(cluster_->setup().names);
  cluster_->on_message = [this](std::string_view type, std::string_view line) {
    picture_->add(type, line);
    if (recorder_) messages_->add(phases_->started() ? recorder_->now() : checkers::Nanos{0}, type, line);
    if (type == "send" ? settings_.programs.log_sent : settings_.programs.log_received) {
      progress_.note(fmt::format("{} {}", type, line));
    }
  };
  if (!settings_.programs.log_stderr) return;
  for (const auto& [node, log] : logs_) followed_.emplace(node, log);
}

void Run::print_new_logs() {
  for (auto& [node, log] : followed_) {
    for (const std::string& line : log.new_lines()) progress_.note(fmt::format("{}: {}", node, line));
  }
}

std::string Run::messages_fact() {
  if (!cluster_) return "";
  std::string lack = messages_->flush();
  const auto drawn = write_file(directory_ / "messages.svg", picture_->svg());
  if (!drawn && lack.empty()) lack = drawn.error();
  return fmt::format("{}, in {} and .svg{}", with_commas(static_cast<int64_t>(cluster_->messages())),
                     shown(directory_ / kMessagesFile), lack.empty() ? "" : "; " + lack);
}

// As real nodes write them down by themselves.
Status Run::log_changes() {
  for (int node = 0; node < simulation_->world().size(); ++node) {
    const auto path = directory_ / "nodes" / (sim::World::name(node) + ".changes");
    changes_.emplace_back(path, std::ios::binary);
    if (!changes_.back()) return tl::unexpected(failure(fmt::format("cannot write {}", path.string())));
  }
  simulation_->world().log_changes(
      [this](int node, std::string_view bytes) { changes_[static_cast<size_t>(node)] << bytes; });
  return {};
}

// Before any thread is started: it enters namespaces.
Status Run::make_real_hosts() {
  if (settings_.dashboard) {  // people are in the network of before
    auto listener = http::Listener::open(*settings_.dashboard);
    if (!listener) return tl::unexpected(RunError{kBadArguments, "--dashboard: " + listener.error()});
    listener_.emplace(std::move(*listener));
  }
  LocalHosts::Options options;
  options.count = settings_.nodes + settings_.cluster.spares;
  options.directory = directory_ / "nodes";
  options.memory_mb = settings_.memory_mb;
  auto hosts = LocalHosts::create(options);
  if (!hosts) return tl::unexpected(failure(hosts.error()));
  hosts_ = std::move(*hosts);
  for (const Host& host : hosts_->hosts()) {
    logs_[host.name] = host.log;
    logs_[storage_of(host.name)] = host.storage_log;
  }
  event_loop_ = std::make_unique<EventLoop>();
  connector_ = system_.connector(event_loop_->base(), settings_.cluster.request_timeout);
  hosts_thread_ =
      std::make_unique<HostsThread>(*hosts_, *event_loop_, [this](const ProcessEnd& end) { node_ended(end); });
  environment_.emplace(Environment{*event_loop_, *connector_, *hosts_, *hosts_thread_});
  return {};
}

// Empty, or why this machine cannot do it.
std::string Run::why_impossible(nemesis::FaultEvent::Action action) {
  using Action = nemesis::FaultEvent::Action;
  Hosts& hosts = environment_->hosts;
  if (action == Action::kPartition) return hosts.why_no_partitions();
  if (action == Action::kDropAcks) {  // a trial, and what it leaves is undone
    auto possible = hosts.lose_replies({hosts.hosts()[0].name});
    if (possible) possible = hosts.lose_replies({});
    if (!possible) return possible.error();
  }
  return "";
}

// A nemesis that this machine refuses is an error where it was asked for by its name, and else left out.
Status Run::check_faults_are_possible() {
  std::set<nemesis::FaultEvent::Action> actions;
  for (const nemesis::FaultEvent& fault : schedule_.faults) actions.insert(fault.action);
  bool left_out = false;
  for (const auto action : actions) {
    const std::string why = why_impossible(action);
    if (why.empty()) continue;
    const auto does = [action](const nemesis::FaultEvent& fault) { return fault.action == action; };
    std::vector<std::string> refused;
    for (const std::string& name : settings_.nemeses) {
      RunSettings alone = settings_;
      alone.nemeses = {name};
      const auto drawn = nemesis::draw_schedule(nemesis_settings(alone));
      if (drawn && std::any_of(drawn->faults.begin(), drawn->faults.end(), does)) refused.push_back(name);
    }
    if (refused.empty()) refused.emplace_back(nemesis::to_string(action));  // a line of a schedule
    const std::string error = fmt::format("nemesis {} is not possible here: {}", fmt::join(refused, ","), why);
    if (!settings_.all_nemeses || settings_.schedule) return tl::unexpected(RunError{kBadArguments, error});
    for (const std::string& name : refused) std::erase(settings_.nemeses, name);
    progress_.note("left out: " + error);
    left_out = true;
  }
  if (!left_out) return {};
  if (settings_.nemeses.empty()) settings_.nemeses = {"none"};
  auto schedule = nemesis::draw_schedule(nemesis_settings(settings_));
  if (!schedule) return tl::unexpected(RunError{kBadArguments, schedule.error()});
  schedule_ = std::move(*schedule);
  return {};
}

Phases::Watcher Run::watcher() {
  Phases::Watcher watcher;
  watcher.state = [this](const Progress::State& state) {
    print_new_logs();
    progress_.update(state);
    if (dashboard_) dashboard_->show(state);
  };
  watcher.note = [this](const std::string& text) {
    progress_.note(text);
    if (dashboard_) dashboard_->note(text);
  };
  watcher.fault = [this](const std::string& text) {
    if (dashboard_) dashboard_->note(text);
    if (terminal_.interactive() && !settings_.verbose) return;  // the progress line shows it
    progress_.note(fmt::format("{:>6.1f} s  {}", std::chrono::duration<double>(recorder_->now()).count(), text));
  };
  watcher.interrupted = [this] {
    return Signals::interrupted() || over_budget() || (cluster_ != nullptr && !cluster_->refusal().empty());
  };
  return watcher;
}

Status Run::start_nodes() {
  if (auto started = phases_->start_nodes(); !started) {
    if (logs_.empty()) return tl::unexpected(failure(started.error()));
    const std::filesystem::path logs = directory_ / "nodes";
    return tl::unexpected(failure(
        fmt::format("{}{}\nall logs: see {}", started.error(), log_ends(logs, phases_->silent()), shown(logs))));
  }
  if (Signals::interrupted()) {
    return tl::unexpected(RunError{checkers::exit_code(Verdict::kUnknown), "interrupted before the nodes answered"});
  }
  return {};
}

void Run::stop_nodes() {
  // The worker tells of the nodes that have ended so far. They crashed; those that end from now on were told to.
  if (hosts_thread_) hosts_thread_->run_and_wait([](Hosts& /*hosts*/) {});
  phases_->stopping();
  phases_->show("stopping the nodes");
  if (dashboard_) dashboard_->rest();
  environment_->worker.run_and_wait([this](Hosts& hosts) { hosts.stop_all(system_.stops_within()); });
  hosts_thread_.reset();
  hosts_.reset();
}

tl::expected<RunResult, RunError> Run::conclude() {
  environment_->loop.on_tick(nullptr);
  look_for_crash_reports();
  print_new_logs();
  if (cluster_) recorder_->add(messages_record(*cluster_, settings_.programs));
  recorder_->phase("end");
  recorder_->lateness(environment_->loop.lateness());
  clock_zero_ = recorder_->clock_zero();
  auto history = recorder_->finish();
  live_ = recorder_->live();
  recorder_.reset();
  if (!history) return tl::unexpected(failure(history.error()));
  Progress::State judging;
  judging.phase = "judging";
  progress_.update(judging);
  if (dashboard_) dashboard_->show_now(judging);
  checkers::Judgement judgement = checkers::judge(*history);
  // What was not seen to its end may be invalid, but not valid.
  if (!complete_ && judgement.verdict == Verdict::kValid) judgement.verdict = Verdict::kUnknown;

  for (std::ofstream& log : changes_) log.flush();
  const std::vector<WitnessStory> stories =
      tell_witnesses(*history, judgement, directory_, clock_zero_.time_since_epoch());

  const std::string report = write_report(*history, judgement, stories);
  add_conclusions(judgement, stories);

  RunResult result;
  result.verdict = judgement.verdict;
  Value json = checkers::to_value(judgement);
  json.set("run", to_value(facts(*history)));
  result.json = pretty_json(json);
  if (auto written = write_artifacts(directory_, settings_, *history, phases_->faults().executed(), result.json);
      !written) {
    return tl::unexpected(failure(written.error()));
  }

  progress_.clear();
  if (dashboard_) {
    judging.phase = fmt::format("over: {}", to_string(judgement.verdict));
    dashboard_->show_now(judging);
  }
  print_judgement(terminal_, judgement, notes());
  terminal_.print_line("");
  print_facts(
      terminal_,
      {{"store", shown(directory_)},
       {"report", report},
       {"story", stories.empty() ? "" : fmt::format("{} story {}", program_name(), shell_quoted(shown(directory_)))},
       {"trace", simulation_ ? fmt::format("{:016x}", simulation_->world().hash()) : ""},
       {"messages", messages_fact()},
       {"again", command_line(settings_, system_)}});
  return result;
}

// Where it is; or why there is none, which is no reason to doubt the verdict.
std::string Run::write_report(const checkers::History& history, const checkers::Judgement& judgement,
                              const std::vector<WitnessStory>& stories) const {
  ReportFacts facts = report_facts(settings_, system_, phases_->faults().executed(), judgement);
  facts.facts.push_back({"store", shown(directory_)});
  facts.facts.push_back({"hosts", host_kind_});
  facts.notes = notes();
  facts.stories = stories;
  const std::filesystem::path file = directory_ / "report.html";
  const auto written = write_file(file, html_report(history, judgement, facts));
  return written ? shown(file) : written.error();
}

RunFacts Run::facts(const checkers::History& history) const {
  RunFacts facts;
  facts.command = command_line(settings_, system_);
  facts.seed = settings_.cluster.seed;
  facts.directory = directory_;
  facts.hosts = host_kind_;
  facts.complete = complete_;
  facts.interrupted_by = Signals::name();
  facts.set_up = phases_->clients().first_sent() - began_;
  facts.first_operation = phases_->clients().first_sent();
  facts.clock_zero = clock_zero_;
  facts.main_length = phases_->main_length();
  facts.operations = phases_->main_operations();
  facts.events = static_cast<int64_t>(history.events.size());
  facts.lateness = history.lateness;
  if (simulation_) facts.trace_hash = fmt::format("{:016x}", simulation_->world().hash());
  if (cluster_) facts.messages = static_cast<int64_t>(cluster_->messages());
  return facts;
}

std::vector<std::string> Run::notes() const {
  std::vector<std::string> notes;
  if (Signals::interrupted()) {
    notes.push_back(
        fmt::format("Interrupted by {}: the run was not seen to its end, so it cannot be valid.", Signals::name()));
  }
  if (over_budget()) {
    notes.emplace_back(
        "The run was ended at its budget (docs/fuzzing.md), so the rest is judged only as far as it came.");
  }
  if (cluster_ && !cluster_->malformed().empty()) notes.push_back(cluster_->malformed());
  if (settings_.live) notes.push_back(live_note(live_, phases_->stopped_early()));
  for (const std::string& failed : phases_->faults().failures())
    notes.push_back("A fault could not be carried out: " + failed);
  if (const auto& silent = phases_->silent(); !silent.empty())
    notes.push_back(
        fmt::format("Not back, or not in touch with all others, after the faults: {}", fmt::join(silent, ", ")));
  return notes;
}

// The cluster stays for who wants to look at it.
void Run::keep_running() {
  terminal_.print_line("");
  terminal_.print_line("  The cluster stays up until ctrl-C:");
  for (const Host& host : environment_->hosts.hosts()) {
    if (host.outside_port != 0 && system_.serves_outside())
      terminal_.print_line(fmt::format("    redis-cli -p {}   # {}", host.outside_port, host.name));
  }
  environment_->loop.run_until([] { return Signals::interrupted(); });
  terminal_.print_line("");
  stop_nodes();
}

void Run::node_ended(const ProcessEnd& end) {
  if (recorder_ == nullptr) {  // judged already
    if (!end.expected) terminal_.print_line(fmt::format("  node {} ended by itself", end.host));
    return;
  }
  std::string report;
  if (cluster_ != nullptr && !end.expected) {
    report = cluster_->last_words(end.host);
    reported_.insert(end.host);
  } else if (auto log = logs_.find(end.host); log != logs_.end()) {
    if (!phases_->started() && !end.expected) {
      report = log_tail(log->second, kLogTailLines);
    } else if (reported_.count(end.host) == 0) {
      report = crash_report(log->second);
    }
    if (!report.empty()) reported_.insert(end.host);
  }
  phases_->node_ended(end, std::move(report));
}

// A sanitizer may report and let the process live on; and what a node says while it is stopped counts too.
void Run::look_for_crash_reports() {
  if (simulation_) {
    for (checkers::NodeExit& broken : simulation_->broken_contracts()) recorder_->add(std::move(broken));
  }
  for (const auto& [node, log] : logs_) {
    if (reported_.count(node) > 0) continue;
    checkers::NodeExit exit;
    exit.node = node;
    exit.expected = true;
    exit.report = crash_report(log);
    if (!exit.report.empty()) recorder_->add(std::move(exit));
  }
}

}  // namespace

tl::expected<RunResult, RunError> run(const RunSettings& settings, const System& system, Terminal& terminal,
                                      SteadyClock::time_point began) {
  return Run(settings, system, terminal, began).execute();
}

}  // namespace harness
