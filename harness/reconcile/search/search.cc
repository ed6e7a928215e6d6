#include "harness/reconcile/search/search.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>

#include "harness/reconcile/base/shared.h"
#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/search/advice.h"
#include "harness/reconcile/search/patterns.h"
#include "harness/reconcile/search/same_flaw.h"
#include "harness/reconcile/search/shrink.h"

namespace harness::reconcile {

namespace {

std::string name_of(const Rules& rules, const Failure& failure) { return rules.kind + ": " + failure.symptom; }

bool is_known(const SearchOptions& options, const Rules& rules, const Failure& failure) {
  return std::ranges::any_of(options.known,
                             [&](const std::string& line) { return fits_pattern(line, name_of(rules, failure)); });
}

// An amount of processor time, for this process and the code under test together.
class Budget {
 public:
  Budget(const Reconciler& reconciler, std::chrono::milliseconds amount)
      : reconciler_(reconciler), amount_(amount), used_before_(used()) {}

  bool is_spent() const {
    constexpr int kLongestStretch = 20;  // so that it also ends for a program that mostly waits
    const auto spent = std::max(used() - used_before_, (Clock::now() - began_) / kLongestStretch);
    return std::chrono::floor<std::chrono::milliseconds>(spent) >= amount_;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::chrono::nanoseconds used() const {
    std::chrono::nanoseconds time = reconciler_.processor_time();
    for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
      rusage usage{};
      ::getrusage(who, &usage);
      for (const timeval& each : {usage.ru_utime, usage.ru_stime})
        time += std::chrono::seconds(each.tv_sec) + std::chrono::microseconds(each.tv_usec);
    }
    return time;
  }

  const Reconciler& reconciler_;
  const std::chrono::milliseconds amount_;
  const std::chrono::nanoseconds used_before_;
  const Clock::time_point began_ = Clock::now();
};

// Replays the history in a new process, and returns the outcome if it has this symptom.
std::optional<Outcome> repeated(Reconciler& reconciler, const History& history, const Failure& failure,
                                const SearchOptions& options) {
  reconciler.restart({.quiet = true});
  Outcome again = replay_exactly(reconciler, history);
  if (options.stop() || !again.failure || again.failure->symptom != failure.symptom) return std::nullopt;
  return again;
}

void shrink_finding(Reconciler& reconciler, Finding& finding, const SearchOptions& options,
                    const std::function<bool(const Failure&)>& accepts) {
  const Rules& rules = finding.history.rules;
  // The report on an oversized state lists no steps, so shrinking would not improve it.
  finding.shrunk = true;
  if (finding.smallest.failure->cause == Failure::Cause::kTooLarge) return;
  reconciler.restart({.quiet = true, .impatient = true});
  const Budget budget(reconciler, options.shrinking);
  const Outcome smallest = shrink(reconciler, rules, finding.smallest, accepts,
                                  [&] { return !(finding.shrunk = !options.stop() && !budget.is_spent()); });
  // One process has replayed many histories for that, so the result may depend on those.
  if (auto again = repeated(reconciler, {rules, steps_of(smallest)}, *smallest.failure, options)) {
    finding.smallest = std::move(*again);
  } else if (options.stop()) {
    finding.smallest = smallest;
    finding.repeats = Finding::Repeats::kNotTried;
    finding.shrunk = false;
  } else {
    finding.shrunk = false;
  }
  finding.history.steps = steps_of(finding.smallest);
}

// How far a search has come. A child that rehearses it leaves this behind, also if it crashes.
struct Progress {
  Mixture mixture;
  int tried = 0, evidence = 0;
  Coverage coverage = {};
  PatternUse patterns = {};
  std::array<int, 100> histories_of_findings = {};  // for the first findings; later ones are counted by the parent
  size_t in_process = 0;                            // how many histories the current process has replayed
  std::array<HistoryId, 2000> latest = {};          // a ring with the last of those
};

class Search {
 public:
  Search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchOptions& options)
      : reconciler_(reconciler),
        drawing_(drawing),
        options_(options),
        report_{rules, drawing.histories},
        rules_(rules),
        progress_(Progress{Mixture(rules, drawing)}) {}

  Report run() {
    restart({});
    while (goes_on()) {
      options_.progress(progress_->tried, false);
      rehearse();
      if (!goes_on()) break;
      Trial trial = try_next();
      if (options_.stop()) break;
      count(trial);
      if (trial.outcome.failure) examine(std::move(trial.outcome));
    }
    report_.tried = progress_->tried;
    report_.evidence = progress_->evidence;
    report_.coverage = progress_->coverage;
    report_.patterns = progress_->patterns;
    if (has_enough() && options_.max_failures > 1 && report_.tried < report_.wanted) {
      report_.add_note(
          fmt::format("The search ended early, after {} failures. To search past these findings, list them {}.",
                      options_.max_failures, options_.in_library ? "in the option `known`" : "as known"));
    }
    return std::move(report_);
  }

