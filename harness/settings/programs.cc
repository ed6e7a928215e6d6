#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/base/shell.h"
#include "harness/settings/subjects.h"
#include "harness/settings/topology.h"
#include "harness/settings/worlds.h"

namespace harness {
namespace {

// Makes a flag for a duration in which a plain number means milliseconds, as in Maelstrom. A value of 0 is left out
// when settings are written back as flags.
FlagRow<ProgramSettings> milliseconds_of(FlagRow<ProgramSettings> flag, Millis ProgramSettings::*member) {
  flag = rows::duration(std::move(flag), member);
  flag.read = [read = flag.read](ProgramSettings& settings, const std::string& typed) {
    const bool plain = !typed.empty() && typed.find_first_not_of("0123456789") == std::string::npos;
    return read(settings, plain ? typed + "ms" : typed);
  };
  flag.write = [member, write = flag.write](const ProgramSettings& settings) {
    return settings.*member == Millis(0) ? std::nullopt : write(settings);
  };
  return flag;
}

std::vector<FlagRow<ProgramSettings>> program_rows() {
  return {
      rows::choice({"as-maelstrom", "", kProgramFlags,
                    "test a node as Maelstrom does: reject extra fields in replies, use Maelstrom's ratio of reads to "
                    "writes, and make final reads only where it does (docs/guides/maelstrom.md)"},
                   &ProgramSettings::as_maelstrom, true),
      rows::choice({"check-failed-cas", "", kProgramFlags,
                    "lin-kv: a cas may get the error 20 or 22 only if its key had another value, or none"},
                   &ProgramSettings::checks_failed_cas, true),
      rows::number({"first-node", "NUMBER", kProgramFlags,
                    "number of the first node: 0 for n0, n1, … or 1 for n1, n2, … (default 1)"},
                   &ProgramSettings::first_node, 1),
      rows::text({"topology", "SHAPE", kProgramFlags,
                  "for the broadcast workload, which nodes are neighbours: grid, line, total, tree, tree2, tree3 or "
                  "tree4 (default total)"},
                 &ProgramSettings::topology),
      milliseconds_of({"latency", "MILLIS", kProgramFlags, "mean network delay of each message (default 0)"},
                      &ProgramSettings::latency),
      rows::text({"latency-dist", "TYPE", kProgramFlags,
                  "distribution of message delays: constant, uniform or exponential (default constant)"},
                 &ProgramSettings::latency_dist),
      rows::number({"require-msgs-per-op", "COUNT", kProgramFlags,
                    "maximum messages between servers per operation (default: reported only)"},
                   &ProgramSettings::most_msgs_per_op),
      milliseconds_of({"require-median-latency", "MILLIS", kProgramFlags,
                       "broadcast and g-set: limit on the median time until a value is visible on all nodes"},
                      &ProgramSettings::most_median_latency),
      milliseconds_of({"require-max-latency", "MILLIS", kProgramFlags,
                       "broadcast and g-set: limit on the longest time until a value is visible on all nodes"},
                      &ProgramSettings::most_latency),
      rows::text({"invariants", "PROGRAM", kProgramFlags,
                  "with --sim: a program that checks the states and messages of the nodes at every step "
                  "(docs/guides/scenarios.md)"},
                 &ProgramSettings::invariants),
      rows::text({"scenario", "PROGRAM", kProgramFlags,
                  "with --sim: a program that watches the nodes, and chooses the operations and faults "
                  "(docs/guides/scenarios.md)"},
                 &ProgramSettings::scenario),
      rows::unwritten({"log-stderr", "", kProgramFlags, "print what nodes write to their standard error"},
                      &ProgramSettings::log_stderr),
      rows::unwritten({"log-net-send", "", kProgramFlags, "print each message that a node sends"},
                      &ProgramSettings::log_sent),
      rows::unwritten({"log-net-recv", "", kProgramFlags, "print each message that a node receives"},
                      &ProgramSettings::log_received),
  };
}

}  // namespace

std::vector<RunFlag> program_flags() {
  std::vector<RunFlag> table;
  rows::append(table, program_rows(), &RunSettings::programs);
  return table;
}

Checked check_programs(const RunSettings& s, const System& system) {
  const ProgramSettings& p = s.programs;
  if (p == ProgramSettings{}) return {};
  if (auto possible = check_feature(Feature::kMaelstromFlags, s, system); !possible) return possible;
  for (const auto& [flag, command] : {std::pair("--invariants", p.invariants), std::pair("--scenario", p.scenario)}) {
    if (command.empty()) continue;
    if (words_of(command).empty()) return std::unexpected(fmt::format("{} names no program", flag));
    if (!s.sim)
      return std::unexpected(
          fmt::format("{} needs --sim, because only there do the nodes take one step at a time", flag));
  }
  if (!p.scenario.empty() && s.schedule && !(s.schedule->faults.empty() && s.schedule->operations.empty()))
    return std::unexpected(
        std::string("--scenario chooses the operations and faults, so the schedule must not list any"));
  if (p.checks_failed_cas && s.workload != "lin-kv")
    return std::unexpected(
        fmt::format("--check-failed-cas applies only to the workload lin-kv, not to {}", s.workload));
  if (!workloads::find_workload(s.workload)->gossips && std::max(p.most_median_latency, p.most_latency) > Millis(0)) {
    return std::unexpected(
        fmt::format("latency limits apply only to the workloads broadcast and g-set, not to {}", s.workload));
  }
  if (!(p.most_msgs_per_op >= 0 && p.most_msgs_per_op <= 1e9)) {
    return std::unexpected(fmt::format("require-msgs-per-op {} is not between 0 and 1000000000", p.most_msgs_per_op));
  }
  return first_error(
      {check_range("first-node", p.first_node, 0, 1), check_range("latency in ms", p.latency.count(), 0, 60'000),
       p.topology.empty() ? Checked() : check_word("topology", p.topology, maelstrom::kTopologies),
       p.latency_dist.empty()
           ? Checked()
           : check_word("latency distribution", p.latency_dist, {"constant", "uniform", "exponential"})});
}

bool has_final_reads(const RunSettings& settings) {
  constexpr std::string_view kWithout[] = {"echo", "unique-ids", "lin-kv", "txn-list-append", "txn-rw-register"};
  return !settings.programs.as_maelstrom ||
         std::find(std::begin(kWithout), std::end(kWithout), settings.workload) == std::end(kWithout);
}

}  // namespace harness
