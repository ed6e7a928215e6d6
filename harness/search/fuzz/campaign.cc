#include "harness/search/fuzz/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <tuple>
#include <utility>

#include "harness/base/signals.h"
#include "harness/search/fuzz/causes.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/memory.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/seed_report.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/session/parallel/children.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/settings/calm_start.h"
#include "harness/settings/run_flags.h"

namespace harness {

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds kPollInterval{100};
constexpr milliseconds kSaveInterval{5'000};

bool is_in_range(uint64_t seed, const CampaignSettings& settings) {
  return settings.runs == 0 || seed - settings.first_seed < static_cast<uint64_t>(settings.runs);
}

std::expected<RunSettings, std::string> settings_of(uint64_t seed, const std::string& from,
                                                    const CampaignSettings& settings, const SearchStrategy& strategy) {
  return parse_origin(from).and_then(
      [&](const SeedOrigin& origin) { return settings_of_seed(settings.frame, strategy, seed, origin); });
}

// The work of one worker process: every `settings.jobs`th seed from `first` on. If the strategy learns, it runs only
// that seed, because the next one depends on what all workers have reported by then.
int search_seeds(const CampaignSettings& settings, const SearchStrategy& strategy, uint64_t first,
                 const SeedOrigin& origin, const EarlierFindings& earlier, const Report& report) {
  std::set<FailureClass> seen;
  const auto send = [&report](const SeedReport& each) { report(to_value(each)); };
  for (uint64_t seed = first; is_in_range(seed, settings); seed += static_cast<uint64_t>(settings.jobs)) {
    send({seed, SeedReport::Stage::kBegun});
    const SeedReport ended =
        run_seed(settings.frame, strategy, seed, origin, seed == settings.first_seed, earlier, seen, send);
    send(ended);
    if (ended.stage == SeedReport::Stage::kInterrupted || strategy.learns()) break;
  }
  return 0;
}

// The parent's side of the search: starts the workers and collects what they report.
class SeedSearch {
 public:
  SeedSearch(const CampaignSettings& settings, const SearchStrategy& strategy, const CampaignProgress& progress)
      : settings_(settings), strategy_(strategy), progress_(progress) {
    if (strategy.learns() && !settings.independent) memory_.emplace(settings.frame, strategy);
  }

  CampaignState run() {
    for (const std::string& goal : strategy_.goals(settings_.frame)) state_.coverage[goal] = 0;
    for (int i = 0; i < settings_.jobs; ++i) start_job(next_seed_++);
    while (children_.any_running() && !must_stop()) {
      for (const Children::Event& event : children_.poll(kPollInterval)) handle(event);
      const auto before = std::exchange(state_.search_time, Clock::now() - began_);
      naming_time_ +=
          (state_.search_time - before) * std::ranges::count_if(jobs_, [](const Job& job) { return !!job.unnamed; });
      if (settings_.first_only && !state_.found.empty() && !lower_seed_is_unfinished()) break;
      state_.naming.clear();
      for (const Job& job : jobs_) {
        if (job.unnamed) state_.naming.emplace(job.seed, job.unnamed->failures.front());
      }
      if (progress_) progress_(state_, nullptr);
      if (Clock::now() - saved_ >= kSaveInterval) save();
    }
    children_.kill_all();
    state_.naming.clear();
    for (const Job& job : jobs_) {
      if (job.unnamed && (state_.found.empty() || !settings_.first_only)) seed_done(*job.unnamed, job.origin);
    }
    keep_aborted_seed();
    if (cannot_run(1)) {
      CampaignState failed;
      failed.error = state_.why_aborted;
      failed.refused = is_refused_;
      state_ = failed;
    }
    save();
    return std::move(state_);
  }

 private:
  struct Job {
    uint64_t seed = 0;  // the seed that the worker runs now, or will run next
    bool playing = false;
    std::string earlier_crash = {};  // if the worker runs `seed` again to confirm a crash: how the first one ended
    SeedOrigin origin = {};
    std::shared_ptr<SeedReport> unnamed = nullptr;  // while it finds out which faults the failures of `seed` need
  };

  // Returns true if a seed below the lowest failing seed is unfinished. The search must then go on, so that its result
  // does not depend on which worker is fastest.
  bool lower_seed_is_unfinished() const {
    return state_.found.front().first_seed - settings_.first_seed > static_cast<uint64_t>(state_.consecutive_seeds);
  }

  // If only some seeds end with an error, the others are still worth running.
  bool cannot_run(int64_t tries) const { return state_.seeds >= tries && state_.aborted_seeds.size() == state_.seeds; }

  // Naming does not count, until it has taken as long as the search may.
  bool is_late() const {
    const auto naming = std::min<Clock::duration>(naming_time_ / settings_.jobs, settings_.time);
    return settings_.time.count() > 0 && Clock::now() - began_ >= settings_.time + naming;
  }

  bool must_stop() const {
    constexpr int64_t kTries = 3;
    if (cannot_run(kTries) && state_.consecutive_seeds >= kTries) return true;
    const auto is_confirming = [](const Job& job) { return !job.earlier_crash.empty() || job.unnamed; };
    return (is_late() && std::ranges::none_of(jobs_, is_confirming)) || Signals::interrupted() || state_.interrupted ||
           !state_.error.empty();
  }

  void save() {
    saved_ = Clock::now();
    if (!settings_.save) return;
    if (auto saved = settings_.save(state_); !saved && state_.error.empty()) state_.error = saved.error();
  }

  // Replays have a budget: a few failing seeds, and then one seed in sixteen. Beyond it, what looks like a finding of
  // this search counts as that. A name of --known is never trusted so, because a mistake would change the verdict.
  EarlierFindings earlier_findings() const {
    constexpr int64_t kFirstFew = 3, kThenOneIn = 16;
    EarlierFindings earlier{settings_.known, {}, settings_.first_class_only};
    for (const FoundClass& each : state_.known) earlier.named.lines.push_back(to_text(each.failure));
    for (const FoundClass& each : state_.found) {
      earlier.named.lines.push_back(to_text(each.failure));
      if (replayed_seeds_ >= kFirstFew + state_.seeds / kThenOneIn) earlier.trusted.push_back(each.failure);
    }
    return earlier;
  }

  void start_job(uint64_t seed, const std::string& earlier_crash = "") {
    if (!is_in_range(seed, settings_)) return;
    const SeedOrigin origin = seed == settings_.first_seed ? settings_.from
                              : memory_                    ? memory_->choose(seed)
                                                           : SeedOrigin();
    const EarlierFindings earlier = earlier_findings();
    children_.start(
        [&](const Report& report) { return search_seeds(settings_, strategy_, seed, origin, earlier, report); });
    jobs_.push_back({seed, false, earlier_crash, origin});
  }

  void handle(const Children::Event& event) {
    using enum SeedReport::Stage;
    Job& job = jobs_.at(event.child);
    if (event.ended) return worker_exited(std::exchange(job, {}), *event.ended);
    const SeedReport report = seed_report_in(event.report);
    job.seed = report.seed;
    job.playing = report.stage == kBegun || report.stage == kNaming;
    if (report.stage != kInterrupted)
      job.unnamed = report.stage == kNaming ? std::make_shared<SeedReport>(report) : nullptr;
    if (report.stage == kInterrupted) {
      state_.interrupted = true;
    } else if (report.stage == kFailed || report.stage == kRefused) {
      seed_aborted(report, job.origin);
    } else if (report.stage == kDone) {
      if (!job.earlier_crash.empty()) return lose_worker(job.earlier_crash, job.seed);
      seed_done(report, job.origin);
    }
  }

  void seed_aborted(const SeedReport& report, const SeedOrigin& origin) {
    count_seed(report.seed, false);
    state_.aborted_seeds.add(report.seed);
    if (state_.aborted_seeds.ranges().begin()->first != report.seed) return;
    is_refused_ = report.stage == SeedReport::Stage::kRefused;
    state_.why_aborted = fmt::format("seed {}: {}", report.seed, report.error);
    state_.aborted_from = to_text(origin);
  }

  // Seeds keep no files, so the lowest one that has ended with an error runs again.
  void keep_aborted_seed() {
    if (state_.aborted_seeds.empty() || is_refused_ || settings_.directory.empty() || Signals::interrupted()) return;
    const std::filesystem::path folder = settings_.directory / "error";
    Children children;
    children.start([&](const Report&) {
      const auto run =
          settings_of(state_.aborted_seeds.ranges().begin()->first, state_.aborted_from, settings_, strategy_);
      if (run) keep_failed_run(*run, strategy_.system(), folder);
      return 0;
    });
    while (children.any_running()) children.poll(kPollInterval);
    if (std::error_code ignored; std::filesystem::exists(folder, ignored))
      state_.why_aborted += fmt::format("\nIts faults and its logs are in {}", shown(folder));
  }

  void seed_done(const SeedReport& report, const SeedOrigin& origin) {
    const uint64_t seed = report.seed;
    count_seed(seed, !std::ranges::all_of(report.failures, std::bind_front(&KnownFindings::has, &settings_.known)));
    for (size_t rank = 0; rank < report.failures.size(); ++rank) {
      FoundClass found = first_seen(report.failures[rank], seed);
      found.rank = rank;
      found.from = to_text(origin);
      if (!report.crashes.empty()) found.crash = report.crashes[rank];
      if (!report.needed_faults.empty()) found.needed_faults = report.needed_faults[rank];
      count_failure(found);
    }
    replayed_seeds_ += report.processor_times.contains("replays") ? 1 : 0;
    state_.continued_seeds += origin.empty() ? 0 : 1;
    if (memory_) memory_->learn(seed, origin, report.moments);
    for (const auto& [goal, seeds] : report.coverage) state_.coverage[goal] += seeds;
    state_.virtual_time += report.virtual_time;
    for (const auto& [account, time] : report.processor_times) {
      state_.processor_times[account].used += time.used;
      state_.processor_times[account].starts += time.starts;
    }
    for (const auto& [guarantee, evidence] : report.evidence) {
      state_.evidence[guarantee].tested += evidence.tested;
      state_.evidence[guarantee].add_untested(evidence);
    }
    if (!report.why_unknown.empty()) {
      if (state_.unknown_seeds.empty()) state_.why_unknown = fmt::format("seed {}, {}", seed, report.why_unknown);
      state_.unknown_seeds.add(seed);
    }
    if (!report.difference.empty() && state_.difference.empty())
      state_.difference = fmt::format("seed {}: {}", seed, report.difference);

    for (const std::string& each : report.not_tested) ++state_.not_tested[each];
    for (const std::string& each : report.injected) ++state_.injected[each];
    for (const std::string& each : report.reached) ++state_.reached[each];
    for (const std::string& path : report.protected_from_removal) ++state_.protected_from_removal[path];
    for (const std::string& path : report.protected_from_change) ++state_.protected_from_change[path];
  }

  // An exit in the middle of a seed is a failure of the store if the store can cause it, and if the seed ends a second
  // worker in the same way. A new worker then continues with the seeds after it.
  void worker_exited(const Job& job, const ChildResult& worker) {
    if (job.unnamed) seed_done(*job.unnamed, job.origin);
    if (worker.end == ChildResult::End::kInterrupted) return;
    if (!job.playing && worker.signal == 0) {
      if (strategy_.learns() && !is_late()) start_job(next_seed_++);
      return;
    }
    const std::string how = worker.signal == 0 ? "exit" : signal_name(worker.signal);
    const std::optional<FailureClass> crash = strategy_.failure_of(worker);
    const bool differs = !job.earlier_crash.empty() && job.earlier_crash != how;
    if (!job.playing || !crash || differs) return lose_worker(how, job.seed);
    if (job.earlier_crash.empty() && std::ranges::count(state_.found, *crash, &FoundClass::failure) == 0)
      return start_job(job.seed, how);
    count_seed(job.seed, true);
    count_failure(first_seen(*crash, job.seed, "this seed crashes the worker process that runs it"));
    start_job(job.seed + static_cast<uint64_t>(settings_.jobs));
  }

  void lose_worker(const std::string& how, uint64_t seed) {
    state_.error =
        fmt::format("a search worker was killed by {} at seed {}. This says nothing about the store. {}", how, seed,
                    how == signal_name(SIGKILL)
                        ? "If the machine ran out of memory, search again with fewer --jobs"
                        : "Unless another program sent that signal, this is a bug in the harness or in a plug-in");
  }

  void count_seed(uint64_t seed, bool failed) {
    ++state_.seeds;
    if (failed) ++state_.failed_seeds;
    finished_.add(seed - settings_.first_seed);
    const auto [first, last] = *finished_.ranges().begin();
    if (first == 0) state_.consecutive_seeds = static_cast<int64_t>(last + 1);
  }

  FoundClass first_seen(const FailureClass& failure, uint64_t seed, const std::string& problem = "") const {
    FoundClass found{failure, {}, seed, 0, state_.seeds, std::nullopt, problem, {}};
    found.seeds.add(seed);
    return found;
  }

  void count_failure(const FoundClass& found) {
    add_found(settings_.known.has(found.failure) ? state_.known : state_.found, found);
  }

  const CampaignSettings& settings_;
  const SearchStrategy& strategy_;
  const CampaignProgress& progress_;
  const Clock::time_point began_ = Clock::now();
  Clock::time_point saved_ = began_;
  std::optional<SearchMemory> memory_;
  uint64_t next_seed_ = settings_.first_seed;  // for a new worker
  Children children_;
  std::vector<Job> jobs_;           // the job of each worker process, indexed by the worker's id
  SeedSet finished_;                // the finished seeds, stored as offsets from the first seed
  Clock::duration naming_time_{0};  // of all workers together
  int64_t replayed_seeds_ = 0;      // to name their failures
  bool is_refused_ = false;         // state_.why_aborted says that the nodes cannot be simulated
  CampaignState state_;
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
  auto run = settings_of(found.first_seed, found.from, settings, strategy);
  if (!run) return std::unexpected(run.error());
  if (!found.needed_faults) return with_needed_faults(*run, found.failure, strategy.system());
  return nemesis::parse_schedule(*found.needed_faults).transform([&](const nemesis::Schedule& needed) {
    run->given_faults = needed.faults;
    run->given_tour = needed.tour;
    return NamedFinding{found.failure, *run};
  });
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
  if (result) return report(report_of(result->smallest, result->smallest.interrupted));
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
    if (played && std::ranges::count(played->failures, failure.symptom()) > 0) return;
    std::error_code ignored;
    std::filesystem::remove_all(found.folder, ignored);
  }
}

// Shrinking runs in a child process, because a candidate schedule may crash the process that runs it.
void shrink_class(FoundClass& found, const CampaignSettings& settings, const SearchStrategy& strategy, bool shrinks,
                  const std::function<void()>& show_progress) {
  Children children;
  const auto work = [&](const Report& report) {
    if (shrinks) shrink_and_report(found, settings, strategy, report);
    if (std::error_code ignored; !found.folder.empty() && !std::filesystem::exists(found.folder, ignored))
      keep_unshrunk(found, settings, strategy);
    return 0;
  };
  children.start(work, {.interrupted_once = !Signals::interrupted()});
  bool is_complete = false;
  while (children.any_running()) {
    for (const Children::Event& event : children.poll(kPollInterval)) {
      if (event.report.is_map()) found.smallest = smallest_in(event.report);
      if (event.report.is_string()) found.problem = event.report.string();
      is_complete = event.ended && event.ended->signal == 0 && event.ended->exit_code == 0;
      if (event.ended && event.ended->signal != 0)
        found.problem = "the process that was shrinking it was killed by " + signal_name(event.ended->signal);
    }
    show_progress();
  }
  // The child may have been ended while it wrote the files of its last run.
  if (found.smallest && !is_complete && !found.folder.empty()) {
    if (auto kept = keep_schedule(found.smallest->schedule, found.folder); !kept) found.problem = kept.error();
  }
  if (std::error_code ignored; !std::filesystem::exists(found.folder, ignored)) found.folder.clear();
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

void add_found(std::vector<FoundClass>& all, const FoundClass& found) {
  const auto before = [](const FoundClass& a, const FoundClass& b) {
    return std::tie(a.first_seed, a.rank) < std::tie(b.first_seed, b.rank);
  };
  const auto known = std::ranges::find_if(all, [&](const FoundClass& each) {
    return covers(each.failure, found.failure) || covers(found.failure, each.failure);
  });
  if (known == all.end()) {
    all.push_back(found);
  } else {
    FoundClass other = found;
    // The name that says more wins, with the seed that shows it.
    const bool is_same = to_text(found.failure) == to_text(known->failure);
    if (is_same ? before(found, *known) : is_better_name(found.failure, known->failure)) {
      std::swap(*known, other);
      known->found_after = other.found_after;
    }
    known->seeds.add(other.seeds);
  }
  std::stable_sort(all.begin(), all.end(), before);
}

std::string folder_name(const std::vector<FoundClass>& all, const FoundClass& found) {
  const std::string name = to_folder(found.failure);
  const auto earlier = std::count_if(all.begin(), std::ranges::find(all, found.failure, &FoundClass::failure),
                                     [&name](const FoundClass& each) { return to_folder(each.failure) == name; });
  return earlier == 0 ? name : fmt::format("{}-{}", name, earlier + 1);
}

CampaignState run_campaign(const CampaignSettings& settings, const SearchStrategy& strategy,
                           const CampaignProgress& progress) {
  CampaignState state = SeedSearch(settings, strategy, progress).run();
  if (settings.first_class_only && !state.found.empty()) state.found.resize(1);
  state.stopped_at_first = settings.first_only && !state.found.empty();
  shrink_found(state, settings, strategy, progress);
  return state;
}

void shrink_found(CampaignState& state, const CampaignSettings& settings, const SearchStrategy& strategy,
                  const CampaignProgress& progress) {
  const bool wanted = settings.shrink_time.count() > 0 && !state.interrupted;
  for (FoundClass& found : state.found) {
    if (!found.problem.empty() || (!wanted && settings.directory.empty())) continue;
    if (!settings.directory.empty()) found.folder = settings.directory / folder_name(state.found, found);
    shrink_class(found, settings, strategy, wanted && state.difference.empty() && !Signals::interrupted(), [&] {
      if (progress && wanted) progress(state, &found);
    });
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
  if (std::ranges::count(first->failures, failure.symptom()) == 0 && !first->said.empty()) {
    const std::string difference =
        first_difference(failing, system, first->said, after_real_time(std::chrono::hours(1)));
    if (!difference.empty())
      return std::unexpected("the program behaves differently when a run is repeated: " + difference);
  }
  if (first->failures.empty())
    return std::unexpected(std::string("the run does not fail, so there is nothing to shrink"));
  const auto fails = [&](const Played& played) { return std::ranges::count(played.failures, failure.symptom()) > 0; };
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
  const bool keeps_effects = !failure.title.empty() && has_effects_of(failure, failing, *first);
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

  ShrinkResult result{with_short_header(shrunk), ""};
  const Signals::LastWork last_work;  // an interrupted shrink also leaves a complete run
  const auto small = play_and_keep(shrunk.settings, system, failure, directory, !shrunk.unfinished);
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
