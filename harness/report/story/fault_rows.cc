// The rows of a story for the faults that causes.h has chosen.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/durability/tour.h"
#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/trace.h"

namespace harness {
namespace {

using checkers::Event;
using checkers::Operation;

void gather_clues(Draft& draft, checkers::Nanos end) {
  const Selection& selection = draft.selection;
  const Operation* write = draft.contradiction.write;
  Clues& clues = draft.clues;
  clues.operations = selection.chosen;
  clues.operations.insert(clues.operations.end(), selection.rivals.begin(), selection.rivals.end());
  clues.logged = selection.life != nullptr;
  clues.settled = std::min(end, clues.gone);
  // A sum that was never right may have gone wrong with its first update.
  if (selection.turn.right != nullptr) {
    clues.right = selection.turn.right->start();
  } else if (draft.contradiction.kind == Contradiction::Kind::kSum) {
    clues.right = selection.all.front()->start();
  }
  const auto first_write =
      std::ranges::find_if_not(selection.chosen, [](const Operation* each) { return is_read(*each); });
  const Operation* focus = write != nullptr                        ? write
                           : first_write != selection.chosen.end() ? *first_write
                                                                   : draft.contradiction.read;
  clues.focus = focus != nullptr ? std::pair(focus->start(), focus->end()) : std::pair(end, end);
  // Only a read of a whole collection shows that an addition is gone.
  if (!clues.logged && draft.contradiction.kind == Contradiction::Kind::kMissing &&
      access_of(*write) == Access::kInsert && draft.subject.is(Family::kLoss))
    clues.settled = std::min(end, known_as_lost(*write, selection.reads));
}

// States the circumstances of a violation that a reader may overlook. They are facts, and not called its cause.
void note_circumstances(Draft& draft) {
  std::vector<std::string>& notes = draft.story.conclusions;
  if (const Operation* read = draft.contradiction.read;
      read != nullptr && is_read(*read) && read->field("ahead").boolean())
    notes.emplace_back(
        "The client pipelined the read: it sent it right after its write, on the same connection, without waiting for "
        "the reply. The store must run such requests in order, so the history records the read as starting after the "
        "write.");
  if (draft.contradiction.kind != Contradiction::Kind::kMissing) return;
  const Operation& write = *draft.contradiction.write;
  const std::vector<FaultBand>& bands = draft.story.bands;
  const FaultBand* cut = nullptr;  // the first after the write that undid something
  for (const FaultBand& band : bands) {
    const bool undid = std::ranges::any_of(band.effects, [](const FileEffect& each) {
      return each.kind == FileEffect::Kind::kUndone || each.kind == FileEffect::Kind::kTorn;
    });
    if (undid && band.from->time >= write.start() && (cut == nullptr || band.from->time < cut->from->time)) cut = &band;
  }
  if (cut != nullptr)
    notes.push_back(fmt::format("At {}, {}.", checkers::seconds(cut->from->time), effects_in_words(*cut).back()));
  const auto uses_lww = [](const Moment& each) { return each.node == "lww-kv"; };
  if (std::ranges::any_of(draft.story.moments, uses_lww))
    notes.emplace_back("The nodes use lww-kv, where last-write-wins keeps only one of two concurrent writes.");
}

// Any fault of a short schedule may explain why a node's state changed. Slow clocks are left out, because they
// only decide whose timer goes off first, which the states show.
// Returns false if there are too many faults for that.
bool add_faults_behind_states(Draft& draft, checkers::Nanos end) {
  constexpr size_t kFew = 6;
  const auto is_no_drift = [](const Event* each) { return each->f != "drift-clock"; };
  std::vector<const Event*> all;
  for (const FaultBand& band : draft.background.bands) {
    if (band.from->time <= end && is_no_drift(band.from) && std::ranges::count(all, band.from) == 0)
      all.push_back(band.from);
  }
  if (all.empty() || all.size() > kFew) return false;
  std::erase_if(draft.faults, std::not_fn(is_no_drift));
  std::erase_if(all, [&draft](const Event* each) { return std::ranges::count(draft.faults, each) > 0; });
  draft.faults.insert(draft.faults.end(), all.begin(), all.end());
  return true;
}

void put_needed_faults_first(Draft& draft, checkers::Nanos end) {
  for (const Event* fault : draft.background.operations.faults()) {
    if (!draft.is_violation() || fault->time > end ||
        std::ranges::count(draft.background.needed_faults, fault->index) == 0)
      continue;
    std::erase(draft.faults, fault);
    draft.faults.insert(draft.faults.begin(), fault);
    draft.story.needed_faults.push_back(fault->index);
  }
}

// Damage to files may show only much later.
std::vector<const Event*> last_faults_with_effects(const Background& background, checkers::Nanos end) {
  std::vector<const Event*> faults;
  for (const FaultBand& band : background.bands) {
    if (!band.effects.empty() && band.from->time <= end && std::ranges::count(faults, band.from) == 0)
      faults.push_back(band.from);
  }
  if (faults.size() > kMaxNamedFaults) faults.erase(faults.begin(), faults.end() - kMaxNamedFaults);
  return faults;
}

void add_effects(Draft& draft, const FaultBand& band, Moment::Weight weight) {
  for (std::string& text : effects_in_words(band))
    draft.add(weight, band.from->time, Moment::Kind::kFault, "", std::move(text)).event = band.from->index;
}

// Shrinking leaves few stalls. Of many, only the longest that overlap the operation in question get rows.
void add_stall_rows(Draft& draft, const FaultBand& band, checkers::Nanos end, Moment::Weight weight) {
  auto stalls = stalls_during(band, end);
  if (stalls.size() > kMaxShownStalls) {
    std::erase_if(stalls, [focus = draft.clues.focus](const auto& each) {
      return each.first > focus.second || each.first + each.second.length < focus.first;
    });
    std::ranges::stable_sort(stalls, std::greater(), [](const auto& each) { return each.second.length; });
    stalls.resize(std::min(stalls.size(), kMaxShownStalls));
    std::ranges::stable_sort(stalls, {}, [](const auto& each) { return each.first; });
  }
  for (const auto& [time, stall] : stalls) {
    // Rows may be sorted by their events, and a stall has none of its own.
    const auto before =
        std::ranges::find_last_if(draft.history.events, [time](const Event& each) { return each.time <= time; });
    draft.add(weight, time, Moment::Kind::kFault, "", in_words(stall)).event =
        before.empty() ? band.from->index : before.front().index;
  }
}

// What nodes logged when they started after a fault of the story, and what else was unusual since.
void add_log_lines(Draft& draft, checkers::Nanos end, Moment::Weight weight) {
  const std::vector<FaultBand>& bands = draft.story.bands;
  checkers::Nanos begin = checkers::Nanos::max();
  for (const FaultBand& band : bands) begin = std::min(begin, band.from->time);
  const bool has_nodes = !draft.story.among_clients;
  for (const LogLine& line : draft.background.log_lines) {
    const bool at_start = line.restart != nullptr;
    if (line.time < begin || line.time > end || std::ranges::count(draft.background.nodes, line.node) == 0) continue;
    if (at_start && std::ranges::count(bands, line.restart, &FaultBand::restarted) == 0) continue;
    draft.add(at_start ? weight : Moment::Weight::kCarrier, line.time, Moment::Kind::kState, has_nodes ? line.node : "",
              fmt::format("{} logs: {}", line.node, line.text));
  }
}

// A tour brings to light what earlier faults did, so the last of those belong to the story.
void add_faults_before_tour(Draft& draft, checkers::Nanos end) {
  constexpr size_t kShown = 3;
  const std::optional<checkers::Nanos> tour = checkers::start_of_tour(draft.history);
  if (!draft.is_violation() || !tour || *tour >= end) return;
  draft.faults_before_tour = faults_before(draft.background, *tour);
  for (const Event* fault : *draft.faults_before_tour | std::views::reverse | std::views::take(kShown)) {
    if (!std::ranges::contains(draft.faults, fault)) draft.faults.push_back(fault);
  }
}

// The circumstances name all faults of the story, because nothing shows which of them mattered.
void choose_faults_to_name(Draft& draft) {
  // A fault explains neither an earlier read, nor why the store had refused a write and applied it.
  const auto& [kind, read, write, earlier] = draft.contradiction;
  const Operation* last = kind == Contradiction::Kind::kFailedSeen ? write : read;
  for (const Event* each : std::span(draft.faults).subspan(draft.story.needed_faults.size())) {
    if (last == nullptr || last->completion == nullptr || each->index < last->completion->index)
      draft.story.faults.push_back(each->index);
  }
}

}  // namespace

void add_faults(Draft& draft) {
  const checkers::Nanos end = draft.shown_at();
  gather_clues(draft, end);
  draft.faults = faults_with_a_part(draft.background, draft.story, draft.clues);
  const bool all_matter = !draft.background.states.empty() && add_faults_behind_states(draft, end);
  put_needed_faults_first(draft, end);
  add_faults_before_tour(draft, end);
  if (draft.faults.empty() && draft.is_violation()) {
    draft.earlier_faults = faults_before(draft.background, std::min(end, draft.clues.settled));
    if (draft.earlier_faults.size() == 1) draft.faults = draft.earlier_faults;
  }
  choose_faults_to_name(draft);
  if (draft.faults.empty() && !draft.earlier_faults.empty())
    draft.faults = last_faults_with_effects(draft.background, end);
  std::set<const Event*> told;
  const auto add = [&](const Event* event, Moment::Weight weight) {
    if (event == nullptr || event->time > end || !told.insert(event).second) return;
    draft.add(weight, event->time, Moment::Kind::kFault, "", text_of_fault(*event, draft.background.nodes.size()))
        .event = event->index;
  };
  // All faults have the same weight, so that none stands out by chance.
  const bool are_few = draft.faults.size() <= kMaxNamedFaults;
  const auto weight = are_few      ? Moment::Weight::kEssential
                      : all_matter ? Moment::Weight::kCause
                                   : Moment::Weight::kCarrier;
  for (size_t i = 0; i < draft.faults.size(); ++i) {
    add(draft.faults[i], i < draft.story.needed_faults.size() ? Moment::Weight::kEssential : weight);
    for (const FaultBand& band : draft.background.bands) {  // a fault is shown on all its nodes
      if (band.from != draft.faults[i]) continue;
      draft.story.bands.push_back(band);
      add_effects(draft, band, std::max(weight, Moment::Weight::kCause));
      add_stall_rows(draft, band, end, std::max(weight, Moment::Weight::kCause));
      if (band.kind == "fault" && band.to != nullptr && band.to->f == band.from->f) continue;  // it took only a moment
      add(band.to, std::max(weight, Moment::Weight::kCause));
    }
  }
  add_log_lines(draft, end, std::max(weight, Moment::Weight::kAftermath));
  note_circumstances(draft);
}

void add_faults_since(Draft& draft, checkers::Nanos since, Moment::Weight weight) {
  const checkers::Nanos end = draft.selection.end;
  std::set<const checkers::Event*> told;
  for (const FaultBand& band : draft.background.bands) {
    if (band.from->time > end || (band.to != nullptr && band.to->time <= since)) continue;
    draft.story.bands.push_back(band);
    for (const checkers::Event* event : {band.from, band.to}) {
      // The harness undoes all faults at the moment at which the scenario fails.
      if (event == nullptr || (event == band.to && event->time >= end) || !told.insert(event).second) continue;
      const std::string text = text_of_fault(*event, draft.background.nodes.size());
      draft.add(weight, event->time, Moment::Kind::kFault, "", text).event = event->index;
    }
  }
}

}  // namespace harness
