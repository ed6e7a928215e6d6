// The command `harness debug`.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "checkers/explain.h"
#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/options.h"
#include "harness/cli/own_run.h"
#include "harness/cli/run_argument.h"
#include "harness/report/story/subject.h"
#include "harness/search/debug/failure_site.h"
#include "harness/search/debug/gdb.h"
#include "harness/search/fuzz/play.h"
#include "harness/settings/schedule_file.h"
#include "harness/settings/worlds.h"

namespace harness {
namespace {

constexpr const char* kDebugExamples = R"(Examples
  harness debug
      Open gdb where the node of the newest finding crashes, or where it reports
      a failed assertion.
  harness debug findings/lost-write --node n2 --at 1.25s
      Open gdb on n2 at this time of the schedule.
  harness debug findings/crash --target ./mystore-debug.toml
      Use a build that has debug information.
  echo 'backtrace full' | harness debug findings/crash
      Run commands of gdb without a terminal.

The finding is replayed in the simulator, so the store needs a target file. You
can look at stacks, variables and files, but the process cannot run on.

Exit codes
  0 gdb was opened
  2 the replay does not fail, or was interrupted
)";

struct DebugFlags {
  std::string finding, node, target;
  TypedFlags code;  // the other flags that name programs
  std::optional<Millis> at;
};

class Debugging {
 public:
  Debugging(const DebugFlags& flags, const RunSettings& settings, const System& system)
      : flags_(flags), settings_(settings), system_(system) {}

  int at_time(std::chrono::milliseconds time) const {
    const std::string node = flags_.node.empty() ? node_names(settings_).front() : flags_.node;
    servers::Inspector inspector = inspector_of(system_.traits(), [&node](const NodeMoment& moment) {
      return moment.kind == NodeMoment::Kind::kAlarm && moment.process == node;
    });
    inspector.alarm = time;
    const std::string where = fmt::format("{} at {}", node, to_flag(time));
    return stop(inspector, where,
                {kBadArguments, fmt::format("cannot stop {}: it is down then, or the run is over. The schedule and "
                                            "nodes/timeline.txt show when it runs",
                                            where)});
  }

  int at_failure() const {
    fmt::print(stderr, "Replaying {} to find its failure.\n", on_one_line(flags_.finding));
    std::vector<NodeMoment> moments;
    servers::Inspector recorder = recorder_of_moments(system_.traits(), moments);
    const auto played = play(settings_, system_, {.inspector = &recorder});
    if (!played) return report(played.error());
    const std::optional<NodeMoment> failure = choose({moments, played->history, played->clock_zero}, played->judgement);
    if (!failure) return report(why_no_failure(played->judgement));
    const std::string where = describe_failure(*failure, played->clock_zero);
    if (failure->kind == NodeMoment::Kind::kCrash)
      return report({kBadArguments, where + ", and SIGKILL cannot be intercepted. Stop it earlier, with --at TIME"});
    servers::Inspector inspector =
        inspector_of(system_.traits(), [&failure](const NodeMoment& moment) { return moment == *failure; });
    return stop(inspector, where,
                {kNoVerdict, "a second replay took another course. To find out why, run harness target check --sim"});
  }

 private:
  static int report(const RunError& error) {
    return Signals::interrupted() ? complain(kNoVerdict, "interrupted") : complain(error.exit_code, error.message);
  }

  // The failure for which the finding was kept, or else the earliest.
  std::optional<NodeMoment> choose(const InspectedRun& run, const checkers::Judgement& judgement) const {
    const checkers::Value kept = recorded_results(schedule_file(flags_.finding).parent_path())["run"]["signature"];
    std::optional<NodeMoment> earliest;
    for (const checkers::Result& result : judgement.results) {
      if (result.verdict != checkers::Verdict::kInvalid) continue;
      for (const checkers::Witness& witness : result.witnesses) {
        const std::optional<NodeMoment> moment = moment_of_failure(run, witness);
        if (!moment || (!flags_.node.empty() && moment->process != flags_.node)) continue;
        if (kept.is_string() && kept.string() == witness.signature) return moment;
        if (!earliest || moment->time < earliest->time) earliest = moment;
      }
    }
    return earliest;
  }

