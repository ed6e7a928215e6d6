#include "harness/search/fuzz/stand_ins.h"

#include <algorithm>
#include <ranges>

#include "checkers/common/effects.h"
#include "nemesis/track.h"

namespace harness {
namespace {

std::vector<nemesis::Cut> links_in(const checkers::Value& pairs) {
  std::vector<nemesis::Cut> links;
  for (const checkers::Value& pair : pairs.list()) links.push_back({pair.list()[0].string(), pair.list()[1].string()});
  return links;
}

}  // namespace

StandIns::StandIns(const Experiment& experiment, const RunSettings& settings, const Played& played)
    : experiment_(experiment),
      nodes_(nemesis_settings(settings).nodes),
      election_(nemesis::outlasting(std::max(Millis(1'000), settings.cluster.faults.elects_within))),
      cuts_{{Millis(0), {}}} {
  for (const checkers::Event& record : played.history.events) {
    if (record.process != checkers::kNemesisProcess || !record.fields["done"].boolean()) continue;
    const Millis at = time_in_schedule(record.time, settings);
    if (at >= experiment.length) break;
    const checkers::Effect effect = checkers::effect_of(record);
    if (effect == checkers::Effect::kCut || effect == checkers::Effect::kWhole) {
      cuts_[at] = links_in(record.value["cuts"]);
    } else {
      add(record, at);
    }
  }
}

void StandIns::add(const checkers::Event& record, Millis at) {
  std::vector<std::string> victims;
  for (const checkers::Value& node : record.value["nodes"].list()) victims.push_back(node.string());
  for (Absence& open : absences_) {
    const bool is_its = open.nodes.empty() || std::ranges::find_first_of(victims, open.nodes) != victims.end();
    if (is_its && to_string(nemesis::info(open.line.action).undo) == record.f) open.to = std::min(open.to, at);
  }
  const auto line = std::ranges::find_last_if(experiment_.faults, [&](const nemesis::FaultEvent& each) {
    return may_have_caused(each, record, at) && !std::ranges::contains(absences_, each, &Absence::line);
  });
  if (line.empty()) return;
  std::vector<nemesis::Cut> cuts = links_in(record.value["links"]);
  for (const auto& [victim, other] : std::views::cartesian_product(victims, nodes_)) {
    if (victim != other) cuts.insert(cuts.end(), {{victim, other}, {other, victim}});
  }
  if (!cuts.empty()) absences_.push_back({line.front(), at, experiment_.length, victims, cuts});
}

std::vector<Experiment> StandIns::of(const nemesis::FaultEvent& line) const {
  const auto same = std::ranges::find(absences_, line, &Absence::line);
  if (same == absences_.end()) return {};
  Absence earlier = *same, later = *same;
  earlier.from = std::max(Millis(0), same->from - election_);
  earlier.nodes.clear();  // their clients still reach them
  later.to = std::min(experiment_.length, same->to + election_);
  return {with(*same), with(earlier), with(later)};
}

// A partition replaces the one before it, so all of them are written anew.
Experiment StandIns::with(const Absence& absence) const {
  using enum nemesis::FaultEvent::Action;
  Experiment other = experiment_.without_lines({absence.line});
  std::erase_if(other.faults, [](const auto& line) { return line.action == kPartition || line.action == kHeal; });
  auto changes = cuts_;
  for (const Millis at : {absence.from, absence.to}) changes.emplace(at, std::prev(cuts_.upper_bound(at))->second);
  std::set<nemesis::Cut> before;
  for (const auto& [at, own] : changes) {
    std::set<nemesis::Cut> cuts(own.begin(), own.end());
    if (absence.from <= at && at < absence.to) cuts.insert_range(absence.cuts);
    if (cuts == std::exchange(before, cuts)) continue;
    other.faults.push_back(nemesis::event_of(at, cuts.empty() ? kHeal : kPartition));
    other.faults.back().shape = cuts.empty() ? "" : "some";
    other.faults.back().cuts.assign_range(cuts);
  }
  if (!absence.nodes.empty()) {
    other.faults.push_back(nemesis::event_of(absence.from, kCutClients, absence.nodes));
    other.faults.push_back(nemesis::event_of(absence.to, kAdmitClients, absence.nodes));
  }
  std::ranges::stable_sort(other.faults, {}, &nemesis::FaultEvent::at);
  return other;
}

}  // namespace harness
