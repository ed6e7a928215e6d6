#include "checkers/common/disturbances.h"

#include <algorithm>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"

namespace checkers {
namespace {

bool can_keep_replicas_apart(Effect effect) {
  using enum Effect;
  constexpr Effect kHarmless[] = {kWhole,    kUp,          kResumed,     kStorageBack,  kFast,      kClockTrue,
                                  kDiskGood, kRepliesLost, kClientsBack, kRepliesHeard, kClientsCut};
  return std::ranges::count(kHarmless, effect) == 0;
}

// True if `record` ends what `fault` has done to `node`. Other faults than these count until the end of the run.
bool undoes(const Event& record, const Event& fault, const Value& node) {
  using enum Effect;
  constexpr std::pair<Effect, Effect> kOfNodes[] = {
      {kPaused, kResumed}, {kDown, kUp}, {kDiskLost, kUp}, {kClockOff, kClockTrue}};
  // Several faults share these effects, and each has its own end.
  constexpr std::pair<std::string_view, std::string_view> kByName[] = {{"bad-network", "good-network"},
                                                                       {"slow-links", "fast-links"},
                                                                       {"narrow-links", "wide-links"},
                                                                       {"copy-disk", "copy-disk"},
                                                                       {"reset-connections", "reset-connections"}};
  const std::pair effects(effect_of(fault), effect_of(record));
  if (effects == std::pair(kCut, kWhole)) return true;
  if (std::ranges::count(kByName, std::pair<std::string_view, std::string_view>(fault.f, record.f)) > 0) return true;
  const bool fits = std::ranges::count(kOfNodes, effects) > 0 ||
                    (effects.first == kDiskBad && record.f == "good-disk") ||
                    (fault.f == "stall-threads" && record.f == "resume-threads") ||
                    (fault.f == "begin" && record.f == "end" && fault.value["fault"] == record.value["fault"]);
  return fits && std::ranges::count(record.value["nodes"].list(), node) > 0;
}

}  // namespace

std::vector<Disturbance> disturbances_in(const std::vector<const Event*>& records) {
  std::vector<Disturbance> all;
  std::vector<size_t> open;  // places in `all`
  for (const Event* record : records) {
    if (is_look(record->f)) continue;
    if (record->fields["done"].boolean()) {
      List restarted;  // a new process is not paused, even if the one before it was
      for (const size_t place : open) {
        if (effect_of(*record) == Effect::kUp && undoes(*record, *all[place].fault, all[place].node))
          restarted.push_back(all[place].node);
      }
      std::erase_if(open, [&](size_t place) {
        Disturbance& each = all[place];
        const bool ends = undoes(*record, *each.fault, each.node) ||
                          (effect_of(*each.fault) == Effect::kPaused && std::ranges::count(restarted, each.node) > 0);
        if (!record->fields["error"].is_null() || !ends) return false;
        // The last message that a slow link has taken arrives only after its delay.
        const int64_t delay = each.fault->f == "slow-links" ? each.fault->value["milliseconds"].integer() : 0;
        each.undone = record->time + std::chrono::milliseconds(delay);
        return true;
      });
    } else if (record->f != "end" && can_keep_replicas_apart(effect_of(*record))) {
      const List& nodes = record->value["nodes"].list();
      for (const Value& node : nodes.empty() ? List{Value()} : nodes) {
        open.push_back(all.size());
        all.push_back({record, node});
      }
    }
  }
  return all;
}

}  // namespace checkers
