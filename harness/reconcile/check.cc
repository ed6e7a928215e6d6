#include "harness/reconcile/check.h"

#include <fmt/format.h>
#include <rapidcheck/detail/Configuration.h>

#include <algorithm>

#include "harness/reconcile/base/isolated.h"
#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/search/report.h"
#include "harness/reconcile/search/selection.h"

// GoogleTest's flag, whose address is null in a program without GoogleTest.
namespace testing {
extern bool FLAGS_gtest_throw_on_failure __attribute__((weak));  // NOLINT(readability-identifier-naming)
}

namespace harness::reconcile {

namespace {

constexpr int kHistoriesPerCase = 10;
constexpr size_t kTextWidth = 100;

// What the options ask for: a search, or the replay of `saved`.
struct Task {
  Rules rules;
  SearchOptions how;
  Drawing drawing = {};
  std::optional<History> saved = {};

  Report run(Reconciler& reconciler) const {
    return saved ? replay_saved(reconciler, *saved, how) : search(reconciler, rules, drawing, how);
  }
};

std::expected<Task, std::string> replay_task(Reconciler& reconciler, const Options& options) {
  auto history = load_history(options.replay);
  if (!history) return std::unexpected("the history to replay: " + history.error());
  const auto own = select_searches(reconciler, {});
  if (!own) return std::unexpected(own.error());
  Rules &saved = history->rules, rules = own->searches.at(0);
  if (!saved.setting.is_null() && rules.settings.empty())
    return std::unexpected<std::string>("the history to replay has a setting, but the adapter has none");
  // A history stays a regression test when the type asks for more checks, or changes its settings.
  saved.features.sequential = rules.features.sequential;
  if (!saved.setting.is_null()) rules.features.undo_depth = saved.features.undo_depth;
  if (saved.setting.is_null() && !rules.settings.empty()) saved.take(rules.settings[0]);
  if (saved.kind != rules.kind || saved.features != rules.features || saved.merges != rules.merges ||
      (saved.deltas != Deltas::kNone && rules.deltas == Deltas::kNone) || saved.state_limit > 0) {
    return std::unexpected(fmt::format("the history to replay is for a {} with another description", saved.kind));
  }
  return Task{.rules = saved,
              .how = {.shrinking = options.shrink_time.value_or(std::chrono::milliseconds(0)),
                      .known = options.known,
                      .shrinks_saved = options.shrink_time.has_value()},
              .saved = *history};
}

std::expected<Task, std::string> search_task(Reconciler& reconciler, const Options& options) {
  // RapidCheck prints its seed when it is first asked, which would mislead if another one is used.
  const rc::detail::TestParams params =
      options.seed ? rc::detail::TestParams() : rc::detail::configuration().testParams;
  const Drawing drawing{
      options.histories.value_or(kHistoriesPerCase * std::min(params.maxSuccess, INT32_MAX / kHistoriesPerCase)),
      options.seed.value_or(params.seed), options.removals, options.crashes, options.large_histories};
  if (drawing.histories < 1)
    return std::unexpected(fmt::format("`histories` must be at least 1, not {}", drawing.histories));
  if (options.replicas < 1 || options.replicas > kMostReplicas)
    return std::unexpected(fmt::format("`replicas` must be from 1 to {}, not {}", kMostReplicas, options.replicas));
  const auto selection =
      select_searches(reconciler, {.replicas = std::max(2, options.replicas), .rising_times = options.rising_times});
  if (!selection) return std::unexpected(selection.error());
  if (selection->searches.size() != 1)
    return std::unexpected<std::string>("the description must have exactly one kind");
  Task task{selection->searches[0], {.known = options.known, .in_library = true}, drawing};
  task.rules.replicas = options.replicas;
  if (is_laws(task.rules.kind) && options.replicas == 1)
    return std::unexpected<std::string>("`replicas` must be at least 2 for the kind laws");
  if (params.disableShrinking) task.how.shrinking = {};
  task.how.shrinking = options.shrink_time.value_or(task.how.shrinking);
  if (options.first_only) task.how.max_failures = 1;
  return task;
}

std::expected<Task, std::string> task_for(Reconciler& reconciler, const Options& options) {
  if (options.timeout.count() < 1) return std::unexpected<std::string>("`timeout` must be above 0");
  return options.replay.empty() ? search_task(reconciler, options) : replay_task(reconciler, options);
}

// The option that replays a finding, as C++.
std::string replay_option(const History& history) {
  constexpr size_t kMaxBytes = 1 << 16;  // compilers need not accept longer literals
  const std::string text = to_file(history);
  if (text.size() > kMaxBytes) return "its `history` in the `findings` of the result, which is too long to print";
  return fmt::format(R"({{.replay = R"history({})history"}})", text.substr(0, text.size() - 1));
}

Result result_of(Report report, const Task& task, const Options& options) {
  for (Finding& finding : report.findings) {
    if (!task.saved || task.how.shrinks_saved) finding.replay = replay_option(finding.history);
    if (!task.saved && !options.seed) finding.again = fmt::format("RC_PARAMS=seed={}", task.drawing.seed);
  }
  Result result{.status = static_cast<Result::Status>(report.verdict()),
                .text = fmt::format("{}: {}\n{}", report.rules.kind, headline_of(report, "the type", "stopped"),
                                    plain_text(lines_of(report, kTextWidth))),
                .histories = report.tried};
  for (const Finding* finding : report.new_findings()) {
    const bool is_unchanged = task.saved && !task.how.shrinks_saved;
    result.findings.push_back({finding->name, is_unchanged ? options.replay : to_file(finding->history)});
  }
  return result;
}

// Copies are fast, and work for any updates, but a type's copies may share state. Rebuilding works for any type, but
// only if an update has the same effect each time. Both are tested by replaying a history in two ways.
class TwinsTest {
 public:
  TwinsTest(Values& values, Reconciler& reconciler, const Rules& rules)
      : values_(values), reconciler_(reconciler), rules_(rules) {
    rules_.replicas = std::max(2, rules.replicas);
  }

