#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>
#include <set>

#include "checkers/common/missed_faults.h"
#include "harness/base/scratch.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/results.h"
#include "harness/cli/target_corrections.h"
#include "harness/cli/target_new.h"
#include "harness/report/terminal.h"
#include "harness/report/wording.h"
#include "harness/run/base/node_log.h"
#include "harness/run/injection/leader_search.h"
#include "harness/run/phases/rules.h"
#include "harness/run/replicas/convergence.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/protection.h"
#include "harness/session/results/store.h"
#include "harness/session/session.h"
#include "harness/session/testbeds/real_testbed.h"
#include "harness/settings/subjects.h"
#include "harness/settings/worlds.h"
#include "harness/systems/all.h"
#include "harness/systems/client.h"
#include "harness/systems/model_program.h"

namespace harness {

namespace {

// The exit code of an error says whether the target's configuration file is wrong or its nodes failed.
using Tried = std::expected<void, RunError>;

std::unexpected<RunError> trouble(int exit_code, std::string sentence) {
  return std::unexpected(RunError{exit_code, std::move(sentence)});
}

// Sends one operation at a time, to the nodes in round-robin order, so that a failure does not depend on timing.
class InTurn : public Operations {
 public:
  InTurn(workloads::Workload& workload, size_t nodes) : workload_(workload), nodes_(nodes) {}
  void begin(SteadyClock::time_point /*start*/) override {}
  std::optional<SteadyClock::time_point> due(int /*client*/, SteadyClock::time_point now) override { return now; }
  Next next(int /*client*/, int64_t process) override {
    return {.operation = workload_.next(process, random_), .node = turn_++ % nodes_};
  }
  std::optional<workloads::Operation> behind(int /*client*/, int64_t /*process*/,
                                             const workloads::Operation& /*sent*/) override {
    return std::nullopt;
  }

 private:
  workloads::Workload& workload_;
  const size_t nodes_;
  size_t turn_ = 0;
  workloads::Random random_{1};
};

// True if there were reads, and all of them found an empty key.
bool finds_nothing(const checkers::History& history) {
  bool read = false;
  for (const checkers::Event& event : history.events) {
    if (event.type != checkers::EventType::kOk || event.f != "read") continue;
    const checkers::Value& value = event.value;
    if (!value.list().empty() || !value.map().empty() || value.integer() != 0) return false;
    read = true;
  }
  return read;
}

// Starts a cluster as `harness run` does, without faults. Sends some operations of each workload, reads all keys
// through every node, and has the usual checkers judge the history.
class TargetCheck {
 public:
  TargetCheck(const System& system, std::vector<RunSettings> workloads, Session& session)
      : system_(system),
        workloads_(std::move(workloads)),
        session_(session),
        hosts_(session.environment().hosts),
        loop_(session.environment().loop),
        outside_(workloads_.front(), system, session.testbed()) {}
  ~TargetCheck() { session_.stop_nodes(); }
  TargetCheck(const TargetCheck&) = delete;
  TargetCheck& operator=(const TargetCheck&) = delete;

  Tried start() {
    const auto started = session_.start_nodes().transform_error([](const RunError& error) { return error.message; });
    if (started) return {};
    silent_ = session_.phases().silent();
    std::string listening;  // the address of the first node that did not become ready
    for (const Host& host : hosts_.hosts()) {
      if (std::find(silent_.begin(), silent_.end(), host.name) == silent_.end()) continue;
      const std::string address = fmt::format("{}:{}", host.ip, host.port);
      if (listening.empty()) listening = address;
      if (accepts_connections(host)) continue;
      silent_ = {host.name};  // blame only this node; the others may just be waiting for it
      return trouble(kHarnessFailed, fmt::format("{}. Nothing is listening at {}, the {{ip}}:{{port}} of {}",
                                                 started.error(), address, host.name));
    }
    // If the target's [initialise] or [ready] command failed, do not blame its [client] section: no client has sent a
    // request yet.
    if (listening.empty() || session_.phases().command_failed()) return trouble(kHarnessFailed, started.error());
    return trouble(kBadArguments,
                   fmt::format("{}. The node is listening at {}, so check the target file's [client] section",
                               started.error(), listening));
  }

