#include "harness/search/fuzz/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <tuple>
#include <utility>

#include "harness/base/signals.h"
#include "harness/search/fuzz/ageing.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/memory.h"
#include "harness/search/fuzz/seed_report.h"
#include "harness/session/parallel/children.h"
#include "harness/session/results/store.h"

namespace harness {

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds kPollInterval{100};
constexpr milliseconds kSaveInterval{5'000};

bool is_in_range(uint64_t seed, const CampaignSettings& settings) {
  return settings.runs == 0 || seed - settings.first_seed < static_cast<uint64_t>(settings.runs);
}

// The work of one worker process: every `settings.jobs`th seed from `first` on. If the strategy learns, it runs only
// that seed, because the next one depends on what all workers have reported by then.
int search_seeds(const CampaignSettings& settings, const SearchStrategy& strategy, uint64_t first,
                 const SeedOrigin& origin, const EarlierFindings& earlier, bool may_replay, const Report& report) {
  std::set<FailureClass> seen;
  const auto send = [&report](const SeedReport& each) { report(to_value(each)); };
  for (uint64_t seed = first; is_in_range(seed, settings); seed += static_cast<uint64_t>(settings.jobs)) {
    send({seed, SeedReport::Stage::kBegun});
    const SeedReport ended =
        run_seed(settings.frame, strategy, seed, origin, seed == settings.first_seed, earlier, may_replay, seen, send);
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
    while ((children_.any_running() || !waiting_.empty()) && !must_stop()) {
      if (!children_.any_running()) age_and_go_on();
      for (const Children::Event& event : children_.poll(kPollInterval)) handle(event);
      const auto before = std::exchange(state_.search_time, Clock::now() - began_);
      naming_time_ +=
          (state_.search_time - before) * std::ranges::count_if(jobs_, [](const Job& job) { return !!job.unnamed; });
      if (settings_.first_only && !state_.found.empty() && !lower_seed_is_unfinished()) break;
      state_.naming.clear();
      for (const Job& job : jobs_) {
        if (job.unnamed) state_.naming.emplace(job.seed, job.unnamed->failures.front().as_checked());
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

  EarlierFindings earlier_findings() const {
    EarlierFindings earlier{settings_.known};
    for (const FoundClass& each : state_.found) earlier.found.push_back(each.failure);
    return earlier;
  }

  // Replays may do a third as much work as the seeds. Beyond that, what looks like a new finding of this search counts
  // as that. A known name is never trusted so, because a mistake would change the verdict.
  bool may_replay() const { return work_of_replays_ * 3 <= work_; }

  // This process ages the store, so that all later workers inherit its data.
  void age_and_go_on() {
    state_.is_ageing = true;
    age_store(settings_.frame, strategy_, [this] {
      if (progress_) progress_(state_, nullptr);
      return is_late();
    });
    state_.is_ageing = false;
    for (const uint64_t seed : std::exchange(waiting_, {})) start_job(seed);
  }

  void start_job(uint64_t seed, const std::string& earlier_crash = "") {
    if (!is_in_range(seed, settings_)) return;
    if (needs_ageing(settings_.frame, seed) || !waiting_.empty()) return waiting_.push_back(seed);
    const SeedOrigin origin = seed == settings_.first_seed ? settings_.from
                              : memory_                    ? memory_->choose(seed)
                                                           : SeedOrigin();
    const EarlierFindings earlier = earlier_findings();
    children_.start([&](const Report& report) {
      return search_seeds(settings_, strategy_, seed, origin, earlier, may_replay(), report);
    });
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
          settings_of_seed(state_.aborted_seeds.ranges().begin()->first, state_.aborted_from, settings_, strategy_);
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
      found.schedule = report.schedule;
      if (!report.crashes.empty()) found.crash = report.crashes[rank];
      if (!report.needed_faults.empty()) found.needed_faults = report.needed_faults[rank];
      count_failure(found);
    }
    work_ += report.work;
    work_of_replays_ += report.work_of_replays;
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
    if (job.unnamed) return start_job(job.seed + static_cast<uint64_t>(settings_.jobs));  // it has counted as failed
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
  std::vector<uint64_t> waiting_;              // the seeds that wait until the store is aged
  Children children_;
  std::vector<Job> jobs_;                    // the job of each worker process, indexed by the worker's id
  SeedSet finished_;                         // the finished seeds, stored as offsets from the first seed
  Clock::duration naming_time_{0};           // of all workers together
  uint64_t work_ = 0, work_of_replays_ = 0;  // as in SeedReport, of all seeds
  bool is_refused_ = false;                  // state_.why_aborted says that the nodes cannot be simulated
  CampaignState state_;
};

}  // namespace

std::expected<RunSettings, std::string> settings_of_seed(uint64_t seed, const std::string& from,
                                                         const CampaignSettings& settings,
                                                         const SearchStrategy& strategy) {
  return parse_origin(from).and_then(
      [&](const SeedOrigin& origin) { return settings_of_seed(settings.frame, strategy, seed, origin); });
}

void add_found(std::vector<FoundClass>& all, const FoundClass& found) {
  const auto before = [](const FoundClass& a, const FoundClass& b) {
    return std::tie(a.first_seed, a.rank) < std::tie(b.first_seed, b.rank);
  };
  const auto known = std::ranges::find_if(all, std::bind_front(have_same_name, found.failure), &FoundClass::failure);
  if (known == all.end()) {
    all.push_back(found);
  } else {
    FoundClass other = found;
    if (before(found, *known)) {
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

}  // namespace harness