 private:
  using Cause = Failure::Cause;
  using Repeats = Finding::Repeats;
  // A history that has been replayed, but not counted yet.
  struct Trial {
    Coverage coverage;
    PatternUse patterns;
    Outcome outcome = {};
  };

  const Rules& rules() const { return rules_; }
  bool goes_on() const { return progress_->tried < report_.wanted && !has_enough(); }

  bool has_enough() const {
    int failures = 0;
    for (const Finding& each : report_.findings) failures += each.known ? 0 : each.histories;
    return options_.max_failures > 0 && failures >= options_.max_failures;
  }

  Trial try_next() {
    Trial trial{progress_->coverage, progress_->patterns};
    const HistoryId id = progress_->mixture.next();
    if (!rules_.settings.empty()) {
      const size_t setting = draw_setting(rules_.settings.size(), drawing_, id);
      rules_.take(rules_.settings[setting]);
      trial.coverage.settings.set(setting);
    }
    PatternUse drawn;
    trial.outcome = replay_here(reconciler_, rules(), draw_history(rules(), drawing_, id, &drawn), trial.coverage);
    count_patterns(drawn, trial.outcome, trial.patterns);
    return trial;
  }

  void count(const Trial& trial) {
    Progress& progress = *progress_;
    const HistoryId id = progress.mixture.next();
    ++progress.tried;
    progress.mixture.finish(id, trial.outcome.work);
    progress.evidence += !trial.outcome.failure && trial.coverage.changes > progress.coverage.changes;
    progress.coverage = trial.coverage;
    progress.patterns = trial.patterns;
    progress.latest[progress.in_process++ % progress.latest.size()] = id;
  }

  // If the reconciler has children, one of them runs the search at full speed, up to a history that crashes, has a new
  // symptom, or is the last. It leaves that one to this process.
  void rehearse() {
    auto& counts = progress_->histories_of_findings;
    const auto counted = std::span(report_.findings).first(std::min(counts.size(), report_.findings.size()));
    std::ranges::transform(counted, counts.begin(), &Finding::histories);
    reconciler_.rehearse([&] {
      progress_->in_process = 0;
      while (goes_on()) {
        const Trial trial = try_next();
        Finding* finding = trial.outcome.failure ? finding_of(*trial.outcome.failure) : nullptr;
        const size_t index = finding != nullptr ? static_cast<size_t>(finding - counted.data()) : SIZE_MAX;
        if (progress_->tried + 1 == report_.wanted || (trial.outcome.failure && index >= counted.size())) return;
        reconciler_.begin_history();  // or a crash before the next request would leave the answers of this history
        count(trial);
        if (finding != nullptr) counts[index] = ++finding->histories;
      }
    });
    for (size_t i = 0; i < counted.size(); ++i) counted[i].histories = counts[i];
  }

  void restart(Reconciler::Manner manner) {
    reconciler_.restart(manner);
    progress_->in_process = 0;
  }

  // The histories that the current process replayed before its last one.
  std::vector<HistoryId> earlier_histories() const {
    const auto& ring = progress_->latest;
    std::vector<HistoryId> ids;
    for (size_t i = progress_->in_process - std::min(progress_->in_process, ring.size()); i + 1 < progress_->in_process;
         ++i)
      ids.push_back(ring[i % ring.size()]);
    return ids;
  }

  Finding* finding_of(const Failure& failure) {
    const std::string name = name_of(rules(), failure);
    const bool known = is_known(options_, rules(), failure);
    const auto found = std::ranges::find_if(report_.findings, [&](const Finding& each) {
      return (each.name == name && each.known == known) || (!known && each.other_symptoms.contains(failure.symptom));
    });
    return found == report_.findings.end() ? nullptr : &*found;
  }
  bool is_new(const Failure& failure) { return !finding_of(failure) && !is_known(options_, rules(), failure); }

  // Where reads are left out, a wrong value is noticed only at a later step, and would be named after that one.
  Outcome with_all_reads(Outcome failed) {
    std::vector<Step> steps = steps_of(failed);
    const bool was_read = is_about_a_value(*failed.failure) || failed.failure->cause == Cause::kInvariant;
    if (!was_read || std::ranges::none_of(steps, &Step::unread)) return failed;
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
    if (!is_new(failure)) report_.findings.push_back({name_of(rules(), failure), true, 1, progress_->tried});
    // Shrinking may lead to a smaller history with another new symptom. Then this one still needs its own finding.
    const std::vector<HistoryId> earlier = earlier_histories();
    while (is_new(failure) && !has_enough()) {
      add(explained(failed, earlier));
    }
    // From now on failures are expected. A program that hangs often must not cost the whole timeout each time.
    manner_ = {.quiet = true, .impatient = manner_.impatient || failure.cause == Cause::kTimeout};
    restart(manner_);
  }

