#include "harness/search/fuzz/naming.h"

#include <algorithm>
#include <ranges>

namespace harness {

Naming::Naming(Replays& replays, const Replay& run, FailureClass failure)
    : replays_(replays), run_(&run), failure_(std::move(failure)), needs_tour_(run.has_toured) {
  Experiment shorter = run.experiment();
  shorter.has_tour = false;
  if (needs_tour_ && adopts(shorter)) needs_tour_ = false;
}

std::vector<nemesis::FaultEvent> Naming::faults() const {
  std::vector<nemesis::FaultEvent> lines = run_->experiment().faults;
  std::erase_if(lines, [](const nemesis::FaultEvent& line) { return !need_of(line); });
  return lines;
}

// A replay that still has the removed effects proves nothing.
bool Naming::adopts(Experiment experiment, const Needs& removed) {
  experiment.has_tour = experiment.has_tour && needs_tour_;
  const Replay& replay = replays_.of(std::move(experiment));
  const auto is_left = [&replay](const Need& effect) { return replay.effects.still_has(effect); };
  if (replay.failure_like(failure_) == nullptr || std::ranges::any_of(removed, is_left)) return false;
  run_ = &replay;
  return true;
}

bool Naming::fails_without(const Needs& effects) {
  using enum RunEffects::Moved;
  return adopts(run_->effects.without(effects, kAfterAnswer), effects) ||
         adopts(run_->effects.without(effects, kToFixedTime), effects);
}

// A fault may seem to be needed just because it shifts the timing of a race.
bool Naming::fails_nearby_without(const Needs& effects) {
  const auto fails_when_shifted = [&](Millis by) {
    return adopts(run_->effects.without(effects).shifted(by), effects);
  };
  return fails_without(effects) || fails_when_shifted(Millis(7)) || fails_when_shifted(Millis(-11));
}

// The caller replays the run without the last of `needs` in any case, and names what still fails there.
bool Naming::confirms(const Needs& needs) {
  using enum Need::Kind;
  if (!run_->effects.has_all(needs) || (needs.empty() && needs_tour_)) return false;
  const auto is_needed = [this](const Need& need) { return !fails(run_->effects.without({need})); };
  Needs others = run_->effects.beyond(needs);
  if (std::ranges::any_of(needs, &Need::is_place)) {
    std::erase_if(others,
                  [](const Need& need) { return need.is_place() || need.kind <= kAway; });  // not in such a name
    return std::ranges::all_of(needs, is_needed) && (others.empty() || fails_without(others));
  }
  if (!others.empty() && !fails_without(others)) return false;
  const auto is_restart_or_role = [](const Need& need) { return need.kind == kRestart || need.kind == kRole; };
  if (needs.contains({kRestart}) && std::ranges::all_of(needs, is_restart_or_role)) disconnect_instead(kRestart);
  return run_->effects.has_all(needs) && has(kAway) == needs.contains({kAway}) &&
         (needs.size() < 2 || std::ranges::all_of(needs, is_needed));
}

// Ends the run after the first episode that suffices. That changes nothing before, and makes all replays cheaper.
void Naming::shorten() {
  for (const nemesis::Outline& episode : replays_.settings().episodes | std::views::drop(1)) {
    if (episode.from >= run_->experiment().length || adopts(run_->experiment().ending_at(episode.from))) return;
  }
}

// Removes all faults, then halves, quarters and eighths of those that are left.
void Naming::remove_faults() {
  constexpr size_t kMaxParts = 8;
  for (size_t parts = 1; parts <= kMaxParts && !faults().empty();) {
    const std::vector<nemesis::FaultEvent> lines = faults();
    const size_t size = (lines.size() + parts - 1) / parts;
    for (const auto part : std::views::chunk(lines, static_cast<ptrdiff_t>(size)))
      adopts(run_->experiment().without_lines({part.begin(), part.end()}));
    if (size == 1) return;
    parts = faults().size() * 2 <= lines.size() ? 2 : parts * 2;
  }
}

// Once one fault of this kind has to stay, the kind is in the name, and replacing others would only add to that.
void Naming::disconnect_instead(Need::Kind kind) {
  const auto is_adopted = [this](const Experiment& stand_in) { return adopts(stand_in); };
  for (const nemesis::FaultEvent& line : faults() | std::views::reverse) {
    if (need_of(line) != Need{kind}) continue;
    const std::vector<Experiment> stand_ins = run_->stand_ins.of(line);
    if (!stand_ins.empty() && std::ranges::none_of(stand_ins, is_adopted)) return;
  }
}

// The small steps come first, because they change the timing least.
void Naming::weaken_faults() {
  using enum Need::Kind;
  for (const Need::Kind kind : {kPowerLoss, kTorn, kDiskError, kShutdown, kOther, kCustom, kDelay}) {
    for (const Need& effect : run_->effects.of_kind(kind)) fails_nearby_without({effect});
  }
  for (const Need::Kind kind : {kDiskError, kDelay, kRestart}) disconnect_instead(kind);
  if (has(kRestart) && has(kAway) && !fails_nearby_without({{kRestart}})) fails_nearby_without({{kAway}});
  for (const Need& role : run_->effects.of_kind(kRole)) fails_nearby_without({role});
}

// Whether the store crashes or stops serving only in the replay without this effect, which may hide the symptom.
bool Naming::breaks_without(const Need& place) {
  const auto is_broken = [](const Replay& run) {
    return std::ranges::any_of(run.failures,
                               [](const FailureClass& each) { return each.checker == "crashes" || is_outage(each); });
  };
  return !is_broken(*run_) && is_broken(replays_.of(run_->effects.without({place})));
}

// Moving a crash shifts the rest of the run. The replay may then hit the same point by chance, or miss another one,
// which may be the one that matters.
bool Naming::shifts_crashes(const Need& place, const std::vector<Need>& points) {
  if (place.kind != Need::Kind::kCrashPoint) return false;
  const RunEffects& replay = replays_.of(run_->effects.without({place})).effects;
  return replay.still_has(place) ||
         std::ranges::any_of(points, [&](const Need& each) { return each != place && !replay.has(each); });
}

// The first effect of this kind that is needed. Later ones may only build on that. One whose replay is inconclusive is
// taken only if no other is needed. A store may have dozens of files, so halves of them are tried first.
std::optional<Need> Naming::needed_place(Need::Kind kind) {
  std::optional<Need> best;
  size_t suspects = 0;  // so many of those that are left include one that is needed
  for (Needs tried;;) {
    std::vector<Need> left = run_->effects.of_kind(kind);
    std::erase_if(left, [&tried](const Need& place) { return tried.contains(place); });
    if (left.empty()) return best;
    if (suspects == 0 || suspects > left.size()) suspects = left.size();
    if (const Needs half(left.begin(), left.begin() + static_cast<ptrdiff_t>(suspects / 2)); half.size() > 1) {
      const bool are_needless = fails_without(half);
      if (are_needless) tried.insert_range(half);
      suspects = are_needless ? suspects - half.size() : half.size();
      continue;
    }
    --suspects;
    const Need& place = *tried.insert(left.front()).first;
    const bool is_the_only_one = left.size() == 1 && !best;
    if (!is_the_only_one && fails_without({place})) continue;
    if (is_the_only_one || !(breaks_without(place) || shifts_crashes(place, left))) return place;
    if (!best) best = place;
  }
}

Needs Naming::find_needs() {
  using enum Need::Kind;
  shorten();
  remove_faults();
  culprits_ = faults();
  weaken_faults();
  Needs places;
  const auto narrow_down = [&](Need::Kind kind) {
    if (const std::optional<Need> place = needed_place(kind)) places.insert(*place);
  };
  // The changes that a power cut undoes say enough about its moment.
  const std::vector<Need> points = run_->effects.of_kind(kCrashPoint);
  if (!has(kPowerLoss) && !has(kShutdown) && !points.empty() && !fails_nearby_without({points.begin(), points.end()}))
    narrow_down(kCrashPoint);
  plain_ = run_;
  narrow_down(kUnsynced);
  narrow_down(kFailedCall);

  Needs needs = plain_->effects.beyond(places);
  const bool says_more = !places.empty() || needs.contains({kPowerLoss});  // the weak faults only lead there
  const bool implies_restart = says_more || needs.contains({kShutdown});
  std::erase_if(needs, [&](const Need& need) {
    return need.is_place() || (need.kind == kRestart ? implies_restart : says_more && need.kind <= kAway);
  });
  needs.merge(places);
  // A tour is not named beside other faults, so that a bug has the same name whether or not a tour had to show it.
  return needs.empty() && needs_tour_ ? Needs{{kAway}} : needs;
}

}  // namespace harness