  // Tries each workload, and prints a line for each one that works.
  Tried try_workloads(Terminal& terminal) {
    std::vector<std::unique_ptr<Trial>> trials;
    const bool has_image = system_.traits().images != nullptr;
    if (has_image) outside_.remember();
    for (const RunSettings& settings : workloads_) {
      trials.push_back(std::make_unique<Trial>(*this, settings));
      if (auto carried_out = trials.back()->operate(); !carried_out) return carried_out;
      outside_.add_keys(trials.back()->recorder.settled());
    }
    loop_.run_until(Signals::interrupted, loop_.now() + system_.traits().settles_within);
    if (has_image) corrections_ = data_corrections(system_, session_, outside_.find());
    const std::vector<checkers::Dump> dumps = dump_replicas();
    for (const checkers::Dump& dump : dumps) {
      if (!dump.error.empty())
        return trouble(kBadArguments, fmt::format("cannot dump the data of {}: {}", dump.node, dump.error));
    }
    for (const auto& trial : trials) {
      for (const checkers::Dump& dump : dumps) trial->recorder.add(dump);
      trial->read();
      if (auto tried = try_rules(*trial, terminal); !tried) return tried;
      if (auto kept = trial->judge(terminal); !kept) return kept;
    }
    for (const auto& [node, log] : session_.testbed().logs()) {
      const std::string report = crash_report(log, system_.traits().log_findings);
      if (!report.empty() && session_.first_crashed().empty())
        return trouble(kBadArguments,
                       fmt::format("no fault was injected, but the log of {} reports: {}", node, report));
    }
    if (session_.first_crashed().empty()) return {};
    return trouble(kHarnessFailed,
                   fmt::format("node {} exited on its own: a node must keep running until the harness stops it",
                               session_.first_crashed()));
  }

  // Tries the section [leader], if the target has one. It follows the workloads, because it may need keys that are in
  // use.
  Tried try_leader(Terminal& terminal) {
    LeaderSearch search(session_.environment(), system_, workloads_.front().cluster);
    if (!search.is_possible()) return {};
    std::optional<std::string> leader;
    search.start([&](const std::string& found) { leader = found; });
    loop_.run_until([&] { return leader.has_value(); });
    if (leader->empty()) return trouble(kBadArguments, search.why_not_found());
    terminal.print_line(fmt::format("  {}  {}", pad("[leader]", 12), *leader));
    return {};
  }

  // Pauses the first node, and then kills it. It stays down, so this comes last.
  Tried try_faults(Terminal& terminal) {
    using enum nemesis::FaultEvent::Action;
    const Host& host = hosts_.hosts().front();
    bool has_proxy = false;
    for (const auto action : {kPause, kKill}) {
      nemesis::Applied applied;
      session_.environment().worker.run_and_wait([&](Hosts& hosts) { applied = hosts.apply_to(action, {host.name}); });
      const std::string fault = fmt::format("the {} of {}", nemesis::to_string(action), host.name);
      if (!applied) return trouble(kHarnessFailed, fmt::format("{} failed: {}", fault, applied.error()));
      if (applied->contains(std::string(checkers::kMissedNodes))) {
        return trouble(kBadArguments, fmt::format("{} missed: {}:{} still accepts connections. To fix that, {}", fault,
                                                  host.ip, host.port, checkers::kAdviceForMissedSignals));
      }
      has_proxy = has_proxy || applied->contains(std::string(checkers::kListeningSidecars));
    }
    terminal.print_line(fmt::format("  {}  {} {}", pad("pause, kill", 12),
                                    has_proxy ? "not tested: a sidecar serves the address of" : "each silences",
                                    host.name));
    return {};
  }

  // Returns the nodes whose logs may explain the failure: the first node that exited. If none exited, returns the nodes
  // that never became ready, or else n1.
  std::vector<std::string> suspects() const {
    if (!session_.first_crashed().empty()) return {session_.first_crashed()};
    return silent_.empty() ? std::vector{hosts_.hosts().front().name} : silent_;
  }

  // After a failure: the port of the target file may be its cause.
  void try_other_ports() {
    if (corrections_.empty() && session_.first_crashed().empty() && session_.testbed().refusal().empty())
      corrections_ = port_corrections(system_, session_);
  }
  // What the nodes did differently from their target file, and the lines to change; or "".
  const std::string& corrections() const { return corrections_; }

