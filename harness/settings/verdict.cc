#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>

#include "checkers/transactions/models.h"
#include "harness/settings/subjects.h"

namespace harness {
namespace {

Checked read_availability(RunSettings& settings, const std::string& text) {
  double share = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, share);
  if (error != std::errc() || rest != end) {
    return tl::unexpected(fmt::format("--require-availability \"{}\": write a share from 0 to 1, as 0.95", text));
  }
  settings.require_availability = share;
  return {};
}

FlagRow<ClusterSettings> conflicts_flag() {
  static constexpr char kRule[] = "last-write-wins";
  return {.name = "conflicts",
          .argument = "RULE",
          .group = kVerdictFlags,
          .help = "last-write-wins: wrong clocks may cost a register its later write (default: as the target declares)",
          .read =
              [](ClusterSettings& cluster, const std::string& typed) {
                cluster.declared.last_write_wins = true;
                return check_word("way to resolve conflicts", typed, {kRule});
              },
          .write =
              [](const ClusterSettings& cluster) {
                return cluster.declared.last_write_wins ? rows::Written(kRule) : std::nullopt;
              }};
}

Checked check_isolation(const RunSettings& s, const System& system) {
  const std::string& model = s.cluster.isolation;
  if (model == system.settings_for(s.workload).isolation) return {};
  const auto& known = checkers::transactions::model_names();
  if (!checkers::transactions::model_named(model)) {
    return tl::unexpected(fmt::format("unknown model \"{}\": there are {}", model, fmt::join(known, ", ")));
  }
  if (has_transactions(s)) return {};
  return tl::unexpected(
      fmt::format("--model {} has no effect: the workload is {}, and it is for transactions", model, s.workload));
}

}  // namespace

std::vector<RunFlag> verdict_flags() {
  std::vector<RunFlag> table;
  rows::append(
      table,
      std::vector{
          rows::text(
              {"model", "NAME", kVerdictFlags,
               "transactions: how they must be isolated, as in snapshot-isolation (default: as the target promises)"},
              &ClusterSettings::isolation),
          conflicts_flag()},
      &RunSettings::cluster);
  rows::append(
      table,
      {
          rows::duration(
              {"convergence-limit", "TIME", kVerdictFlags,
               "time for replicas to agree at the end (default 30s; Maelstrom's nodes 5s; or settle_seconds)"},
              &RunSettings::convergence_limit),
          {.name = "require-availability",
           .argument = "SHARE",
           .group = kVerdictFlags,
           .help = "least share of operations that must be answered, 0 to 1 (default: reported only)",
           .read = read_availability,
           .write =
               [](const RunSettings& s) {
                 return s.require_availability ? rows::Written(fmt::format("{}", *s.require_availability))
                                               : std::nullopt;
               }},
          {.name = "live",
           .group = kVerdictFlags,
           .help = "check what can be checked while the run goes on, not only at its end",
           .read = [](RunSettings& s, const std::string& /*typed*/) -> Checked {
             s.live = true;
             return {};
           },
           .write = [](const RunSettings& s) { return s.live && !s.fail_fast ? rows::Written("") : std::nullopt; }},
          rows::choice({"fail-fast", "", kVerdictFlags, "the same, and stop the run at the first violation"},
                       &RunSettings::fail_fast, true),
          rows::unwritten(rows::duration({"time-budget", "TIME", kVerdictFlags,
                                          "a search for an order that takes longer ends as unknown (default 60s)"},
                                         &RunSettings::time_budget)),
      });
  return table;
}

Checked check_verdict(const RunSettings& s, const System& system) {
  if (s.require_availability && !(*s.require_availability >= 0 && *s.require_availability <= 1)) {
    return tl::unexpected(fmt::format("require-availability {} is not between 0 and 1", *s.require_availability));
  }
  return first_error({check_time("convergence-limit", s.convergence_limit, system.traits().min_convergence_limit),
                      check_isolation(s, system)});
}

}  // namespace harness
