#include "harness/reconcile/search/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/search/advice.h"
#include "harness/reconcile/search/shrink.h"

namespace harness::reconcile {

namespace {

std::string name_of(const Rules& rules, const Failure& failure) { return rules.kind + ": " + failure.symptom; }

bool is_known(const SearchOptions& options, const std::string& name) {
  return std::ranges::any_of(options.known, [&name](const std::string& line) { return fits_pattern(line, name); });
}

class Search {
 public:
  Search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchOptions& options)
      : reconciler_(reconciler), drawing_(drawing), options_(options), report_{rules, drawing.histories} {}

  Report run() {
    restart({});
    for (Mixture mixture(rules(), drawing_); report_.tried < report_.wanted && !has_enough();) {
      options_.progress(report_.tried, false);
      const HistoryId id = mixture.next();
      const int64_t changes = report_.coverage.changes;
      Outcome outcome = replay(reconciler_, rules(), draw_history(rules(), drawing_, id), &report_.coverage);
      if (options_.stop()) break;
      ++report_.tried;
      mixture.finish(id, outcome.work);
      report_.evidence += !outcome.failure && report_.coverage.changes > changes;
      in_process_.push_back(id);
      if (in_process_.size() > kMaxEarlier) in_process_.pop_front();
      if (outcome.failure) examine(std::move(outcome));
    }
    if (has_enough() && options_.max_failures > 1 && report_.tried < report_.wanted) {
      report_.note +=
          fmt::format("{}The search ended early, after {} failures. To search past these findings, list them as known.",
                      report_.note.empty() ? "" : " ", options_.max_failures);
    }
    return std::move(report_);
  }

 private:
  using Cause = Failure::Cause;
  using Clock = std::chrono::steady_clock;
  using Repeats = Finding::Repeats;
  static constexpr size_t kMaxEarlier = 2000;

  const Rules& rules() const { return report_.rules; }

  bool has_enough() const {
    int failures = 0;
    for (const Finding& each : report_.findings) failures += each.known ? 0 : each.histories;
    return options_.max_failures > 0 && failures >= options_.max_failures;
  }

  void restart(Reconciler::Manner manner) {
    reconciler_.restart(manner);
    in_process_.clear();
  }

  Finding* finding_of(const Failure& failure) {
    const auto found = std::ranges::find(report_.findings, name_of(rules(), failure), &Finding::name);
    return found == report_.findings.end() ? nullptr : &*found;
  }
  bool is_new(const Failure& failure) { return !finding_of(failure) && !is_known(options_, name_of(rules(), failure)); }

  // Where reads are left out, a wrong value is noticed only at a later step, and would be named after that one.
  Outcome with_all_reads(Outcome failed) {
    std::vector<Step> steps = steps_of(failed);
    if (!is_about_a_value(*failed.failure) || std::ranges::none_of(steps, &Step::unread)) return failed;
    for (Step& step : steps) step.unread = false;
    Outcome read = replay(reconciler_, rules(), steps);
    return read.failure && !options_.stop() ? std::move(read) : std::move(failed);
  }

  void examine(Outcome outcome) {
    const Outcome failed = with_all_reads(std::move(outcome));
    const Failure& failure = *failed.failure;
    if (Finding* finding = finding_of(failure)) {
      ++finding->histories;
      if (failure.cause == Cause::kBadAnswer || failure.cause == Cause::kTimeout) restart(manner_);
      return;
    }
    if (!is_new(failure)) report_.findings.push_back({name_of(rules(), failure), true, 1, report_.tried});
    // Shrinking may lead to a smaller history with another new symptom. Then this one still needs its own finding.
    const std::vector<HistoryId> earlier(in_process_.begin(), in_process_.end() - 1);
    while (is_new(failure) && !has_enough() && add(explained(failed, earlier))) {
    }
    // From now on failures are expected. A program that hangs often must not cost the whole timeout each time.
    manner_ = {.quiet = true, .impatient = manner_.impatient || failure.cause == Cause::kTimeout};
    restart(manner_);
  }

  // Returns false if it is no finding after all.
  bool add(Finding finding) {
    const Outcome& smallest = finding.smallest;
    // The protocol allows a program to rely on the rule that only what it shows is removed.
    if (rules().kind == "lww-map" && rules().limits.absent_deletes && smallest.steps.size() == 1 &&
        smallest.steps[0].step.what == Step::Do::kRemove && smallest.failure->cause == Cause::kBadAnswer) {
      report_.rules.limits.absent_deletes = false;
      report_.note = "Deletes of absent keys are not tested, because the program fails on them.";
      return false;
    }
    finding.name = name_of(rules(), *smallest.failure);
    finding.history.steps = steps_of(smallest);
    if (finding.repeats == Repeats::kAlone) {
      restart({.quiet = true});
      finding.advice = advice_on(reconciler_, rules(), drawing_, finding, options_);
    }
    report_.findings.push_back(std::move(finding));
    return true;
  }

