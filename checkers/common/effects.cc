#include "checkers/common/effects.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>

namespace checkers {
namespace {

struct Named {
  Effect effect;
  std::string_view name;
};

constexpr Named kNames[] = {
    {Effect::kCut, "cut"},
    {Effect::kWhole, "whole"},
    {Effect::kDown, "down"},
    {Effect::kUp, "up"},
    {Effect::kPaused, "paused"},
    {Effect::kResumed, "resumed"},
    {Effect::kDiskLost, "disk-lost"},
    {Effect::kStorageLost, "storage-lost"},
    {Effect::kStorageBack, "storage-back"},
    {Effect::kJoins, "joins"},
    {Effect::kLeaves, "leaves"},
    {Effect::kRemoved, "removed"},
    {Effect::kRepliesLost, "replies-lost"},
    {Effect::kRepliesHeard, "replies-heard"},
    {Effect::kSlow, "slow"},
    {Effect::kFast, "fast"},
    {Effect::kClockOff, "clock-off"},
    {Effect::kClockTrue, "clock-true"},
    {Effect::kDiskBad, "disk-bad"},
    {Effect::kDiskGood, "disk-good"},
    {Effect::kClientsCut, "clients-cut"},
    {Effect::kClientsBack, "clients-back"},
};

// Maps a fault's name to its effect, for histories that lack the field `effect`. Only the effects that checkers use are
// listed.
constexpr Named kFaults[] = {
    {Effect::kCut, "start-partition"},
    {Effect::kWhole, "stop-partition"},
    {Effect::kDown, "kill"},
    {Effect::kUp, "restart"},
    {Effect::kPaused, "pause"},
    {Effect::kResumed, "resume"},
    {Effect::kDiskLost, "lose-disk"},
    {Effect::kStorageLost, "lose-storage"},
    {Effect::kStorageBack, "restart-storage"},
    {Effect::kJoins, "join"},
    {Effect::kLeaves, "leave"},
    {Effect::kRemoved, "remove"},
};

// Maps the name of a nemesis to the effects of its faults, for histories whose settings lack the field `effects`.
constexpr Named kNemeses[] = {
    {Effect::kDown, "kill"},           {Effect::kDown, "kill-ackers"},
    {Effect::kDiskLost, "lose-disk"},  {Effect::kDiskLost, "lose-many-disks"},
    {Effect::kDiskLost, "old-disk"},   {Effect::kDiskLost, "kill-storage"},
    {Effect::kDiskLost, "membership"}, {Effect::kDiskLost, "change-at-ack"},
};

template <typename Names>
Effect find(const Names& names, std::string_view name) {
  const auto* found =
      std::find_if(std::begin(names), std::end(names), [name](const Named& named) { return named.name == name; });
  return found == std::end(names) ? Effect::kNone : found->effect;
}

}  // namespace

std::string_view to_string(Effect effect) {
  for (const Named& named : kNames) {
    if (named.effect == effect) return named.name;
  }
  return "";
}

Effect effect_of(const Event& event) {
  const Value& told = event.fields["effect"];
  return told.is_string() ? find(kNames, told.string()) : find(kFaults, event.f);
}

std::vector<std::pair<Nanos, std::string>> power_cuts_in(const std::vector<const Event*>& faults) {
  std::vector<std::pair<Nanos, std::string>> cuts;
  std::set<std::string> tearing;
  for (const Event* fault : faults) {
    for (const Value& name : fault->value["nodes"].list()) {
      const std::string& node = name.string();
      if (fault->f == "tear-disk") tearing.insert(node);
      if (fault->f == "good-disk" && fault->fields["done"].boolean()) tearing.erase(node);
      if (fault->f == "cut-power" || (effect_of(*fault) == Effect::kDown && tearing.contains(node)))
        cuts.emplace_back(fault->time, node);
    }
  }
  return cuts;
}

bool expects(const TestInfo& test, Effect effect) {
  const bool told = !test.effects.empty();
  const std::vector<std::string>& names = told ? test.effects : test.nemesis;
  return std::any_of(names.begin(), names.end(), [told, effect](const std::string& name) {
    return (told ? find(kNames, name) : find(kNemeses, name)) == effect;
  });
}

}  // namespace checkers
