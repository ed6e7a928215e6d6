// The rows of a story for faults: those that causes.h has chosen, those of a period, or those of a shrunk schedule.
#include <algorithm>
#include <set>

#include "checkers/durability/tour.h"
#include "harness/report/story/causes.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

using checkers::Event;
using checkers::Operation;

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
  const auto uses_lww = [](const Moment& each) { return each.node == "lww-kv"; };
  if (std::ranges::any_of(draft.story.moments, uses_lww))
    notes.emplace_back("The nodes use lww-kv, where last-write-wins keeps only one of two concurrent writes.");
}

// Any fault of a short schedule may explain why a node's state changed. Slow clocks are left out, because they
// only decide whose timer goes off first, which the states show. Returns nothing if there are too many faults.
std::vector<const Event*> faults_behind_states(const Background& background, checkers::Nanos end) {
  constexpr size_t kFew = 8;  // as many as a scenario of the lab needs to set its scene
  std::vector<const Event*> all = faults_before(background, end);
  std::erase_if(all, [](const Event* each) { return each->f == "drift-clock"; });
  return !background.states.empty() && all.size() <= kFew ? all : std::vector<const Event*>();
}

// Shrinking leaves few stalls. Of many, only the longest that overlap the operation in question get rows, or the
// last ones if there is no such operation.
void add_stall_rows(Draft& draft, const FaultBand& band, checkers::Nanos end, Moment::Weight weight) {
  auto stalls = stalls_during(band, end);
  if (stalls.size() > kMaxShownStalls && !draft.subject.is_of_a_period()) {
    std::erase_if(stalls, [focus = focus_of(draft)](const auto& each) {
      return each.first > focus.second || each.first + each.second.length < focus.first;
    });
    std::ranges::stable_sort(stalls, {}, [](const auto& each) { return each.second.length; });
  }
  if (stalls.size() > kMaxShownStalls) stalls.erase(stalls.begin(), stalls.end() - kMaxShownStalls);
  for (const auto& [time, stall] : stalls) {
    // Rows may be sorted by their events, and a stall has none of its own.
    const auto before =
        std::ranges::find_last_if(draft.history.events, [time](const Event& each) { return each.time <= time; });
    draft.add(weight, time, Moment::Kind::kFault, "", in_words(stall)).event =
        before.empty() ? band.from->index : before.front().index;
  }
}

// The rows of one fault on one node, unless the story has them. Its end gets a row if that comes by `end`.
void add_band(Draft& draft, const FaultBand& band, Moment::Weight weight, checkers::Nanos end) {
  const auto add = [&draft](const Event& event, Moment::Weight its_weight, std::string text) {
    const auto is_same = [&](const Moment& row) { return row.event == event.index && row.text == text; };
    if (std::ranges::none_of(draft.story.moments, is_same))
      draft.add(its_weight, event.time, Moment::Kind::kFault, "", std::move(text)).event = event.index;
  };
  const size_t nodes = draft.background.nodes.size();
  const Moment::Weight of_details = std::max(weight, Moment::Weight::kCause);
  const auto is_this = [&band](const FaultBand& each) { return each.from == band.from && each.node == band.node; };
  if (std::ranges::none_of(draft.story.bands, is_this)) {
    draft.story.bands.push_back(band);
    add(*band.from, weight, text_of_fault(*band.from, nodes));
    for (std::string& text : effects_in_words(band)) add(*band.from, of_details, std::move(text));
    add_stall_rows(draft, band, end, of_details);
  }
  const bool lasts = band.to != nullptr && (band.kind != "fault" || band.to->f != band.from->f);
  if (lasts && band.to->time <= end)
    add(*band.to, draft.subject.is_of_a_period() ? weight : of_details, text_of_fault(*band.to, nodes));
}

// Damage may show only much later. So if no fault overlaps the story, it gets the last ones that changed files. A tour
// brings to light what any of the last faults did.
std::vector<const Event*> last_of_earlier_faults(const Draft& draft) {
  std::vector<const Event*> faults = draft.earlier_faults;
  std::erase_if(faults, [&draft](const Event* fault) {
    return !draft.is_of_tour && std::ranges::none_of(draft.background.bands, [fault](const FaultBand& band) {
      return band.from == fault && !band.effects.empty();
    });
  });
  if (faults.size() > kMaxNamedFaults) faults.erase(faults.begin(), faults.end() - kMaxNamedFaults);
  return faults;
}