 private:
  struct Trial {
    Trial(TargetCheck& check, const RunSettings& run)
        : loop(check.loop_),
          settings(run),
          workload(workloads::make_workload(
              run.workload, {.keys_at_once = 2,
                             .registers = registers(run.cluster),
                             .shape = run.shape,
                             .cas = check.system_.can(Capability::kCas),
                             .many_sets = true,
                             .draw = start_draws(run.workload, check.system_.traits().workload_program)})),
          model(start_model(run.workload, check.system_.traits().model_program)),
          recorder(test_info(run, check.system_), loop),
          roster(check.hosts_.hosts(), serving_nodes(run)),
          operations(*workload, static_cast<size_t>(serving_nodes(run))),
          clients(loop, check.session_.environment().connector, check.system_, check.hosts_.hosts(), *workload,
                  operations, recorder, {.concurrency = 1, .cluster = run.cluster, .roster = &roster}) {}

    // Runs the trial operations. Fails if some kind of operation never succeeds on any node.
    Tried operate() {
      constexpr int kOperations = 50;  // per node; enough for every kind of operation to occur
      constexpr std::chrono::seconds kLimit{5};
      recorder.start_clock();
      recorder.phase("main");
      clients.start();
      loop.run_until(
          [this] { return Signals::interrupted() || clients.counts().done() >= kOperations * serving_nodes(settings); },
          loop.now() + kLimit);
      clients.stop();
      wait();
      recorder.phase("heal");
      if (!workload->failure().empty()) return trouble(kBadArguments, workload->failure());
      std::map<std::string, std::string> failures;  // the first error of each kind of operation
      std::set<std::string> done;
      for (const checkers::Event& event : recorder.settled().events) {
        if (event.type == checkers::EventType::kOk) done.insert(event.f);
        const std::string& error = event.fields["error"].string();
        if (event.fields["undescribed"].boolean()) return trouble(kBadArguments, settings.workload + ": " + error);
        if (!error.empty())
          failures.emplace(event.f, fmt::format("{} replied: {}", event.fields["node"].string(), error));
      }
      for (const auto& [operation, why] : failures) {
        if (done.count(operation) > 0) continue;
        return trouble(kBadArguments, fmt::format("{}: the operation \"{}\" failed on every node; {}",
                                                  settings.workload, operation, why));
      }
      return {};
    }

    void read() {
      recorder.phase("final-reads");
      clients.final_reads(workload->written_keys());
      wait();
    }

    Tried judge(Terminal& terminal) {
      recorder.phase("end");
      const auto history = recorder.finish();
      if (!history) return trouble(kHarnessFailed, history.error());
      if (!rules_of(data_of(settings)).opaque && finds_nothing(*history)) {
        return trouble(kBadArguments, fmt::format("{}: every read came back empty, despite the writes. Check that "
                                                  "[client] takes the value from the right part of the reply",
                                                  settings.workload));
      }
      for (const checkers::Result& result : checkers::judge(*history, {.step_model = model}).results) {
        if (result.checker == "convergence" && result.verdict == checkers::Verdict::kUnknown && !history->dumps.empty())
          return trouble(kBadArguments, fmt::format("{}: {}", settings.workload, result.summary));
        if (result.verdict != checkers::Verdict::kInvalid) continue;
        return trouble(kBadArguments,
                       fmt::format("{}: the checker {} found a violation although no fault was injected. {}",
                                   settings.workload, shown_name(result.checker, history->test),
                                   result.witnesses.empty() ? result.summary : result.witnesses.front().explanation));
      }
      if (model && !model->failure().empty()) return trouble(kBadArguments, "[model] command: " + model->failure());
      terminal.print_line(fmt::format("  {}  {} operations, {} succeeded", pad(settings.workload, 12),
                                      clients.counts().done(), clients.counts().ok));
      return {};
    }

    void wait() {
      loop.run_until([this] { return clients.idle() || Signals::interrupted(); });
      if (!clients.idle()) clients.abandon("the check was interrupted");
    }

