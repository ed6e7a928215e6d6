#include "harness/search/fuzz/shrink.h"

#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>
#include <variant>

#include "harness/base/signals.h"
#include "harness/search/fuzz/legal.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/dynamo/settings.h"
#include "nemesis/undo.h"

namespace harness {

namespace {

using Clock = std::chrono::steady_clock;
using nemesis::FaultEvent;
using nemesis::OperationEvent;
using nemesis::Schedule;
using Line = std::variant<OperationEvent, FaultEvent>;
using Lines = std::vector<Line>;  // in the order of their times
using Action = FaultEvent::Action;

Millis at(const Line& line) {
  return std::visit([](const auto& event) { return event.at; }, line);
}

Lines lines_in(const Schedule& schedule) {
  Lines lines(schedule.faults.begin(), schedule.faults.end());
  lines.insert(lines.end(), schedule.operations.begin(), schedule.operations.end());
  std::stable_sort(lines.begin(), lines.end(), [](const Line& a, const Line& b) { return at(a) < at(b); });
  return lines;
}

Schedule schedule_of(const Lines& lines) {
  Schedule schedule;
  for (const Line& line : lines) {
    if (const auto* operation = std::get_if<OperationEvent>(&line)) {
      schedule.operations.push_back(*operation);
    } else {
      schedule.faults.push_back(std::get<FaultEvent>(line));
    }
  }
  return schedule;
}

// The operations, the faults of these kinds, and the lines that end such faults.
Lines with_only(std::set<Action> kinds, Schedule schedule) {
  for (const Action kind : std::set(kinds)) {
    if (!nemesis::info(kind).in_force.empty()) kinds.insert(nemesis::info(kind).undo);
  }
  std::erase_if(schedule.faults, [&kinds](const FaultEvent& fault) { return !kinds.contains(fault.action); });
  return lines_in(schedule);
}

class Shrinker {
 public:
  Shrinker(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
           const std::function<void(const Shrunk&)>& progress)
      : still_fails_(still_fails), options_(options), progress_(progress), original_(failing) {
    assert(failing.schedule && failing.concurrency > 0 && "the settings are valid, and list their lines");
    lines_ = lines_in(*failing.schedule);
    original_.schedule = schedule_of(lines_);
    settings_ = best_ = original_;
    so_far_.lines_before = lines_.size();
  }

  Shrunk shrink() {
    if (progress_) progress_(result());
    drop_performance_limits();
    try_short_wait();
    make_small();
    confirm();
    if (std::exchange(misled_, false)) {
      short_wait_ = false;
      settings_ = best_;
      lines_ = lines_in(*best_.schedule);
      make_small();
      confirm();
    }
    return result();
  }

