#include "harness/reconcile/check.h"

#include <fmt/format.h>
#include <rapidcheck/detail/Configuration.h>

#include "harness/reconcile/search/report.h"
#include "harness/reconcile/search/selection.h"

namespace harness::reconcile {

namespace {

constexpr int kHistoriesPerCase = 10;
constexpr size_t kTextWidth = 100;

tl::expected<Report, std::string> replay_for(Reconciler& reconciler, const Options& options) {
  const auto history = load_history(options.replay);
  if (!history) return tl::unexpected("the history to replay: " + history.error());
  const auto own = select_searches(reconciler, {});
  if (!own) return tl::unexpected(own.error());
  const Rules &saved = history->rules, &rules = own->searches.at(0);
  if (saved.kind != rules.kind || saved.features != rules.features || saved.merges != rules.merges ||
      (saved.deltas != Deltas::kNone && rules.deltas == Deltas::kNone) || saved.state_limit > 0) {
    return tl::unexpected(fmt::format("the history to replay is for a {} with another description", saved.kind));
  }
  return replay_saved(reconciler, *history, {.known = options.known});
}

tl::expected<Report, std::string> search_for(Reconciler& reconciler, const Options& options) {
  // RapidCheck prints its seed when it is first asked, which would mislead if another one is used.
  const rc::detail::TestParams params =
      options.seed ? rc::detail::TestParams() : rc::detail::configuration().testParams;
  const Drawing drawing{
      options.histories.value_or(kHistoriesPerCase * std::min(params.maxSuccess, INT32_MAX / kHistoriesPerCase)),
      options.seed.value_or(params.seed), options.removals, options.crashes, options.large_histories};
  if (drawing.histories < 1)
    return tl::unexpected(fmt::format("`histories` must be at least 1, not {}", drawing.histories));
  if (options.replicas < 1 || options.replicas > kMostReplicas)
    return tl::unexpected(fmt::format("`replicas` must be from 1 to {}, not {}", kMostReplicas, options.replicas));
  const auto selection =
      select_searches(reconciler, {.replicas = options.replicas, .rising_times = options.rising_times});
  if (!selection) return tl::unexpected(selection.error());
  if (selection->searches.size() != 1) return tl::unexpected<std::string>("the description must have exactly one kind");
  SearchOptions how{.known = options.known};
  how.shrinking = options.shrink_time.value_or(params.disableShrinking ? std::chrono::milliseconds(0) : how.shrinking);
  if (options.first_only) how.max_failures = 1;
  Report report = search(reconciler, selection->searches[0], drawing, how);
  for (Finding& finding : report.findings) {
    if (!options.seed) finding.again = fmt::format("RC_PARAMS=seed={}", drawing.seed);
  }
  return report;
}

}  // namespace

Result check(Reconciler& reconciler, const Options& options) {
  const auto report = options.replay.empty() ? search_for(reconciler, options) : replay_for(reconciler, options);
  if (!report) return {.text = report.error() + "\n"};
  const std::string headline = headline_of(*report, "the type", "stopped");
  Result result{
      .status = static_cast<Result::Status>(report->verdict()),
      .text = fmt::format("{}: {}\n{}", report->rules.kind, headline, plain_text(lines_of(*report, kTextWidth))),
      .histories = report->tried};
  for (const Finding* finding : report->new_findings())
    result.findings.push_back({finding->name, report->replayed ? options.replay : to_file(finding->history)});
  return result;
}

}  // namespace harness::reconcile