  bool copies_fail_at_once() {
    return fails_only_with(Values::Twins::kCopied, rules_,
                           {{.what = Step::Do::kUpdate, .number = 1},
                            {.what = Step::Do::kUpdate, .choice = 1, .number = 2},
                            {.what = Step::Do::kMerge, .replica = 1, .source = 1, .number = 3}});
  }
  bool copies_cause(const Finding& finding) {
    const bool repeats = finding.history.earlier.empty() && finding.repeats != Finding::Repeats::kNever;
    return repeats && fails_only_with(Values::Twins::kCopied, finding.history.rules, finding.history.steps);
  }
  bool can_rebuild() {
    const Step merge{.what = Step::Do::kMerge, .replica = 1}, read{.what = Step::Do::kRead, .replica = 1};
    return !fails_only_with(Values::Twins::kRebuiltForEachMerge, rules_,
                            {{Step::Do::kUpdate}, merge, read, {Step::Do::kRemove, 1, 1}, merge});
  }

 private:
  // Whether the history gets further if states are rebuilt.
  bool fails_only_with(Values::Twins twins, const Rules& rules, const std::vector<Step>& steps) {
    reconciler_.restart({.quiet = true, .impatient = true});
    const auto reached = [&](Values::Twins with) {
      values_.use(with);
      const Outcome outcome = replay(reconciler_, rules, steps);
      return outcome.failure ? outcome.steps.size() + outcome.failed_at_end : SIZE_MAX;
    };
    const size_t first = reached(twins);
    return first != SIZE_MAX && first < reached(Values::Twins::kRebuilt);
  }

  Values& values_;
  Reconciler& reconciler_;
  Rules rules_;
};

// Leaves `values` with the twins that gave the report. Returns nothing if neither sort of twins works.
std::optional<Report> run_with_sound_twins(Values& values, Reconciler& reconciler, const Task& task) {
  TwinsTest test(values, reconciler, task.rules);
  std::string failed_with_copies = values.functions().copy ? "a history" : "";
  if (values.functions().copy && !test.copies_fail_at_once()) {
    values.use(Values::Twins::kCopied);
    Report report = task.run(reconciler);
    const std::vector<const Finding*> findings = report.new_findings();
    const auto caused = std::ranges::find_if(findings, [&](const Finding* each) { return test.copies_cause(*each); });
    if (caused == findings.end() || !test.can_rebuild()) {
      values.use(Values::Twins::kCopied);
      return report;
    }
    failed_with_copies = fmt::format("a history ({})", (*caused)->smallest.failure->symptom);
  } else if (!test.can_rebuild()) {
    return std::nullopt;
  }
  values.use(Values::Twins::kRebuilt);
  Report report = task.run(reconciler);
  if (!failed_with_copies.empty()) {
    report.add_note(
        fmt::format("Copies of this type are not independent, or not complete: {} fails with them, but not "
                    "without them. So no copies were used.",
                    failed_with_copies));
  }
  if (report.verdict() == Verdict::kInvalid) {
    report.add_note(
        "States were rebuilt by repeating their updates. If those use random numbers, a clock or a global variable, "
        "give the adapter a `copy`.");
  }
  return report;
}

// The debugger then stops at a crash, and at breakpoints in the type.
void replay_in_debugger(Values& values, const Report& report, const Result& result) {
  for (const Finding* finding : report.new_findings()) {
    if (finding->smallest.failure->cause == Failure::Cause::kTimeout) continue;
    fmt::print(stderr, "{}A debugger is attached, so this is now replayed in this process: {}\n", result.text,
               finding->name);
    replay_exactly(values, finding->history);
    return;
  }
}

}  // namespace

Result check(Reconciler& reconciler, const Options& options) {
  const auto task = task_for(reconciler, options);
  return task ? result_of(task->run(reconciler), *task, options) : Result{.text = task.error() + "\n"};
}

Result check_values(Values& values, const Options& options) {
  const auto task = task_for(values, options);
  if (!task) return {.text = task.error() + "\n"};
  const bool has_threads = has_other_threads(), is_debugged = is_being_debugged();
  std::optional<Isolated> isolated;
  if (options.isolate.value_or(!has_threads && !(is_debugged && task->saved && !task->how.shrinks_saved)))
    isolated.emplace(values, options.timeout);
  // A forked child cannot make the calling test fail. So a failed EXPECT in the adapter throws, and becomes a finding.
  bool unused = false;
  bool& throws = &testing::FLAGS_gtest_throw_on_failure == nullptr ? unused : testing::FLAGS_gtest_throw_on_failure;
  const bool threw = std::exchange(throws, true);
  auto report = run_with_sound_twins(values, isolated ? static_cast<Reconciler&>(*isolated) : values, *task);
  throws = threw;
  if (!report) {
    return {.status = Result::Status::kUnknown,
            .text = task->rules.kind +
                    ": not tested, because the library cannot get two values in the same state\nThe type has no "
                    "independent copies, and repeating an update gives another state. Derive its IDs and times from "
                    "the update and the actor, or give the adapter a `copy`.\n"};
  }
  if (has_threads && !options.isolate)
    report->add_note("This process has several threads, so it was not forked, and a crash would have ended it.");
  Result result = result_of(*report, *task, options);
  if (isolated && is_debugged) replay_in_debugger(values, *report, result);
  return result;
}

}  // namespace harness::reconcile