 private:
  static constexpr size_t kFew = 6;  // a schedule of this many lines is short enough to read
  static constexpr Millis kShortWait{5'000};

  // Keeps only the limits that the failure is about. A correct store may miss the others on a part of the schedule.
  void drop_performance_limits() {
    const auto drop = [this](auto change) { return has_performance_limits(settings_) && try_settings(change); };
    drop([](RunSettings& s) {
      s.require_availability.reset();
      s.programs.most_msgs_per_op = 0;
      s.programs.most_median_latency = s.programs.most_latency = Millis(0);
    });
    drop([](RunSettings& s) { s.require_availability.reset(); });
    drop([](RunSettings& s) { s.programs.most_msgs_per_op = 0; });
    drop([](RunSettings& s) { s.programs.most_median_latency = Millis(0); });
    drop([](RunSettings& s) { s.programs.most_latency = Millis(0); });
  }

  // A run whose replicas never converge spends most of its time waiting for them, and a few seconds are usually enough
  // to show the failure. So candidates get a short wait, and confirm() gives the full one to some of them.
  void try_short_wait() {
    if (options_.keeps_convergence_limit || settings_.convergence_limit <= kShortWait) return;
    short_wait_ = true;
    short_wait_ = attempt(settings_);
  }

  // Makes the current run the result, if it also fails with the full wait.
  void confirm() {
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

  static std::string text_of(const RunSettings& settings) {
    return schedule_header(settings) + "\n" + nemesis::to_text(*settings.schedule);
  }

  void make_small() {
    const RunSettings failing = settings_;
    const Lines all = lines_;
    make_short();
    if (lines_.size() > kFew && !options_.runs_are_slow && depends_on_seed()) {
      // The schedule is still long, perhaps because removing a line changes the timing under this seed and hides the
      // failure. Shrink again, this time also trying other seeds. Start from the full schedule, which is the most
      // likely to fail under another seed.
      RunSettings short_settings = std::exchange(settings_, failing);
      Lines short_lines = std::exchange(lines_, all);
      other_seeds_ = OtherSeeds::kOnTrial;
      make_short();
      other_seeds_ = OtherSeeds::kAllowed;
      if (lines_.size() >= short_lines.size()) {
        settings_ = std::move(short_settings);
        lines_ = std::move(short_lines);
      }
    }
    size_t before = 0;
    do {  // a simplification may make more lines unnecessary
      before = weight();
      simplify_settings();
      simplify_lines();
      take_lines_away();
    } while (weight() < before && !over());
  }

  // With few runs to spend, whole kinds of faults go first: they make the failure depend on the timing of every line.
  void keep_few_faults() {
    std::set<Action> kinds;
    for (const FaultEvent& fault : settings_.schedule->faults) {
      if (!only_ends_a_fault(fault.action)) kinds.insert(fault.action);
    }
    Schedule actual = *settings_.schedule;
    if (!options_.actual_faults.empty() && !has_performance_limits(settings_)) actual.faults = options_.actual_faults;
    for (FaultEvent& fault : actual.faults) fault.at = std::min(fault.at, settings_.time_limit);
    const auto is_of_other_key = [this](const OperationEvent& each) { return each.operation.key != options_.suspect; };
    if (!std::ranges::all_of(actual.operations, is_of_other_key)) std::erase_if(actual.operations, is_of_other_key);
    for (const Action kind : kinds) {
      if (attempt(with_only({kind}, actual))) return;
    }
    for (const Action kind : std::set(kinds)) {
      kinds.erase(kind);
      if (!attempt(with_only(kinds, *settings_.schedule))) kinds.insert(kind);
    }
  }

  // Removes the whole seconds before the first line and after the last one.
  void cut_idle_time() {
    if (lines_.empty() || has_performance_limits(settings_)) return;
    for (const Millis start : {Millis(std::chrono::floor<std::chrono::seconds>(at(lines_.front()))), Millis(0)}) {
      RunSettings settings = settings_;
      settings.time_limit = std::chrono::ceil<std::chrono::seconds>(at(lines_.back()) + Millis(500)) - start;
      if (settings.time_limit > settings_.time_limit * 3 / 4) return;
      Lines lines = lines_;
      for (Line& line : lines) std::visit([start](auto& event) { event.at -= start; }, line);
      if (attempt(std::move(settings), std::move(lines))) return;
    }
  }

  void make_short() {
    if (options_.runs_are_slow) keep_few_faults();
    if (!options_.proof.empty()) {  // try a shortcut: keep only the operations that the checker cited as evidence
      leave_out([this](const Line& line) {
        const auto* operation = std::get_if<OperationEvent>(&line);
        return operation != nullptr && !is_proof(*operation);
      });
    }
    keep_one_key();
    if (options_.runs_are_slow) return take_lines_away();
    // Remove only large chunks at first. Small chunks need many runs, and each run is slow while the schedule is long.
    take_chunks_away(std::max<size_t>(2, (lines_.size() + 1) / 4));
    leave_out_kinds();
    take_lines_away();
  }

  bool is_proof(const OperationEvent& operation) const {
    return std::any_of(options_.proof.begin(), options_.proof.end(), [&](const OperationEvent& each) {
      return each.at == operation.at && each.client == operation.client &&
             each.operation.key == operation.operation.key;
    });
  }

  size_t weight() const {
    size_t words = nemesis::to_text(*settings_.schedule).size();
    return lines_.size() * 1000 + words + schedule_header(settings_).size();
  }

  Shrunk result() const {
    assert(best_.convergence_limit == original_.convergence_limit && "only candidates get the short wait");
    assert(best_.nodes <= original_.nodes && best_.time_limit <= original_.time_limit);
    Shrunk shrunk{so_far_, best_};
    shrunk.lines_after = lines_of(*best_.schedule);
    shrunk.time = Clock::now() - began_;
    shrunk.interrupted = Signals::interrupted();
    shrunk.unfinished = shrunk.interrupted || (spent() && shrunk.lines_after > kFew);
    return shrunk;
  }

  bool spent() const { return so_far_.runs >= options_.most_runs || Clock::now() - began_ > options_.most_time; }
  bool over() const { return other_seeds_ == OtherSeeds::kNoHelp || misled_ || spent() || Signals::interrupted(); }

  RunSettings as_it_is_tried(RunSettings settings) const {
    if (short_wait_) settings.convergence_limit = kShortWait;
    return settings;
  }

  // Runs the candidate if it is legal, and keeps it if it still fails.
  bool attempt(RunSettings settings, Lines lines) {
    assert(lines_.size() == lines_of(*settings_.schedule) && "`lines_` is the schedule of `settings_`");
    assert(lines.size() <= lines_.size() && "no step adds a line, so shrinking ends");
    assert(std::ranges::is_sorted(lines, {}, at) && "the runner executes lines in their order");
    if (over()) return false;
    settings.schedule = schedule_of(lines);
    // The same number of spare hosts as `harness run --schedule` would use.
    settings.cluster.spares = spares_needed(settings);
    if (!why_illegal(settings, original_, options_.min_nodes).empty()) return false;
    const RunSettings candidate = as_it_is_tried(settings);
    if (!tried_.insert(text_of(candidate)).second) return false;  // this candidate was tried before
    ++so_far_.runs;
    if (!still_fails_(candidate)) return false;
    settings_ = std::move(settings);
    lines_ = std::move(lines);
    // A confirmation that takes a run is worth it when a quarter of the lines have gone.
    const size_t best = lines_of(*best_.schedule);
    if (lines_.size() <= (short_wait_ ? best * 3 / 4 : best)) confirm();
    return true;
  }
  bool attempt(Lines lines) { return attempt(settings_, std::move(lines)); }
  bool attempt(RunSettings settings) { return attempt(std::move(settings), lines_); }

  // Tries to keep only the operations on one key. Keys are independent, so one key usually suffices for the failure.
  void keep_one_key() {
    std::map<std::string, size_t> uses;
    for (const OperationEvent& operation : settings_.schedule->operations) ++uses[operation.operation.key];
    std::vector<std::pair<size_t, std::string>> rarest;
    for (const auto& [key, count] : uses) rarest.emplace_back(key == options_.suspect ? 0 : count, key);
    std::sort(rarest.begin(), rarest.end());
    std::vector<Lines> alone;
    for (const auto& [count, key] : rarest) {
      if (over()) return;
      Lines& lines = alone.emplace_back();
      for (const Line& line : lines_) {
        const auto* operation = std::get_if<OperationEvent>(&line);
        if (operation == nullptr || operation->operation.key == key) lines.push_back(line);
      }
      if (attempt(lines) || options_.runs_are_slow) return;
    }
    if (alone.size() < 2) return;
    if (!options_.suspect.empty() && try_other_seeds({alone.front()})) return;
    try_other_seeds(alone);
  }

  template <typename Unwanted>
  void leave_out(Unwanted unwanted) {
    Lines lines = lines_;
    if (std::erase_if(lines, unwanted) > 0) attempt(std::move(lines));
  }

  // For each kind of fault, tries to remove all its lines at once: all kills, all restarts, and so on.
  void leave_out_kinds() {
    std::set<Action> kinds;
    for (const FaultEvent& fault : settings_.schedule->faults) kinds.insert(fault.action);
    for (const Action kind : kinds) {
      leave_out([&](const Line& line) {
        const auto* fault = std::get_if<FaultEvent>(&line);
        return fault != nullptr && fault->action == kind;
      });
    }
  }

  // Removes lines by delta debugging: first halves of the schedule, then quarters, and so on down to single lines.
  void take_lines_away() {
    take_chunks_away(1);
    take_pairs_away();
  }

  // Tries to remove chunks of lines, halving the chunk size down to `smallest`. Works backwards from the end of the
  // schedule, because lines after the failure cannot have caused it.
  void take_chunks_away(size_t smallest) {
    size_t chunk = (lines_.size() + 1) / 2;
    while (chunk >= smallest && !lines_.empty() && !over()) {
      chunk = std::min(chunk, lines_.size());
      bool less = false;
      for (size_t end = lines_.size(); end > 0 && !over();) {
        const size_t begin = end > chunk ? end - chunk : 0;
        less = attempt(without(begin, end)) || less;
        end = begin;
      }
      if (less && options_.runs_are_slow) cut_idle_time();
      if (less && (chunk == 1 || !options_.runs_are_slow)) continue;
      if (take_away_under_other_seeds(chunk)) {
        chunk = (lines_.size() + 1) / 2;
      } else {
        chunk /= 2;
      }
    }
  }

  bool take_away_under_other_seeds(size_t chunk) {
    if (other_seeds_ == OtherSeeds::kNotTried || over() || lines_.size() <= kFew || chunk == lines_.size())
      return false;
    std::vector<Lines> candidates;
    for (size_t end = lines_.size(); end > 0; end -= std::min(end, chunk)) {
      candidates.push_back(without(end > chunk ? end - chunk : 0, end));
    }
    return try_other_seeds(candidates);
  }

  // Tries the candidate schedules under other seeds, and returns true if one still fails. The seed decides latencies
  // and the nodes' randomised test hooks. Under the original seed, removing any line may change the timing enough to
  // hide the failure.
  bool try_other_seeds(const std::vector<Lines>& candidates) {
    constexpr size_t kRuns = 40;
    if (other_seeds_ == OtherSeeds::kNotTried) return false;
    for (size_t runs = 0; runs < kRuns && !over(); runs += candidates.size()) {
      const RunSettings settings = with_next_seed();
      for (const Lines& lines : candidates) {
        if (!attempt(settings, lines)) continue;
        other_seeds_ = OtherSeeds::kAllowed;
        return true;
      }
    }
    if (other_seeds_ == OtherSeeds::kOnTrial && --trials_ == 0) other_seeds_ = OtherSeeds::kNoHelp;
    return false;
  }

  // Returns true if the failure disappears under some other seed, which means that it depends on this seed's timing.
  bool depends_on_seed() {
    constexpr int kDraws = 4;
    if (!settings_.sim || has_performance_limits(settings_)) return false;
    for (int i = 0; i < kDraws && !over(); ++i) {
      ++so_far_.runs;
      if (!still_fails_(as_it_is_tried(with_next_seed()))) return true;
    }
    return false;
  }

  RunSettings with_next_seed() {
    RunSettings settings = settings_;
    settings.cluster.seed = ++last_other_seed_;
    if (settings.cluster.dynamo.rare_paths != 0) settings.cluster.dynamo.rare_paths = last_other_seed_;
    return settings;
  }

  Lines without(size_t begin, size_t end) const {
    assert(begin < end && end <= lines_.size());
    Lines lines(lines_.begin(), lines_.begin() + static_cast<std::ptrdiff_t>(begin));
    lines.insert(lines.end(), lines_.begin() + static_cast<std::ptrdiff_t>(end), lines_.end());
    return lines;
  }

  // Tries to remove two fault lines at once. Often a fault and the line that undoes it can only be removed together.
  void take_pairs_away() {
    const auto is_fault = [this](size_t i) {
      return i < lines_.size() && std::holds_alternative<FaultEvent>(lines_[i]);
    };
    for (size_t i = lines_.size(); i-- > 0;) {
      for (size_t j = i; j-- > 0 && is_fault(i) && !over();) {
        if (!is_fault(j)) continue;
        Lines lines = lines_;
        lines.erase(lines.begin() + static_cast<std::ptrdiff_t>(i));
        lines.erase(lines.begin() + static_cast<std::ptrdiff_t>(j));
        attempt(std::move(lines));
      }
    }
  }

  template <typename Change>
  bool try_settings(Change change) {
    RunSettings settings = settings_;
    change(settings);
    return attempt(std::move(settings));
  }

  void simplify_settings() {
    // Ends the main phase at the first whole second after the last line.
    const Millis last = lines_.empty() ? Millis(0) : at(lines_.back());
    const auto seconds = [](Millis time) { return std::chrono::ceil<std::chrono::seconds>(time + Millis(1)); };
    if (seconds(last) < settings_.time_limit) {
      try_settings([&](RunSettings& s) { s.time_limit = seconds(last); });
    }
    const RunSettings& usual = options_.usual;
    const ClusterSettings& usual_cluster = usual.cluster;
    fewer_nemeses();
    try_settings([&](RunSettings& s) { s.cluster.dynamo.rare_paths = 0; });
    try_settings([&](RunSettings& s) { s.coordination = usual.coordination; });
    try_settings([&](RunSettings& s) { s.cluster.dynamo.hints = true; });
    try_settings([&](RunSettings& s) { s.cluster.dynamo.anti_entropy = true; });
    try_settings([&](RunSettings& s) { s.cluster.dynamo.repair_first = true; });
    try_settings([&](RunSettings& s) { s.cluster.merge = usual_cluster.merge; });
    try_settings([&](RunSettings& s) { s.cluster.storage = usual_cluster.storage; });
    try_settings([&](RunSettings& s) { s.cluster.request_timeout = usual_cluster.request_timeout; });
    try_settings([&](RunSettings& s) { s.world = usual.world; });
    fewer_nodes();
    fewer_clients();
    fewer_drawn_times();
  }

  // Reduces the share of messages and disk syncs that get a random latency. All others get the shortest latency.
  void fewer_drawn_times() {
    constexpr uint32_t kMostParts = 4096;
    try_settings([](RunSettings& s) { s.world.longest_latency = s.world.shortest_latency; });
    try_settings([](RunSettings& s) { s.world.longest_sync = s.world.shortest_sync; });
    const auto leave = [this](uint32_t part, uint32_t of) {
      assert(part < of);
      return try_settings([&](RunSettings& s) { s.world.drawn = {part, of}; });
    };
    if (leave(settings_.world.drawn.part, std::max(kMostParts, settings_.world.drawn.of))) return;  // the usual outcome
    for (uint32_t half = settings_.world.drawn.of; 2 * half <= kMostParts; half *= 2) {  // halves the share each time
      const uint32_t part = settings_.world.drawn.part;
      if (!leave(part, 2 * half) && !leave(part + half, 2 * half)) return;
    }
  }

  // Tries to remove the nemeses that have no line left. They affect only the title, and which guarantees are checked.
  void fewer_nemeses() {
    for (size_t i = settings_.nemeses.size(); i-- > 0;) {
      const std::vector<Action>& actions = nemesis::find_nemesis(settings_.nemeses[i])->actions;
      const auto is_its = [&](const FaultEvent& fault) { return std::ranges::count(actions, fault.action) > 0; };
      if (std::ranges::any_of(settings_.schedule->faults, is_its)) continue;
      try_settings([&](RunSettings& s) {
        s.nemeses.erase(s.nemeses.begin() + static_cast<std::ptrdiff_t>(i));
        if (s.nemeses.empty())
          s.nemeses = {std::ranges::count(s.schedule->faults, Action::kBeginCustom, &FaultEvent::action) > 0 ? "custom"
                                                                                                             : "none"};
        if (std::ranges::count(s.nemeses, "custom") == 0) s.custom.clear();
        s.kill_targets.clear();
        s.partition_shape.clear();
      });
    }
  }

  // Tries to remove the last node, from the cluster and from every line, until the run no longer fails.
  void fewer_nodes() {
    while (settings_.nodes > 2) {
      const std::string last = node_names(settings_.nodes, settings_.programs.first_node).back();
      RunSettings settings = settings_;
      --settings.nodes;
      count_replicas(settings);
      if (settings.cluster.replicas > settings.nodes) return;
      Lines lines;
      for (Line line : lines_) {
        if (auto* fault = std::get_if<FaultEvent>(&line)) {
          const bool had_links = !fault->cuts.empty(), had_nodes = !fault->nodes.empty();
          drop_node(*fault, last);
          if ((had_links && fault->cuts.empty()) || (had_nodes && fault->nodes.empty())) continue;
        } else if (auto& operation = std::get<OperationEvent>(line); operation.node == last) {
          operation.node = node_names(1, settings_.programs.first_node).front();
        }
        lines.push_back(std::move(line));
      }
      if (!attempt(std::move(settings), std::move(lines))) return;
    }
  }

  static void drop_node(FaultEvent& fault, const std::string& node) {
    std::erase(fault.nodes, node);
    std::erase_if(fault.cuts, [&](const nemesis::Cut& cut) { return cut.from == node || cut.to == node; });
    for (auto& side : fault.sides) std::erase(side, node);
    std::erase_if(fault.sides, [](const auto& side) { return side.empty(); });
  }

  void fewer_clients() {
    std::map<int, int> numbers;
    Lines lines = lines_;
    for (Line& line : lines) {
      auto* operation = std::get_if<OperationEvent>(&line);
      if (operation == nullptr) continue;
      const int client = operation->client % settings_.concurrency;
      operation->client = numbers.try_emplace(client, static_cast<int>(numbers.size())).first->second;
    }
    RunSettings settings = settings_;
    settings.concurrency = std::max<int>(1, static_cast<int>(numbers.size()));
    attempt(std::move(settings), std::move(lines));
  }

  void simplify_lines() {
    if (has_performance_limits(settings_)) return;  // they were required for these faults, at these times
    for (size_t i = 0; i < lines_.size() && !over(); ++i) {
      simplify_crash_point(i);
      if (auto* fault = std::get_if<FaultEvent>(&lines_[i])) {
        simplify_fault(i, *fault);
      } else {
        simplify_operation(i, std::get<OperationEvent>(lines_[i]));
      }
    }
    round_times();
  }

  bool replace(size_t i, Line line) {
    assert(line.index() == lines_[i].index() && at(line) == at(lines_[i]) && "a simpler line keeps its kind and time");
    Lines lines = lines_;
    lines[i] = std::move(line);
    return attempt(std::move(lines));
  }

  // Tries a crash at a time, which real processes can replay: at that of its line, or soon after one of the next lines.
  // Otherwise tries the first matching call, which needs the fewest operations.
  void simplify_crash_point(size_t i) {
    const auto* found = std::get_if<FaultEvent>(&lines_[i]);
    if (found == nullptr || !found->point) return;
    FaultEvent earlier = *found, timed = *found;
    timed.point.reset();
    for (size_t next = i; next < std::min(lines_.size(), i + kFew); ++next) {
      if (next > i) timed.at = std::min(at(lines_[next]) + Millis(100), settings_.time_limit);
      Lines lines = lines_;
      lines[i] = timed;
      std::ranges::stable_sort(lines, {}, at);
      if (attempt(std::move(lines))) return;
    }
    if (std::exchange(earlier.point->nth, 1) > 1) replace(i, earlier);
  }

  // Tries to make the fault affect fewer nodes. For a partition, also tries to cut fewer links.
  void simplify_fault(size_t i, FaultEvent fault) {
    for (size_t n = fault.nodes.size(); n-- > 0 && fault.nodes.size() > 1;) {
      FaultEvent fewer = fault;
      fewer.nodes.erase(fewer.nodes.begin() + static_cast<std::ptrdiff_t>(n));
      if (replace(i, fewer)) fault = fewer;
    }
    if (fault.action != Action::kPartition) return;
    for (size_t n = fault.cuts.size(); n-- > 0 && fault.cuts.size() > 1;) {
      FaultEvent fewer = fault;
      fewer.cuts.erase(fewer.cuts.begin() + static_cast<std::ptrdiff_t>(n));
      fewer.sides.clear();  // with this link restored, the partition no longer splits the nodes into groups
      fewer.shape = "some";
      if (replace(i, fewer)) fault = fewer;
    }
  }

  void simplify_operation(size_t i, OperationEvent operation) {
    const checkers::Value value = operation.operation.value;
    const auto with = [&](checkers::Value simpler) {
      OperationEvent changed = operation;
      changed.operation.value = std::move(simpler);
      if (replace(i, changed)) operation = changed;
    };
    if (value.is_int() && value.integer() != 1) with(1);
    if (value["quantity"].is_int() && value["quantity"].integer() != 1) {
      checkers::Value one = value;
      one.set("quantity", 1);
      with(std::move(one));
    }
  }

  // Rounds times down to seconds, tenths or hundredths, which are easier to read.
  void round_times() {
    for (const Millis unit : {Millis(1000), Millis(100), Millis(10)}) {
      for (size_t i = 0; i < lines_.size() && !over(); ++i) {
        const Millis rounded = at(lines_[i]) / unit * unit;
        if (rounded == at(lines_[i])) continue;
        Lines lines = lines_;
        std::visit([&](auto& event) { event.at = rounded; }, lines[i]);
        std::stable_sort(lines.begin(), lines.end(), [](const Line& a, const Line& b) { return at(a) < at(b); });
        attempt(std::move(lines));
      }
    }
  }

  const StillFails& still_fails_;
  const ShrinkOptions options_;
  const std::function<void(const Shrunk&)>& progress_;
  const Clock::time_point began_ = Clock::now();
  RunSettings original_;
  RunSettings best_;      // the smallest run that is known to fail with the full wait for convergence
  RunSettings settings_;  // the run that is being shrunk
  Lines lines_;           // its schedule
  bool short_wait_ = false;
  bool misled_ = false;  // `settings_` fails only with the short wait: its replicas do converge, but slowly
  std::unordered_set<std::string> tried_;
  // Whether candidates are also tried under other seeds.
  enum class OtherSeeds {
    kNotTried,
    kOnTrial,  // other seeds are being tried, but none has helped yet
    kAllowed,
    kNoHelp,  // other seeds did not help in `trials_` attempts; this shrinking pass ends
  };
  OtherSeeds other_seeds_ = OtherSeeds::kNotTried;
  int trials_ = 2;
  uint64_t last_other_seed_ = 0;
  ShrinkCounts so_far_;
};

}  // namespace

std::vector<FaultEvent> at_their_actual_times(std::vector<FaultEvent> faults, const checkers::History& history) {
  constexpr Millis kOnTime{200};
  std::vector<const checkers::Event*> done;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess && event.fields["done"].boolean()) done.push_back(&event);
  }
  for (FaultEvent& fault : faults) {
    if (fault.custom.empty()) continue;
    const auto record = std::ranges::find_if(done, [&fault](const checkers::Event* each) {
      return each->time >= fault.at && each->f == to_string(fault.action) &&
             each->value["fault"].string() == fault.custom;
    });
    if (record == done.end()) continue;
    if ((*record)->time > fault.at + kOnTime) fault.at = std::chrono::floor<Millis>((*record)->time);
    done.erase(record);
  }
  return faults;
}

size_t lines_of(const Schedule& schedule) { return schedule.operations.size() + schedule.faults.size(); }

Shrunk shrink(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
              const std::function<void(const Shrunk&)>& progress) {
  return Shrinker(failing, still_fails, options, progress).shrink();
}

}  // namespace harness