    Loop& loop;
    const RunSettings& settings;
    const std::unique_ptr<workloads::Workload> workload;
    const std::shared_ptr<checkers::StepModel> model;
    Recorder recorder;
    const Roster roster;
    InTurn operations;
    Clients clients;
  };

  // With several workloads, the rules would find data that the history does not explain.
  Tried try_rules(Trial& trial, Terminal& terminal) {
    if (!system_.can(Capability::kRules) || workloads_.size() > 1) return {};
    std::set<std::string> names;
    for (checkers::Event& record :
         ask_rules(session_.environment(), system_, trial.settings.cluster, trial.recorder.settled())) {
      if (record.value["error"].is_string())
        return trouble(kBadArguments, "[rules]: " + record.value["error"].string());
      names.insert(record.value["rule"].string());
      trial.recorder.add(std::move(record));
    }
    terminal.print_line(fmt::format("  {}  {}", pad("[rules]", 12), fmt::join(names, ", ")));
    return {};
  }

  // The check tries only what a store declares. Returns nothing unless that includes an answer to `dump`.
  std::vector<checkers::Dump> dump_replicas() {
    if (!system_.can(Capability::kDump) || !declared_guarantees(workloads_.front())) return {};
    ConvergenceOptions options;
    options.stage = "before-reads";
    options.deadline = loop_.now() + system_.traits().repairs_within;
    options.stop = Signals::interrupted;
    return wait_for_convergence(loop_, session_.phases().replicas(), session_.recorder(), options).dumps;
  }

  bool accepts_connections(const Host& host) {
    // A RESP client reports "not sent" only if it could not connect.
    Client probe(*session_.environment().io, host.ip, host.port, {});
    std::optional<Connection::Outcome> outcome;
    probe.send({"PING"}, std::chrono::seconds(1), [&outcome](Connection::Outcome got) { outcome = std::move(got); });
    loop_.run_until([&outcome] { return outcome.has_value(); });
    return outcome->answered || outcome->loss != Script::Loss::kNotSent;
  }

