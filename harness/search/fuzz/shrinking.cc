// The second half of a search: shrinks one run of each finding, and keeps its files.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/base/signals.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/causes.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/parallel/children.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/settings/calm_start.h"
#include "harness/settings/run_flags.h"

namespace harness {
namespace {

// After ctrl-C, all findings together get a few seconds in which to run once more for their files.
class LastSeconds {
 public:
  bool are_over() {
    if (!end_ && Signals::interrupted()) end_ = std::chrono::steady_clock::now() + std::chrono::seconds(3);
    return end_ && std::chrono::steady_clock::now() > *end_;
  }

 private:
  std::optional<std::chrono::steady_clock::time_point> end_;
};

std::optional<Millis> time_of_failure(const checkers::Witness& witness, const checkers::History& history) {
  const auto crash = std::ranges::find_if(history.exits, [&](const checkers::NodeExit& each) {
    return !each.expected && witness.replicas == std::vector{each.node};
  });
  if (witness.family() == checkers::Family::kNodeFailure && crash != history.exits.end())
    return std::chrono::ceil<Millis>(crash->time);
  if (witness.events.empty()) return std::nullopt;
  return std::chrono::ceil<Millis>(history.events.at(static_cast<size_t>(std::ranges::max(witness.events))).time);
}

checkers::Value report_of(const Smallest& smallest, bool interrupted) {
  return checkers::Map{{"lines_before", static_cast<int64_t>(smallest.lines_before)},
                       {"lines_after", static_cast<int64_t>(smallest.lines_after)},
                       {"runs", smallest.runs},
                       {"nanoseconds", smallest.time.count()},
                       {"unfinished", smallest.unfinished || interrupted},
                       {"interrupted", interrupted},
                       {"schedule", nemesis::to_text(smallest.schedule)}};
}

Smallest smallest_in(const checkers::Value& report) {
  return {{.lines_before = static_cast<size_t>(report["lines_before"].integer()),
           .lines_after = static_cast<size_t>(report["lines_after"].integer()),
           .runs = static_cast<int>(report["runs"].integer()),
           .time = std::chrono::nanoseconds(report["nanoseconds"].integer()),
           .unfinished = report["unfinished"].boolean(),
           .interrupted = report["interrupted"].boolean()},
          nemesis::parse_schedule(report["schedule"].string()).value_or(nemesis::Schedule{})};
}

// The first run with this finding. Shrinking must not end at another bug with the same anomaly, so the run has only the
// faults that this one needs.
std::expected<NamedFinding, std::string> first_run_of(const FoundClass& found, const CampaignSettings& settings,
                                                      const SearchStrategy& strategy) {
  auto run = settings_of_seed(found.first_seed, found.from, settings, strategy);
  if (!run) return std::unexpected(run.error());
  if (!found.needed_faults) return with_needed_faults(*run, found.failure, strategy.system());
  return NamedFinding{found.failure, found.needed_faults->applied_to(*run)};
}

// Runs in a child process, and shrinks one class of failure. Reports each smaller schedule, and may end with a text
// that says what went wrong. Every schedule but the last is marked as interrupted, because it is what remains if this
// process is killed.
void shrink_and_report(const FoundClass& found, const CampaignSettings& settings, const SearchStrategy& strategy,
                       const Report& report) {
  const auto result = first_run_of(found, settings, strategy).and_then([&](const NamedFinding& needed) {
    return shrink_run(needed.run, strategy, needed.failure, settings.shrink_time, found.folder,
                      [&](const Smallest& so_far) { report(report_of(so_far, true)); });
  });
  if (result) {
    checkers::Value last = report_of(result->smallest, result->smallest.interrupted);
    if (!found.failure.needs) last.set("failure", to_value(result->failure));
    return report(last);
  }
  if (!Signals::interrupted()) report(result.error());
}

// Keeps a whole run of a finding that was not shrunk, also after ctrl-C. A program that does not repeat itself may need
// a few tries to fail again.
void keep_unshrunk(const FoundClass& found, const CampaignSettings& settings, const SearchStrategy& strategy) {
  constexpr int kTries = 3;
  const auto run = first_run_of(found, settings, strategy);
  if (!run) return;
  const auto& [failure, needed] = *run;
  for (int i = 0; i < kTries; ++i) {
    const Signals::LastWork last_work;
    const auto played = play_and_keep(needed, strategy.system(), failure, found.folder);
    if (played && std::ranges::count(played->failures, failure.as_checked()) > 0) return;
    std::error_code ignored;
    std::filesystem::remove_all(found.folder, ignored);
  }
}

// Shrinking runs in a child process, because a candidate schedule may crash the process that runs it.
void shrink_class(FoundClass& found, const CampaignSettings& settings, const SearchStrategy& strategy, bool shrinks,
                  LastSeconds& last_seconds, const std::function<void()>& show_progress) {
  Children children;
  const auto work = [&](const Report& report) {
    if (shrinks) shrink_and_report(found, settings, strategy, report);
    if (std::error_code ignored; !found.folder.empty() && !std::filesystem::exists(found.folder, ignored))
      keep_unshrunk(found, settings, strategy);
    return 0;
  };
  children.start(work, {.interrupted_once = !Signals::interrupted()});
  bool is_complete = false;
  while (children.any_running() && !last_seconds.are_over()) {
    for (const Children::Event& event : children.poll(Millis(100))) {
      if (event.report.is_map()) found.smallest = smallest_in(event.report);
      if (event.report["failure"].is_map()) found.failure = failure_in(event.report["failure"]);
      if (event.report.is_string()) found.problem = event.report.string();
      is_complete = event.ended && event.ended->signal == 0 && event.ended->exit_code == 0;
      if (event.ended && event.ended->signal != 0)
        found.problem = "the process that was shrinking it was killed by " + signal_name(event.ended->signal);
    }
    show_progress();
  }
  children.kill_all();
  // The child may have been ended while it wrote the files of its last run.
  if (found.smallest && !is_complete && !found.folder.empty()) {
    if (auto kept = keep_schedule(found.smallest->schedule, found.folder); !kept) found.problem = kept.error();
  } else if (std::error_code ignored;
             !is_complete && !std::filesystem::exists(found.folder / "schedule.txt", ignored)) {
    std::filesystem::remove_all(found.folder, ignored);
  }
}

// If there was no time to run a finding once more, its schedule still replays it.
void keep_at_least_schedule(FoundClass& found) {
  if (std::error_code ignored; found.folder.empty() || std::filesystem::exists(found.folder, ignored)) return;
  const auto keep = [&found] {
    const auto schedule = nemesis::parse_schedule(found.schedule);
    return schedule && keep_schedule(*schedule, found.folder);
  };
  if (!Signals::interrupted() || found.schedule.empty() || !keep()) found.folder.clear();
}

}  // namespace

std::vector<nemesis::OperationEvent> lines_of_events(const std::vector<int64_t>& events,
                                                     const checkers::History& history,
                                                     const nemesis::Schedule& schedule) {
  std::vector<nemesis::OperationEvent> lines;
  std::map<int64_t, size_t> begun;  // for each process, the index of its latest operation in the schedule
  size_t next = 0;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess) continue;
    if (event.type == checkers::EventType::kInvoke) {
      begun.erase(event.process);
      if (!checkers::is_of_main_phase(event)) continue;
      begun[event.process] = next++;
    }
    const auto line = begun.find(event.process);
    if (line == begun.end() || line->second >= schedule.operations.size()) continue;
    if (std::find(events.begin(), events.end(), event.index) != events.end()) {
      lines.push_back(schedule.operations[line->second]);
    }
  }
  return lines;
}