// The circumstances name all faults of the story, because nothing shows which of them mattered.
void choose_faults_to_name(Draft& draft, const std::vector<const Event*>& faults) {
  // A fault explains neither an earlier read, nor why the store had refused a write and applied it.
  const auto& [kind, read, write, earlier] = draft.contradiction;
  const Operation* last = kind == Contradiction::Kind::kFailedSeen ? write : read;
  for (const Event* each : faults) {
    if (draft.is_violation() && std::ranges::contains(draft.background.run.needed_faults, each->index)) continue;
    if (last == nullptr || last->completion == nullptr || each->index < last->completion->index)
      draft.story.faults.push_back(each->index);
  }
}

}  // namespace

void add_faults(Draft& draft) {
  const Background& background = draft.background;
  const checkers::Nanos end = draft.shown_at();
  std::vector<const Event*> faults = faults_behind_states(background, end);
  const bool all_matter = !faults.empty();
  if (!all_matter) faults = faults_with_a_part(draft);
  const checkers::Nanos tour = checkers::start_of_tour(draft.history).value_or(end);
  draft.is_of_tour = draft.is_violation() && tour < end;
  if (draft.is_of_tour || (draft.is_violation() && faults.empty() && background.run.needed_faults.empty()))
    draft.earlier_faults = faults_before(background, draft.is_of_tour ? tour : settled_at(draft));
  if (faults.empty() && draft.earlier_faults.size() == 1) faults = draft.earlier_faults;
  choose_faults_to_name(draft, faults);
  for (const Event* each : last_of_earlier_faults(draft)) {
    if (!std::ranges::contains(faults, each)) faults.push_back(each);
  }
  // All faults have the same weight, so that none stands out by chance.
  const auto weight = faults.size() <= kMaxNamedFaults ? Moment::Weight::kEssential
                      : all_matter                     ? Moment::Weight::kCause
                                                       : Moment::Weight::kCarrier;
  for (const FaultBand& band : background.bands) {
    if (std::ranges::contains(faults, band.from)) add_band(draft, band, weight, end);
  }
  note_circumstances(draft);
}

void add_faults_since(Draft& draft, checkers::Nanos since, Moment::Weight weight) {
  const checkers::Nanos end = draft.selection.end;
  // The harness undoes all faults at the moment at which a scenario fails.
  const checkers::Nanos last_end = end - checkers::Nanos(draft.subject.is(Anomaly::kFailedAssertion) ? 1 : 0);
  for (const FaultBand& band : draft.background.bands) {
    if (band.from->time <= end && (band.to == nullptr || band.to->time > since))
      add_band(draft, band, weight, last_end);
  }
}

// Shrinking has removed what the failure does not need, so the rest belongs to its story, also on other keys. So does
// what a tour wrote to its key.
void add_schedule(Draft& draft) {
  const checkers::Nanos end = draft.end_of_rows();
  std::set<int64_t> events;
  for (const FaultBand& band : draft.background.bands) {
    const bool is_needed = std::ranges::contains(draft.background.run.needed_faults, band.from->index);
    if (!draft.is_violation() || band.from->time > end || !(is_needed || draft.shows_schedule)) continue;
    add_band(draft, band, is_needed ? Moment::Weight::kEssential : Moment::Weight::kCause, end);
    events.insert({band.from->index, (band.to != nullptr ? band.to : band.from)->index});
    if (is_needed && !std::ranges::contains(draft.story.needed_faults, band.from->index))
      draft.story.needed_faults.push_back(band.from->index);
  }
  for (const Operation& each : draft.background.operations.all()) {
    const bool belongs =
        checkers::is_of_main_phase(*each.invocation) || (each.key() == draft.subject.key && !each.final());
    if (!draft.shows_schedule || !belongs || each.start() > end) continue;
    if (!std::ranges::contains(draft.story.moments, each.invoked, &Moment::operation)) add_operation(draft, each);
    events.insert(each.invoked);
  }
  for (Moment& row : draft.story.moments)
    row.is_never_folded |= events.contains(row.event) || events.contains(row.operation);
}

}  // namespace harness