  const System& system_;
  const std::vector<RunSettings> workloads_;
  Session& session_;
  const Hosts& hosts_;
  Loop& loop_;
  OutsideFiles outside_;
  std::vector<std::string> silent_;  // nodes that did not get ready
  std::string corrections_;
};

// Returns the settings of the trial runs: one run for each workload that the store under test supports.
std::expected<std::vector<RunSettings>, std::string> all_settings(const System& system, TypedFlags typed) {
  typed.insert({{"nemesis", "none"}, {"seed", "1"}});
  std::vector<RunSettings> all;
  int variants = 0;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    const std::string name(workload.name);
    if (std::count(system.traits().data.begin(), system.traits().data.end(), name) == 0) continue;
    typed["workload"] = name;
    auto settings = settings_of(typed, system);
    if (!settings) return std::unexpected(settings.error());
    // A workload variant such as lin-kv uses its own range of keys, because other trial runs write keys of its type.
    constexpr int kKeysOfATrial = 10'000;
    if (name != name_of(data_of(*settings))) settings->shape.keys_before = kKeysOfATrial * ++variants;
    all.push_back(std::move(*settings));
  }
  return all;
}

// Copies the logs to a folder in `store`, laid out as after a run. Returns a sentence that says where the logs are.
std::string keep_logs(const std::filesystem::path& scratch, const std::filesystem::path& store) {
  const auto run = create_other_directory(store, "target-check");
  if (!run) return "the logs could not be saved: " + run.error();
  const std::filesystem::path kept = *run / "nodes";
  std::error_code error;
  std::filesystem::create_directory(kept, error);
  for (const auto& entry : std::filesystem::directory_iterator(scratch)) {
    if (error || (entry.path().extension() != ".log" && entry.path().filename() != "timeline.txt")) continue;
    std::filesystem::copy_file(entry.path(), kept / entry.path().filename(), error);
  }
  if (error) return fmt::format("the logs could not be saved: {}: {}", shown(kept), error.message());
  return "all logs: see " + shown(kept);
}

// Returns the programs that must be installed on a host to run a node.
std::vector<std::string> programs_of(const System& system, const RunSettings& settings) {
  const Launch launch = system.launch(settings.cluster, {Host{}}, 0);
  std::vector<std::string> programs;
  for (const Launch::Words& command : {launch.node, launch.storage, launch.sidecar}) {
    if (command.empty()) continue;
    programs.push_back(command.front());
    // The command of a node that runs as a separate user has the form `unshare … -- PROGRAM`.
    const auto dashes = std::find(command.begin(), command.end() - 1, "--");
    if (command.front().ends_with("/unshare") && *dashes == "--") programs.push_back(dashes[1]);
  }
  return programs;
}

// Checks every host that the user listed, even those that this store does not need, and prints a line for each.
Tried try_hosts(const System& system, const RunSettings& settings, Terminal& terminal) {
  const Scratch scratch("hosts");
  SshOptions options = ssh_options(settings, scratch.path());
  options.settings = settings.ssh;
  options.wants_root = true;
  std::vector<std::string> unusable;
  for (const HostSurvey& host :
       survey_hosts(options, programs_of(system, settings), this_program().parent_path() / "harness-faults")) {
    std::string state = host.obstacle.empty() ? "ready" : host.obstacle;
    for (const std::string& drawback : host.drawbacks) state += "; " + drawback;
    terminal.print_line(fmt::format("  host {}: {}", host.label, state));
    if (!host.obstacle.empty()) unusable.push_back(host.label);
  }
  if (unusable.empty()) return {};
  return trouble(kBadArguments, fmt::format("no node can run on {}", fmt::join(unusable, ", ")));
}

// Makes the same simulated run twice. Its nodes are killed, since a restart reads what the first life has left.
Tried try_to_repeat(const System& system, RunSettings settings, Terminal& terminal) {
  settings.time_limit = std::chrono::seconds(5);
  settings.rate = 20;
  settings.concurrency = 3;
  settings.nemeses = {system.can(Capability::kRestart) ? "kill" : "pause"};
  if (terminal.interactive()) terminal.show_status("  checking that a run is repeatable");
  const auto first = play(settings, system, {.only = "stats"});
  const std::string difference =
      first ? first_difference(settings, system, first->said, [](size_t) { return false; }) : "";
  terminal.clear_status();
  if (!first) return trouble(kBadArguments, first.error().message);
  if (!difference.empty()) return trouble(kBadArguments, "a run differs when it is repeated: " + difference);
  terminal.print_line(fmt::format("  {}  two runs sent the same {} network segments at the same times",
                                  pad("repeats", 12), first->said.size()));
  return {};
}

void print_problem(const System& system, const Tried& tried, const std::string& corrections = "") {
  checkers::Value result =
      checkers::Map{{"target", system.name()}, {"problem", tried ? checkers::Value() : tried.error().message}};
  if (!corrections.empty()) result.set("corrections", corrections);
  print_json(result);
}

int check_target(const std::string& file, TypedFlags typed, const std::filesystem::path& store, bool json) {
  const auto system = make_system(file, node_program());
  if (!system) return complain(kBadArguments, system.error());
  if (auto possible = check_feature(Feature::kTargetCheck, world_of(**system, typed.contains("sim")), file); !possible)
    return complain(kBadArguments, possible.error());
  typed["target"] = file;
  auto workloads = all_settings(**system, std::move(typed));
  if (!workloads) return complain(kBadArguments, workloads.error());
  const Signals signals;
  Terminal terminal(json ? stderr : stdout);
  const std::string hosts = hosts_arguments(workloads->front().ssh);
  if (const Tried usable = hosts.empty() ? Tried() : try_hosts(**system, workloads->front(), terminal); !usable) {
    if (json) print_problem(**system, usable);
    return complain(usable.error().exit_code, usable.error().message);
  }
  const Scratch scratch("target");
  Session::Options options{.nodes = scratch.path()};
  options.run_folder = [&store] { return create_other_directory(store, "target-check").value_or(""); };
  options.watcher.note = [](const std::string& text) { complain(0, text); };
  const auto session = Session::create(workloads->front(), **system, std::move(options));
  if (!session) return complain(session.error().exit_code, session.error().message);
  const RunSettings first = workloads->front();
  const int nodes = first.nodes;
  TargetCheck check(**system, std::move(*workloads), **session);
  Tried tried = check.start();
  const bool started = tried.has_value();
  if (tried && !Signals::interrupted()) {
    terminal.print_line(fmt::format("  {} started", checkers::count(nodes, "node")));
    tried = check.try_workloads(terminal);
  }
  if (!tried && !Signals::interrupted()) check.try_other_ports();
  if (tried && !Signals::interrupted()) tried = check.try_leader(terminal);
  // No program outside the simulation can listen in its network.
  if (tried && !Signals::interrupted() && !first.sim) tried = check.try_faults(terminal);
  if (const auto why = (*session)->testbed().refusal(); !why.empty()) tried = trouble(kBadArguments, std::string(why));
  if (const std::string move = (*session)->failed_moves().note(); !tried && started && !move.empty())
    tried = trouble(kBadArguments, tried.error().message + "\n" + move);
  if (const std::string note = protection_note((*session)->testbed()); !note.empty())
    terminal.print_line("  " + wrap(note, 2, terminal.width()));
  if (const auto files = files_beyond_disk(**system, (*session)->testbed()); !files.empty())
    terminal.print_line("  " + wrap(note_on_files_beyond_disk(files), 2, terminal.width()));
  const bool has_trace = (*session)->testbed().trace_hash().has_value();  // which a second run must repeat
  if (tried && has_trace && !Signals::interrupted()) tried = try_to_repeat(**system, first, terminal);
  if (Signals::interrupted()) return complain(kHarnessFailed, "interrupted");
  if (!(*session)->lost().empty()) tried = trouble(kHarnessFailed, (*session)->lost().front());
  const std::string& corrections = check.corrections();
  if (json) print_problem(**system, tried, corrections);
  if (!tried) {
    return complain(tried.error().exit_code,
                    fmt::format("{}{}\n{}{}", tried.error().message, log_ends(scratch.path(), check.suspects()),
                                keep_logs(scratch.path(), store), corrections.empty() ? "" : "\n" + corrections));
  }
  if ((*system)->can(Capability::kMembership) && (*system)->traits().membership == nullptr)  // by commands
    terminal.print_line("  [members]     not tested: run with --nemesis membership");
  if (!corrections.empty()) {
    terminal.print_line("  " + corrections);
    return 0;
  }
  const std::string_view fault = nodes > 1 ? "partition" : "kill";  // one node cannot be cut off
  terminal.print_line(fmt::format("  {} works. Next, test it with faults: {} run --target {} --nemesis {}{}",
                                  (*system)->name(), program_name(), shell_quoted(file), fault,
                                  place_arguments(first)));
  return 0;
}

}  // namespace

