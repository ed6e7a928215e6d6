#include "harness/search/fuzz/strategy.h"

#include <fmt/format.h>

#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/seed_report.h"
#include "harness/settings/worlds.h"

namespace harness {

namespace {

// Some nemeses on which these flags have an effect.
std::vector<std::string> nemeses_implied_by(const TypedFlags& flags) {
  std::vector<std::string> names;
  for (const char* name : {"partition", "kill"}) {
    if (flags.contains(name)) names.emplace_back(name);
  }
  if (flags.contains("aim") || flags.contains("fault-length")) names.emplace_back("pause");
  return names.empty() ? std::vector<std::string>{"none"} : names;
}

}  // namespace

TypedFlags with_cluster_flags(TypedFlags typed, const SwarmFrame& frame) {
  for (const char* name : {"replicas", "read-quorum", "write-quorum", "merge"}) {
    if (!frame.flags.contains(name)) continue;
    typed[name] = frame.flags.at(name);
    if (frame.flags.contains("nodes")) typed["nodes"] = frame.flags.at("nodes");
  }
  return typed;
}

std::unique_ptr<SearchStrategy> search_strategy(const System& system) {
  switch (world_of(system, /*simulated=*/true).testbed) {
    case TestbedKind::kServers:
      return server_strategy(system);
    case TestbedKind::kMaelstrom:
      return maelstrom_strategy(system);
    default:
      return built_in_strategy(system);
  }
}

bool SearchStrategy::lacks_evidence(const checkers::Result& result, const RunSettings& /*settings*/) const {
  return result.verdict == checkers::Verdict::kUnknown;
}

void SearchStrategy::observe(const Played& played, SeedReport& report) const {
  report.failures = without_consequences(played);
  for (const FailureClass& failure : report.failures)
    report.crashes.push_back(failure.checker == "crashes" ? first_witness(failure, played.judgement).explanation : "");
  report.coverage = coverage_of(played);
}

ShrinkOptions SearchStrategy::shrink_options(const RunSettings& /*failing*/) const {
  return {.usual = default_settings(system_)};
}

std::expected<RunSettings, std::string> SearchStrategy::fixed_by(const SwarmFrame& frame,
                                                                 const TypedFlags& typed) const {
  auto s = settings_of(with_cluster_flags(typed, frame), system_);
  if (!s) return s;
  if (!frame.workload.empty()) s->workload = frame.workload;
  s->nemeses = frame.nemeses.empty() ? nemeses_implied_by(frame.flags) : frame.nemeses;
  // validate() refuses these two for other stores.
  s->cluster.dynamo.bug = frame.bug;
  s->cluster.dynamo.plugin_file = frame.plugin_file;
  if (frame.time_limit) s->time_limit = *frame.time_limit;
  if (auto read = read_flags(frame.flags, *s); !read) return std::unexpected(read.error());
  if (const Checked possible = check_feature(Feature::kTour, *s, system_); frame.has_tours && !possible)
    return std::unexpected(possible.error());
  s->wants_tour = frame.has_tours.value_or(false);
  return s;
}

std::unexpected<std::string> SearchStrategy::mode_has_no_effect(const SwarmFrame& frame) {
  return std::unexpected(fmt::format("--mode {} has no effect on a program given with --bin", to_string(*frame.mode)));
}

}  // namespace harness
