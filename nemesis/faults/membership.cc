#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// Returns how many members may be removed in a run. Each removal loses a disk, so the limit is W-1. If other faults
// also lose disks, the limit is 0, because the two kinds of loss could overlap.
int most_removals(const ScheduleBuilder& builder) {
  const std::vector<std::string>& others = builder.settings.nemeses;
  const bool disks_are_lost = builder.kills_lose_disks() || any_of(others, &Nemesis::loses_disks) ||
                              any_of(others, &Nemesis::needs_storage_server);
  return disks_are_lost || !builder.settings.removes_members ? 0 : builder.settings.spare_copies;
}

// Schedules membership changes: nodes join (one or two at once), leave, or die for good and are removed. Each change
// waits for the previous one to finish. With `at_ack`, each change starts right when a write is acknowledged. The
// departing node is then chosen at run time, among the nodes that acknowledged that write.
void draw_changes(ScheduleBuilder& builder, bool at_ack) {
  const Settings& settings = builder.settings;
  Random random = random_of(at_ack ? "change-at-ack" : "membership", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, {}, random);
  Nodes members = settings.nodes;
  Nodes spares = settings.spares;
  int removals = most_removals(builder);
  bool first = true;
  while (const std::optional<Span> span = track.next()) {
    FaultEvent event;
    event.at = span->from;
    event.at_ack = at_ack;
    const uint64_t drawn = random.below(4);
    const bool many = members.size() > settings.least_members;
    if (!spares.empty() && (first || drawn < 2 || !many)) {
      event.action = Id::kJoin;
      const size_t count = std::min<size_t>(1 + random.below(2), spares.size());
      event.nodes.assign(spares.begin(), spares.begin() + static_cast<std::ptrdiff_t>(count));
      spares.erase(spares.begin(), spares.begin() + static_cast<std::ptrdiff_t>(count));
      members.insert(members.end(), event.nodes.begin(), event.nodes.end());
    } else if (many) {
      const bool removed = drawn == 3 && removals > 0;
      removals -= removed;
      event.action = removed ? Id::kRemove : Id::kLeave;
      event.nodes = choose(members, 1, random);
      members.erase(std::find(members.begin(), members.end(), event.nodes.front()));
      if (at_ack) event.nodes.clear();
    } else {
      break;
    }
    builder.add(std::move(event));
    first = false;
  }
}

std::string why_no_changes(const Settings& settings) {
  const auto changes = [](const std::string& name) { return find_nemesis(name)->changes_members; };
  if (std::count_if(settings.nemeses.begin(), settings.nemeses.end(), changes) < 2) return "";
  return "the nemeses membership and change-at-ack cannot be combined, because both would add the same nodes: choose "
         "one";
}

}  // namespace

Nemesis membership() {
  return {.name = "membership",
          .what = "adds nodes (one or two at a time), makes nodes leave, and removes nodes that have died permanently",
          .draw = [](ScheduleBuilder& builder) { draw_changes(builder, false); },
          .why_not = why_no_changes,
          .actions = {Id::kJoin, Id::kLeave, Id::kRemove},
          .changes_members = true};
}

Nemesis change_at_ack() {
  return {.name = "change-at-ack",
          .what =
              "adds or removes a node just as a write is acknowledged; a node that leaves is one that acknowledged the "
              "write",
          .draw = [](ScheduleBuilder& builder) { draw_changes(builder, true); },
          .why_not = why_no_changes,
          .actions = {Id::kJoin, Id::kLeave, Id::kRemove},
          .changes_members = true,
          .needs_ackers = true};
}

}  // namespace nemesis::faults