  RunError why_no_failure(const checkers::Judgement& judgement) const {
    if (judgement.verdict != checkers::Verdict::kInvalid) {
      return {kNoVerdict,
              "the replay does not fail. A new build may have another timing: harness fuzz recheck tries "
              "nearby schedules. To stop this one anyway, pass --at TIME"};
    }
    return {kBadArguments,
            fmt::format("the replay fails, but {} or reports a failed assertion. Choose a moment with --node NAME --at "
                        "TIME; harness story shows the times",
                        flags_.node.empty() ? "no node crashes" : flags_.node + " never crashes")};
  }

  int stop(servers::Inspector& inspector, const std::string& where, const RunError& if_missed) const {
    std::optional<Status> opened;
    inspector.on_stop = [&](const vtime::Released& released) {
      const vtime::Released::Process& first = released.processes.front();
      fmt::print(stderr, "Stopped {}\n  process  {} ({})\n", where, first.id, on_one_line(first.name));
      for (const vtime::Released::Process& other : released.processes) {
        if (other.id != first.id)
          fmt::print(stderr, "  also     {0} ({1}); type detach, then attach {0}\n", other.id, on_one_line(other.name));
      }
      fmt::print(stderr, "  files    /proc/{}/root, as the node sees them\n", first.id);
      fmt::print(stderr, "You can look at it, but not step or continue. Type quit to end the replay.\n\n");
      opened = open_gdb(released);
    };
    fmt::print(stderr, "Replaying {} up to the moment to stop at.\n", on_one_line(flags_.finding));
    const auto played = play(settings_, system_, {.inspector = &inspector});
    if (opened) return *opened ? 0 : complain(kHarnessFailed, opened->error());
    return report(played ? if_missed : played.error());
  }

  const DebugFlags& flags_;
  const RunSettings& settings_;
  const System& system_;
};

std::string why_not_debuggable(const DebugFlags& flags, const RunSettings& settings, const System& system) {
  if (world_of(settings, system).testbed != TestbedKind::kServers) {
    return "only a store with a target file can be stopped for gdb. For the built-in store and for Maelstrom's nodes, "
           "harness story shows what each node did";
  }
  const std::vector<std::string> nodes = node_names(settings);
  const auto is_meant = [&flags](const std::string& node) {
    return flags.node == node || flags.node == storage_of(node);
  };
  if (!flags.node.empty() && std::ranges::none_of(nodes, is_meant))
    return fmt::format("--node {}: the nodes of this finding are {}", flags.node, checkers::join(nodes));
  return why_no_gdb();
}

int debug_command(DebugFlags flags) {
  const auto finding = run_meant_by(flags.finding);
  if (!finding) return complain(kBadArguments, finding.error());
  flags.finding = *finding;
  TypedFlags typed = flags.code;
  typed["sim"] = "";
  if (!flags.target.empty()) typed["target"] = flags.target;
  const auto setup = flags_of_replay(flags.finding, typed).and_then(set_up_run);
  if (!setup) return refuse_flags(setup.error());
  if (const std::string why = why_not_debuggable(flags, setup->settings, *setup->system); !why.empty())
    return complain(kBadArguments, why);
  const Signals signals;
  const Debugging debugging(flags, setup->settings, *setup->system);
  return flags.at ? debugging.at_time(*flags.at) : debugging.at_failure();
}

}  // namespace

CarryOut add_debug(CLI::App& app) {
  auto flags = std::make_shared<DebugFlags>();
  app.footer(kDebugExamples);
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  add_value(app, "FINDING", "", flags->finding,
            "the folder of a finding or a run, or a schedule (default: the newest in store/)")
      ->check(why_no_name);
  add_duration(app, "--at", flags->at, "stop at this time of the schedule, and not at the failure");
  add_value(app, "--node", "NAME", flags->node,
            "the node or sidecar to stop (default: the one that fails; with --at, n1)");
  add_value(app, "--target", "SYSTEM", flags->target, "the store to replay (default: the one that the finding names)");
  add_code_flags(app, flags->code);
  return [flags] { return debug_command(*flags); };
}

}  // namespace harness
