#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "checkers/transactions/models.h"
#include "harness/base/comma_list.h"
#include "harness/settings/subjects.h"

namespace harness {
namespace {

Checked read_availability(RunSettings& settings, const std::string& typed) {
  const std::string text = typed == "total" ? "1" : typed;  // as Maelstrom says it
  double share = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, share);
  if (error != std::errc() || rest != end) {
    return std::unexpected(
        fmt::format("--require-availability \"{}\": expected a fraction from 0 to 1, such as 0.95", text));
  }
  settings.require_availability = share;
  return {};
}

// Takes a list too, as Maelstrom's --consistency-models does.
FlagRow<ClusterSettings> model_flag() {
  auto flag = rows::text(
      {"model", "NAME", kVerdictFlags,
       "transactions: the isolation level to check, such as snapshot-isolation (default: what the target declares)"},
      &ClusterSettings::isolation);
  flag.read = [read = flag.read](ClusterSettings& cluster, const std::string& typed) {
    if (typed.find(',') == std::string::npos) return read(cluster, typed);
    return strongest_model(typed).and_then([&](const std::string& model) { return read(cluster, model); });
  };
  return flag;
}

FlagRow<ClusterSettings> conflicts_flag() {
  static constexpr char kByTime[] = "last-write-wins", kByCounters[] = "logical-clocks";
  return {
      .name = "conflicts",
      .argument = "RULE",
      .group = kVerdictFlags,
      .help =
          "which of two conflicting writes the store keeps: the later by wall clock (last-write-wins) or by Lamport "
          "timestamp (logical-clocks); the checkers then allow the loss of the other (default: the target file's)",
      .read =
          [](ClusterSettings& cluster, const std::string& typed) {
            cluster.declared.last_write_wins = true;
            cluster.declared.logical_clocks = typed == kByCounters;
            return check_word("conflict rule", typed, {kByTime, kByCounters});
          },
      .write =
          [](const ClusterSettings& cluster) {
            const char* rule = cluster.declared.logical_clocks ? kByCounters : kByTime;
            return cluster.declared.last_write_wins ? rows::Written(rule) : std::nullopt;
          }};
}

Checked check_isolation(const RunSettings& s, const System& system) {
  const std::string& model = s.cluster.isolation;
  if (model == system.settings_for(s.workload).isolation) return {};
  const auto& known = checkers::transactions::model_names();
  if (!checkers::transactions::model_named(model)) {
    return std::unexpected(fmt::format("unknown model \"{}\": choose from {}", model, fmt::join(known, ", ")));
  }
  if (has_transactions(s)) return {};
  return std::unexpected(fmt::format(
      "--model {} has no effect: the workload is {}, and this flag is only for transactions", model, s.workload));
}

}  // namespace

std::expected<std::string, std::string> strongest_model(const std::string& list) {
  using namespace checkers::transactions;
  const std::vector<std::string> names = comma_list(list);
  for (const std::string& name : names) {
    if (!model_named(name)) {
      return std::unexpected(fmt::format("unknown model \"{}\": choose from {}", name, fmt::join(model_names(), ", ")));
    }
  }
  for (const std::string& name : names) {
    const auto follows = [&name](const std::string& other) { return implies(*model_named(name), *model_named(other)); };
    if (std::all_of(names.begin(), names.end(), follows)) return name;
  }
  return std::unexpected(
      fmt::format("none of the models \"{}\" implies all the others: test each one separately", list));
}

std::vector<RunFlag> verdict_flags() {
  std::vector<RunFlag> table;
  rows::append(table, std::vector{model_flag(), conflicts_flag()}, &RunSettings::cluster);
  rows::append(
      table,
      {
          rows::duration({"convergence-limit", "TIME", kVerdictFlags,
                          "time for replicas to converge at the end (default 30s; for Maelstrom nodes 5s; with a "
                          "target file, its settle_seconds)"},
                         &RunSettings::convergence_limit),
          {.name = "require-availability",
           .argument = "SHARE",
           .group = kVerdictFlags,
           .help = "fraction of operations that must be answered, 0 to 1 (default: no minimum)",
           .read = read_availability,
           .write =
               [](const RunSettings& s) {
                 return s.require_availability ? rows::Written(fmt::format("{}", *s.require_availability))
                                               : std::nullopt;
               }},
          {.name = "live",
           .group = kVerdictFlags,
           .help = "report violations while the run is in progress; some can still be found only at the end",
           .read = [](RunSettings& s, const std::string& /*typed*/) -> Checked {
             s.live = true;
             return {};
           },
           .write = [](const RunSettings& s) { return s.live && !s.fail_fast ? rows::Written("") : std::nullopt; }},
          rows::choice({"fail-fast", "", kVerdictFlags,
                        "check during the run, and stop at the first violation; with --runs, stop after the first run "
                        "that is not valid"},
                       &RunSettings::fail_fast, true),
          rows::unwritten(rows::duration({"time-budget", "TIME", kVerdictFlags,
                                          "time limit for expensive checks such as linearizability; the result is "
                                          "unknown if it runs out (default 60s)"},
                                         &RunSettings::time_budget)),
      });
  return table;
}

Checked check_verdict(const RunSettings& s, const System& system) {
  if (s.require_availability && !(*s.require_availability >= 0 && *s.require_availability <= 1)) {
    return std::unexpected(fmt::format("require-availability {} is not between 0 and 1", *s.require_availability));
  }
  return first_error({check_time("convergence-limit", s.convergence_limit, system.traits().min_convergence_limit),
                      check_isolation(s, system)});
}

}  // namespace harness