CarryOut add_target(CLI::App& app) {
  auto file = std::make_shared<std::string>();
  auto store = std::make_shared<std::string>("store");
  app.require_subcommand(1);
  app.footer("Examples\n  harness target new redis.toml --image redis:7\n  harness target check ./mystore.toml\n");
  CLI::App* draft = app.add_subcommand("new", "write a target file for an image, a compose file or a command");
  const CarryOut write_draft = add_target_new(*draft);
  CLI::App* check = app.add_subcommand("check", "start the nodes, try every kind of operation, and report any problem");
  check->footer(R"(Examples
  harness target check ./mystore.toml
  harness target check ./mystore.toml --sim
      Run the check on virtual time, and test that runs are repeatable.
  harness target check dynamo --hosts hosts.txt
      Report what each host is missing, then run the check on those hosts.

Exit codes
  0 the target works
  254 a problem with the file, a program that it names, or a host
  255 a problem with the nodes
)");
  check->add_option("FILE", *file, "a target file")->required()->type_name("");
  check->add_option("--store", *store, "folder for the logs if the check fails")
      ->type_name("DIR")
      ->capture_default_str();
  auto typed = std::make_shared<TypedFlags>();
  add_run_flags(*check, *typed, [](const RunFlag& flag) { return flag.name == "sim"; });
  add_run_flags(*check, *typed, [](const RunFlag& flag) {
    return flag.name == "hosts" || flag.name == "nodes" || flag.name.starts_with("ssh-");
  });
  const CLI::Option* json =
      check->add_flag("--json")->description("print the results as JSON; other output goes to stderr");
  return [file, typed, store, json, draft, write_draft] {
    return draft->parsed() ? write_draft() : check_target(*file, *typed, *store, json->count() > 0);
  };
}

}  // namespace harness
