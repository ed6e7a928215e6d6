#include "harness/search/shrink/trial.h"

#include <algorithm>
#include <cassert>

#include "harness/base/signals.h"
#include "harness/search/shrink/legal.h"
#include "harness/settings/run_flags.h"
#include "nemesis/conditions.h"

namespace harness::shrinking {
namespace {

constexpr Millis kShortWait{5'000};

Schedule schedule_of(const Lines& lines, const RunSettings& settings) {
  Schedule schedule;
  schedule.tour = tour_of(settings);
  for (const Line& line : lines) {
    if (const auto* operation = std::get_if<OperationEvent>(&line)) {
      schedule.operations.push_back(*operation);
    } else {
      schedule.faults.push_back(std::get<FaultEvent>(line));
    }
  }
  return schedule;
}

std::string text_of(const RunSettings& settings) {
  return schedule_header(settings) + "\n" + nemesis::to_text(*settings.schedule);
}

}  // namespace

Millis at(const Line& line) {
  return std::visit([](const auto& event) { return event.at; }, line);
}

Lines lines_in(const Schedule& schedule) {
  Lines lines(schedule.faults.begin(), schedule.faults.end());
  lines.insert(lines.end(), schedule.operations.begin(), schedule.operations.end());
  std::stable_sort(lines.begin(), lines.end(), [](const Line& a, const Line& b) { return at(a) < at(b); });
  return lines;
}

Trial::Trial(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
             const std::function<void(const Shrunk&)>& progress)
    : still_fails_(still_fails), options_(options), progress_(progress), original_(failing) {
  assert(failing.schedule && failing.concurrency > 0 && "the settings are valid, and list their lines");
  lines_ = lines_in(*failing.schedule);
  original_.schedule = schedule_of(lines_, failing);
  settings_ = best_ = original_;
  so_far_.lines_before = lines_.size();
  if (progress_) progress_(result());
}

void Trial::try_short_wait() {
  if (options_.keeps_convergence_limit || settings_.convergence_limit <= kShortWait) return;
  short_wait_ = true;
  short_wait_ = attempt(lines_);
}

// Makes the current run the result, if it also fails with the full wait.
void Trial::confirm() {
  if (misled_ || text_of(settings_) == text_of(best_)) return;
  if (short_wait_) {
    if (Signals::interrupted()) return;
    ++so_far_.runs;
    misled_ = !still_fails_(settings_);
    if (misled_) return;
  }
  assert(lines_.size() <= lines_of(*best_.schedule) && "the result never grows");
  best_ = settings_;
  if (progress_) progress_(result());
}

bool Trial::finish() {
  confirm();
  if (!std::exchange(misled_, false)) return true;
  short_wait_ = false;
  go_back_to(best_);
  return false;
}

void Trial::go_back_to(RunSettings earlier) {
  settings_ = std::move(earlier);
  lines_ = lines_in(*settings_.schedule);
}

Shrunk Trial::result() const {
  assert(best_.convergence_limit == original_.convergence_limit && "only candidates get the short wait");
  assert(best_.nodes <= original_.nodes && best_.time_limit <= original_.time_limit);
  Shrunk shrunk{so_far_, best_};
  shrunk.lines_after = lines_of(*best_.schedule);
  shrunk.time = Clock::now() - began_;
  shrunk.interrupted = Signals::interrupted();
  shrunk.unfinished = shrunk.interrupted || (spent() && shrunk.lines_after > kFew);
  return shrunk;
}

bool Trial::spent() const { return so_far_.runs >= options_.most_runs || Clock::now() - began_ > options_.most_time; }
bool Trial::over() const { return misled_ || spent() || Signals::interrupted(); }

RunSettings Trial::as_it_is_tried(RunSettings settings) const {
  if (short_wait_) settings.convergence_limit = kShortWait;
  return settings;
}

bool Trial::attempt(RunSettings settings, Lines lines) {
  assert(lines_.size() == lines_of(*settings_.schedule) && "`lines_` is the schedule of `settings_`");
  assert(lines.size() <= lines_.size() && "no step adds a line, so shrinking ends");
  assert(std::ranges::is_sorted(lines, {}, at) && "the runner executes lines in their order");
  if (over()) return false;
  settings.schedule = schedule_of(lines, settings);
  // The same number of spare hosts as `harness run --schedule` would use.
  settings.cluster.spares = spares_needed(settings);
  if (!why_illegal(settings, original_, options_.min_nodes).empty()) return false;
  if (options_.is_outage && nemesis::leaves_disk_error(settings.schedule->faults) &&
      !nemesis::leaves_disk_error(original_.schedule->faults))
    return false;
  if (options_.runs_are_slow && !options_.proof.empty() && settings.schedule->operations.empty()) return false;
  const bool is_new = tried_.insert(text_of(as_it_is_tried(settings))).second;
  if (!is_new || !fails(settings)) return false;
  settings_ = std::move(settings);
  lines_ = std::move(lines);
  // A confirmation that takes a run is worth it when a quarter of the lines have gone.
  const size_t best = lines_of(*best_.schedule);
  if (lines_.size() <= (short_wait_ ? best * 3 / 4 : best)) confirm();
  return true;
}

bool Trial::try_settings(const std::function<void(RunSettings&)>& change) {
  RunSettings settings = settings_;
  change(settings);
  return attempt(std::move(settings), lines_);
}

bool Trial::fails(const RunSettings& settings) {
  ++so_far_.runs;
  return still_fails_(as_it_is_tried(settings));
}

}  // namespace harness::shrinking