void shrink_found(CampaignState& state, const CampaignSettings& settings, const SearchStrategy& strategy,
                  const CampaignProgress& progress) {
  const bool wanted = settings.shrink_time.count() > 0 && !state.interrupted;
  LastSeconds last_seconds;
  for (FoundClass& found : state.found) {
    if (!found.problem.empty() || (!wanted && settings.directory.empty())) continue;
    if (!settings.directory.empty()) found.folder = settings.directory / folder_name(state.found, found);
    const auto show_progress = [&] {
      if (progress && wanted) progress(state, &found);
    };
    const bool shrinks = wanted && state.difference.empty() && !Signals::interrupted();
    if (!last_seconds.are_over()) shrink_class(found, settings, strategy, shrinks, last_seconds, show_progress);
    keep_at_least_schedule(found);
  }
  state.interrupted = state.interrupted || Signals::interrupted();
}

std::expected<ShrinkResult, std::string> shrink_run(const RunSettings& failing, const SearchStrategy& strategy,
                                                    const FailureClass& failure, Millis most_time,
                                                    const std::filesystem::path& directory,
                                                    const std::function<void(const Smallest&)>& progress) {
  const System& system = strategy.system();
  auto first = play(failing, system);
  if (!first) return std::unexpected(first.error().message);
  if (std::ranges::count(first->failures, failure.as_checked()) == 0 && !first->said.empty()) {
    const std::string difference =
        first_difference(failing, system, first->said, after_real_time(std::chrono::hours(1)));
    if (!difference.empty())
      return std::unexpected("the program behaves differently when a run is repeated: " + difference);
  }
  if (first->failures.empty())
    return std::unexpected(std::string("the run does not fail, so there is nothing to shrink"));
  const auto fails = [&](const Played& played) {
    return std::ranges::count(played.failures, failure.as_checked()) > 0;
  };
  if (!fails(*first))
    return std::unexpected(fmt::format("the run does not reproduce the failure {}", to_text(failure)));

  const checkers::Witness witness = first_witness(failure, first->judgement);
  const nemesis::Schedule original = executed_schedule(failing, first->history, first->faults);
  ShrinkOptions options = strategy.shrink_options(failing);
  options.most_time = most_time;
  options.suspect = witness.key;
  for (const nemesis::Outline& each : failing.episodes)
    options.episodes.push_back(each.from + calm_start_of(failing).length);
  options.failed_at = time_of_failure(witness, first->history);
  options.is_outage = is_outage(failure);
  options.actual_faults = at_their_actual_times(original.faults, first->history);
  options.proof = lines_of_events(witness.events, first->history, original);
  RunSettings settings = failing;
  settings.time_limit = main_phase_length(failing);
  settings.schedule = original;
  settings.wants_tour = false;
  // Reset the settings for generating operations, because the schedule now lists every operation. Keep the number of
  // items per cart if each item is stored under its own key: a read needs that number to fetch all items.
  settings.keys = 0;
  settings.rate = options.usual.rate;
  settings.nemesis_interval = options.usual.nemesis_interval;
  settings.shape = {.items =
                        settings.cluster.cart_layout == workloads::CartLayout::kSegregated ? settings.shape.items : 0};
  settings.cluster.spares = spares_needed(settings);
  const bool keeps_effects = has_effects_of(failure, failing, *first);
  const StillFails still_fails = [&](const RunSettings& candidate) {
    if (!validate(candidate, system)) return false;
    const auto played = play(candidate, system, {.only = failure.checker});
    return played && fails(*played) && (!keeps_effects || has_effects_of(failure, candidate, *played));
  };
  const std::string no_replay = "the failure did not recur when the run's schedule was replayed";
  if (!options.runs_are_slow && !still_fails(settings)) return std::unexpected(no_replay);
  const auto with_short_header = [&system](const Shrunk& shrunk) {
    Smallest smallest{shrunk, *shrunk.settings.schedule};
    smallest.schedule.header = header_of(telling_flags(shrunk.settings, system));
    return smallest;
  };
  const auto keep = [&directory](const nemesis::Schedule& schedule) {
    return directory.empty() ? std::expected<void, std::string>() : keep_schedule(schedule, directory);
  };
  auto kept = keep(original);
  if (kept && !directory.empty()) kept = write_file(directory / "original.txt", nemesis::to_text(original));
  if (!kept) return std::unexpected(kept.error());
  const Shrunk shrunk = shrink(settings, still_fails, options, [&](const Shrunk& so_far) {
    const Smallest smallest = with_short_header(so_far);
    if (progress) progress(smallest);
    (void)keep(smallest.schedule);  // a lasting error shows at the end
  });

  // Slow runs are named before they are shrunk. Where time was short, naming must not take longer than shrinking did.
  constexpr int kRunsOfNaming = 40;
  const bool can_name = !options.runs_are_slow && (!shrunk.unfinished || shrunk.runs >= kRunsOfNaming);
  ShrinkResult result{can_name ? with_needs(failure, shrunk.settings, system) : failure, with_short_header(shrunk), ""};
  const Signals::LastWork last_work;  // an interrupted shrink also leaves a complete run
  const auto small = play_and_keep(shrunk.settings, system, result.failure, directory, !shrunk.unfinished);
  if (small && options.runs_are_slow && !fails(*small)) return std::unexpected(no_replay);
  if (small) {
    result.explanation = first_witness(failure, small->judgement).proof.str("\n");
    if (!directory.empty()) kept = replace_file(directory / "schedule.txt", nemesis::to_text(result.smallest.schedule));
  } else if (Signals::interrupted()) {
    result.smallest.interrupted = result.smallest.unfinished = true;
    kept = keep(result.smallest.schedule);
  } else {
    return std::unexpected(small.error());
  }
  if (!kept) return std::unexpected(kept.error());
  return result;
}

}  // namespace harness