  // Returns false if it is no finding after all.
  void add(Finding finding) {
    const Outcome& smallest = finding.smallest;
    if (joins_simpler_finding(finding)) return;
    finding.name = name_of(rules(), *smallest.failure);
    finding.history.steps = steps_of(smallest);
    if (finding.repeats == Repeats::kAlone) {
      restart({.quiet = true, .impatient = smallest.failure->cause == Cause::kTimeout});
      finding.advice = advice_on(reconciler_, rules(), drawing_, finding, options_);
    }
    report_.findings.push_back(std::move(finding));
  }

  // If a simpler history shows the same flaw, this symptom counts towards the finding of that history from now on.
  bool joins_simpler_finding(const Finding& finding) {
    const Failure& failure = *finding.smallest.failure;
    if (!finding.shrunk || !traced_.insert(failure.symptom).second) return false;
    const auto simpler = simpler_case_of(reconciler_, rules(), finding.smallest, options_.stop);
    if (!simpler) return false;
    const Finding* earlier = finding_of(*simpler->failure);
    if (earlier == nullptr || earlier->first_history != progress_->tried) examine(*simpler);
    Finding* same = finding_of(*simpler->failure);
    if (same == nullptr) return has_enough();
    if (same->first_history == progress_->tried)
      same->steps_before_shrinking = std::max(same->steps_before_shrinking, finding.steps_before_shrinking);
    if (is_new(failure)) same->other_symptoms.insert(failure.symptom);
    return true;
  }

  Finding explained(const Outcome& failed, const std::vector<HistoryId>& earlier) {
    options_.progress(progress_->tried, true);
    Finding finding{.name = "",
                    .first_history = progress_->tried,
                    .smallest = failed,
                    .history = {rules(), steps_of(failed)},
                    .steps_before_shrinking = failed.steps.size()};
    if (auto again = repeated(reconciler_, finding.history, *failed.failure, options_)) {
      finding.smallest = std::move(*again);
      finding.repeats = Repeats::kAlone;
      shrink_finding(reconciler_, finding, options_,
                     [&](const Failure& failure) { return failure.cause == failed.failure->cause && is_new(failure); });
    } else if (!options_.stop()) {
      keep_earlier_histories(finding, earlier);
    }
    return finding;
  }

  // Tries whether the history fails after those that its process had replayed before, and drops as many of the oldest
  // as it can.
  void keep_earlier_histories(Finding& finding, const std::vector<HistoryId>& ids) {
    restart({.quiet = true});
    History history = finding.history;
    for (size_t i = 0; i < ids.size() && !options_.stop(); ++i)
      history.earlier.push_back(steps_of(replay(reconciler_, rules(), draw_history(rules(), drawing_, ids[i]))));
    const Budget budget(reconciler_, options_.shrinking);
    while (!history.earlier.empty() && repeated(reconciler_, history, *finding.smallest.failure, options_)) {
      finding.history = history;
      finding.repeats = Repeats::kAfterEarlierHistories;
      if (budget.is_spent()) break;
      history.earlier.erase(history.earlier.begin(), history.earlier.end() - std::ssize(history.earlier) / 2);
    }
    if (finding.history.earlier.empty() && !options_.stop()) finding.repeats = Repeats::kNever;
  }

  Reconciler& reconciler_;
  const Drawing& drawing_;
  const SearchOptions& options_;
  Report report_;
  Rules rules_;  // with the setting of the latest history
  Reconciler::Manner manner_;
  std::set<std::string>
      traced_;  // by joins_simpler_finding(), so that two symptoms cannot refer to each other for ever
  const Shared<Progress> progress_;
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
  if (options.stop() || !outcome.failure || outcome.failure->cause != Failure::Cause::kTimeout) return report;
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
  const Failure& failure = *outcome.failure;
  Finding finding{.name = name_of(history.rules, failure),
                  .known = is_known(options, history.rules, failure),
                  .first_history = 1,
                  .smallest = outcome,
                  .history = history,
                  .steps_before_shrinking = outcome.steps.size(),
                  .shrunk = true};
  if (options.shrinks_saved && !finding.known) {
    finding.repeats = history.earlier.empty() ? Finding::Repeats::kAlone : Finding::Repeats::kAfterEarlierHistories;
    finding.shrunk = false;
    if (history.earlier.empty())
      shrink_finding(reconciler, finding, options,
                     [&](const Failure& each) { return each.symptom == failure.symptom; });
  }
  report.findings.push_back(std::move(finding));
  return report;
}

}  // namespace harness::reconcile