  // Replays the history in a new process, and returns the outcome if it has this symptom.
  std::optional<Outcome> repeated(const History& history, const Failure& failure) {
    restart({.quiet = true});
    Outcome again = replay_exactly(reconciler_, history);
    if (options_.stop() || !again.failure || again.failure->symptom != failure.symptom) return std::nullopt;
    return again;
  }

  Finding explained(const Outcome& failed, const std::vector<HistoryId>& earlier) {
    options_.progress(report_.tried, true);
    Finding finding{.name = "",
                    .first_history = report_.tried,
                    .smallest = failed,
                    .history = {rules(), steps_of(failed)},
                    .steps_before_shrinking = failed.steps.size()};
    if (auto again = repeated(finding.history, *failed.failure)) {
      finding.smallest = std::move(*again);
      finding.repeats = Repeats::kAlone;
      shrink_steps(finding);
    } else if (!options_.stop()) {
      keep_earlier_histories(finding, earlier);
    }
    return finding;
  }

  void shrink_steps(Finding& finding) {
    const Cause cause = finding.smallest.failure->cause;
    // The report on an oversized state lists no steps, so shrinking would not improve it.
    finding.shrunk = true;
    if (cause == Cause::kTooLarge) return;
    restart({.quiet = true, .impatient = true});
    const auto deadline = Clock::now() + options_.shrinking;
    const Outcome smallest = shrink(
        reconciler_, rules(), finding.smallest,
        [&](const Failure& failure) { return failure.cause == cause && is_new(failure); },
        [&] { return !(finding.shrunk = !options_.stop() && Clock::now() <= deadline); });
    // One process has replayed many histories for that, so the result may depend on those.
    if (auto again = repeated({rules(), steps_of(smallest)}, *smallest.failure)) {
      finding.smallest = std::move(*again);
    } else if (options_.stop()) {
      finding.smallest = smallest;
      finding.repeats = Repeats::kNotTried;
      finding.shrunk = false;
    } else {
      finding.shrunk = false;
    }
  }

  // Tries whether the history fails after those that its process had replayed before, and drops as many of the oldest
  // as it can.
  void keep_earlier_histories(Finding& finding, const std::vector<HistoryId>& ids) {
    restart({.quiet = true});
    History history = finding.history;
    for (size_t i = 0; i < ids.size() && !options_.stop(); ++i)
      history.earlier.push_back(steps_of(replay(reconciler_, rules(), draw_history(rules(), drawing_, ids[i]))));
    const auto deadline = Clock::now() + options_.shrinking;
    while (!history.earlier.empty() && repeated(history, *finding.smallest.failure)) {
      finding.history = history;
      finding.repeats = Repeats::kAfterEarlierHistories;
      if (Clock::now() > deadline) break;
      history.earlier.erase(history.earlier.begin(), history.earlier.end() - std::ssize(history.earlier) / 2);
    }
    if (finding.history.earlier.empty() && !options_.stop()) finding.repeats = Repeats::kNever;
  }

  Reconciler& reconciler_;
  const Drawing& drawing_;
  const SearchOptions& options_;
  Report report_;
  Reconciler::Manner manner_;
  std::deque<HistoryId> in_process_;  // the histories that the program's current process has replayed
};

}  // namespace

std::vector<const Finding*> Report::new_findings() const {
  std::vector<const Finding*> all;
  for (const Finding& each : findings) {
    if (!each.known) all.push_back(&each);
  }
  return all;
}

Verdict Report::verdict() const {
  if (!new_findings().empty()) return Verdict::kInvalid;
  return tried < wanted || evidence == 0 ? Verdict::kUnknown : Verdict::kValid;
}

Report search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchOptions& options) {
  if (!reconciler.description_is_late()) return Search(reconciler, rules, drawing, options).run();
  // The rules are a guess then. Only a program that answers nothing else either is wrong by any rules.
  Report report{rules, drawing.histories};
  const Outcome outcome = replay(reconciler, rules, {});
  if (!outcome.failure || outcome.failure->cause != Failure::Cause::kTimeout) return report;
  report.tried = 1;
  report.findings.push_back({.name = name_of(rules, *outcome.failure),
                             .first_history = 1,
                             .smallest = outcome,
                             .history = {rules, {}},
                             .shrunk = true});
  return report;
}

Report replay_saved(Reconciler& reconciler, const History& history, const SearchOptions& options) {
  Report report{.rules = history.rules, .wanted = 1, .replayed = Outcome()};
  reconciler.restart({});
  if (options.stop()) return report;
  const Outcome outcome = replay_exactly(reconciler, history);
  if (options.stop()) return report;
  report.replayed = outcome;
  report.tried = 1;
  if (outcome.failure && outcome.failure->cause == Failure::Cause::kImpossible) return report;
  report.evidence = 1;
  if (!outcome.failure) return report;
  const std::string name = name_of(history.rules, *outcome.failure);
  report.findings.push_back(
      {.name = name, .known = is_known(options, name), .first_history = 1, .smallest = outcome, .shrunk = true});
  return report;
}

}  // namespace harness::reconcile
