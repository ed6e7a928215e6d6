#include "nemesis/action.h"

#include <algorithm>

namespace nemesis {
namespace {

using Id = FaultEvent::Action;
using Applied = Action::Applied;
using Operands = Action::Operands;
using checkers::Effect;
using Disk = FaultTarget::Disk;
using Storage = FaultTarget::Storage;

Applied nothing_counted(const FaultTarget::Status& status) {
  return status.map([] { return uint64_t{0}; });
}

// For each node. The first that fails is told; the others are seen to all the same.
template <typename One>
Applied each(const FaultEvent& fault, const One& one) {
  FaultTarget::Status all;
  for (const std::string& node : fault.nodes) {
    if (const FaultTarget::Status status = one(node); !status && all) all = status;
  }
  return nothing_counted(all);
}

template <Disk disk>
Applied set_disks(FaultTarget& hosts, const FaultEvent& fault) {
  return each(fault, [&](const std::string& node) { return hosts.set_disk(node, disk); });
}

template <Storage storage>
Applied set_storages(FaultTarget& hosts, const FaultEvent& fault) {
  return each(fault, [&](const std::string& node) { return hosts.set_storage(node, storage); });
}

Applied kill_storage(FaultTarget& hosts, const FaultEvent& fault) {
  const bool lose_data = fault.action == Id::kLoseStorage;
  return each(fault, [&](const std::string& node) { return hosts.kill_storage(node, lose_data); });
}

Applied set_clocks(FaultTarget& hosts, const FaultEvent& fault) {
  const int skew = fault.action == Id::kSkewClock ? fault.count : 0;
  const int drift = fault.action == Id::kDriftClock ? fault.count : 0;
  return each(fault, [&](const std::string& node) { return hosts.set_clock(node, skew, drift); });
}

Applied set_network(FaultTarget& hosts, const FaultEvent& fault) {
  return nothing_counted(hosts.set_network(fault.count, fault.doubled, fault.disordered));
}

Applied slow_links(FaultTarget& hosts, const FaultEvent& fault) {
  return nothing_counted(hosts.slow_links(fault.cuts, fault.count));
}

Applied lose_replies(FaultTarget& hosts, const FaultEvent& fault) {
  return nothing_counted(hosts.lose_replies(fault.nodes));
}

constexpr std::string_view kBadDisks = "disks of {} bad";
constexpr std::string_view kWrongClocks = "clocks of {} wrong";
constexpr std::string_view kWithoutStorage = "{} without storage";
constexpr std::string_view kDown = "{} down";

template <Storage storage>
Action spoils_storage(Id id, std::string_view name) {
  return {.id = id,
          .name = name,
          .operands = Operands::kNodes,
          .effect = Effect::kDiskBad,
          .apply = set_storages<storage>,
          .in_force = "storage of {} bad",
          .undo = Id::kGoodStorage,
          .only_simulated = true};
}

std::vector<Action> make_actions() {
  return {
      {.id = Id::kPartition,
       .name = "partition",
       .operands = Operands::kCuts,
       .effect = Effect::kCut,
       .apply = [](FaultTarget& hosts, const FaultEvent& fault) { return nothing_counted(hosts.set_cuts(fault.cuts)); },
       .in_force = "partition {}",
       .undo = Id::kHeal,
       .in_history = "start-partition"},
      {.id = Id::kHeal,
       .name = "heal",
       .effect = Effect::kWhole,
       .apply = [](FaultTarget& hosts, const FaultEvent&) -> Applied {
         const FaultTarget::Status healed = hosts.set_cuts({});
         const Applied dropped = hosts.dropped_packets();
         return healed ? dropped : tl::unexpected(healed.error());
       },
       .in_history = "stop-partition",
       .said = "heal the network",
       .counts = "dropped_packets"},
      {.id = Id::kDropAcks,
       .name = "drop-acks",
       .operands = Operands::kNodes,
       .effect = Effect::kRepliesLost,
       .apply = lose_replies,
       .in_force = "replies of {} get lost",
       .undo = Id::kPassAcks,
       .in_history = "start-drop-acks"},
      {.id = Id::kPassAcks,
       .name = "pass-acks",
       .effect = Effect::kRepliesHeard,
       .apply = [](FaultTarget& hosts, const FaultEvent&) -> Applied {
         const FaultTarget::Status passed = hosts.lose_replies({});
         const Applied lost = hosts.lost_replies();
         return passed ? lost : tl::unexpected(passed.error());
       },
       .in_history = "stop-drop-acks",
       .said = "replies get through again",
       .counts = "lost_replies"},
      {.id = Id::kBadNetwork,
       .name = "bad-network",
       .operands = Operands::kNetwork,
       .effect = Effect::kSlow,
       .apply = set_network,
       .in_force = "bad network",
       .undo = Id::kGoodNetwork,
       .only_simulated = true},
      {.id = Id::kGoodNetwork,
       .name = "good-network",
       .effect = Effect::kFast,
       .apply = set_network,
       .only_simulated = true},
      {.id = Id::kSlowLinks,
       .name = "slow-links",
       .operands = Operands::kLinks,
       .effect = Effect::kSlow,
       .apply = slow_links,
       .in_force = "slow links",
       .undo = Id::kFastLinks,
       .only_simulated = true},
      {.id = Id::kFastLinks,
       .name = "fast-links",
       .effect = Effect::kFast,
       .apply = slow_links,
       .only_simulated = true},
      {.id = Id::kSkewClock,
       .name = "skew-clock",
       .operands = Operands::kNumberAndNodes,
       .effect = Effect::kClockOff,
       .apply = set_clocks,
       .in_force = kWrongClocks,
       .undo = Id::kTrueClock,
       .only_simulated = true,
       .number = "milliseconds"},
      {.id = Id::kDriftClock,
       .name = "drift-clock",
       .operands = Operands::kNumberAndNodes,
       .effect = Effect::kClockOff,
       .apply = set_clocks,
       .in_force = kWrongClocks,
       .undo = Id::kTrueClock,
       .only_simulated = true,
       .number = "millionths"},
      {.id = Id::kTrueClock,
       .name = "true-clock",
       .operands = Operands::kNodes,
       .effect = Effect::kClockTrue,
       .apply = set_clocks,
       .only_simulated = true},
      {.id = Id::kSlowDisk,
       .name = "slow-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskBad,
       .apply = set_disks<Disk::kSlow>,
       .in_force = kBadDisks,
       .undo = Id::kGoodDisk,
       .only_simulated = true},
      {.id = Id::kHangDisk,
       .name = "hang-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskBad,
       .apply = set_disks<Disk::kHung>,
       .in_force = kBadDisks,
       .undo = Id::kGoodDisk,
       .only_simulated = true},
      {.id = Id::kFailDisk,
       .name = "fail-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskBad,
       .apply = set_disks<Disk::kFailing>,
       .in_force = kBadDisks,
       .undo = Id::kGoodDisk,
       .only_simulated = true},
      {.id = Id::kTearDisk,
       .name = "tear-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskBad,
       .apply = set_disks<Disk::kTorn>,
       .in_force = kBadDisks,
       .undo = Id::kGoodDisk,
       .only_simulated = true},
      {.id = Id::kGoodDisk,
       .name = "good-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskGood,
       .apply = set_disks<Disk::kGood>,
       .only_simulated = true},
      {.id = Id::kPause,
       .name = "pause",
       .operands = Operands::kNodes,
       .effect = Effect::kPaused,
       .apply =
           [](FaultTarget& hosts, const FaultEvent& fault) {
             return each(fault, [&](const std::string& node) { return hosts.pause(node); });
           },
       .in_force = "{} paused",
       .undo = Id::kResume},
      {.id = Id::kResume,
       .name = "resume",
       .operands = Operands::kNodes,
       .effect = Effect::kResumed,
       .apply =
           [](FaultTarget& hosts, const FaultEvent& fault) {
             return each(fault, [&](const std::string& node) { return hosts.resume(node); });
           }},
      {.id = Id::kKillStorage,
       .name = "kill-storage",
       .operands = Operands::kNodes,
       .apply = kill_storage,
       .in_force = kWithoutStorage,
       .undo = Id::kRestartStorage},
      {.id = Id::kLoseStorage,
       .name = "lose-storage",
       .operands = Operands::kNodes,
       .effect = Effect::kStorageLost,
       .apply = kill_storage,
       .in_force = kWithoutStorage,
       .undo = Id::kRestartStorage},
      {.id = Id::kRestartStorage,
       .name = "restart-storage",
       .operands = Operands::kNodes,
       .effect = Effect::kStorageBack,
       .apply =
           [](FaultTarget& hosts, const FaultEvent& fault) {
             return each(fault, [&](const std::string& node) { return hosts.restart_storage(node); });
           }},
      spoils_storage<Storage::kStalled>(Id::kStallStorage, "stall-storage"),
      spoils_storage<Storage::kLru>(Id::kLruStorage, "lru-storage"),
      spoils_storage<Storage::kLazy>(Id::kLazyStorage, "lazy-storage"),
      spoils_storage<Storage::kTight>(Id::kTightStorage, "tight-storage"),
      {.id = Id::kGoodStorage,
       .name = "good-storage",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskGood,
       .apply = set_storages<Storage::kGood>,
       .only_simulated = true},
      {.id = Id::kEvictStorage,
       .name = "evict-storage",
       .operands = Operands::kNodes,
       .apply = set_storages<Storage::kEvicted>,
       .only_simulated = true},
      {.id = Id::kUpgrade,
       .name = "upgrade",
       .operands = Operands::kNodes,
       .apply =
           [](FaultTarget& hosts, const FaultEvent& fault) {
             return each(fault, [&](const std::string& node) { return hosts.upgrade(node); });
           }},
      {.id = Id::kKill,
       .name = "kill",
       .operands = Operands::kNodes,
       .effect = Effect::kDown,
       .apply = [](FaultTarget& hosts,
                   const FaultEvent& fault) { return nothing_counted(hosts.kill_at_once(fault.nodes)); },
       .in_force = kDown,
       .undo = Id::kRestart},
      {.id = Id::kUnplug,
       .name = "unplug",
       .operands = Operands::kNodes,
       .effect = Effect::kDown,
       .apply = set_storages<Storage::kUnplugged>,
       .in_force = kDown,
       .undo = Id::kRestart,
       .only_simulated = true},
      {.id = Id::kLoseDisk,
       .name = "lose-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskLost,
       .apply = [](FaultTarget& hosts,
                   const FaultEvent& fault) { return nothing_counted(hosts.lose_disks(fault.nodes)); },
       .in_force = kDown,
       .undo = Id::kRestart},
      {.id = Id::kCopyDisk,
       .name = "copy-disk",
       .operands = Operands::kNodes,
       .apply = [](FaultTarget& hosts,
                   const FaultEvent& fault) { return nothing_counted(hosts.copy_disks(fault.nodes)); }},
      {.id = Id::kOldDisk,
       .name = "old-disk",
       .operands = Operands::kNodes,
       .effect = Effect::kDiskLost,
       .apply = [](FaultTarget& hosts,
                   const FaultEvent& fault) { return nothing_counted(hosts.put_back_disks(fault.nodes)); },
       .in_force = kDown,
       .undo = Id::kRestart},
      {.id = Id::kRestart,
       .name = "restart",
       .operands = Operands::kNodes,
       .effect = Effect::kUp,
       .apply =
           [](FaultTarget& hosts, const FaultEvent& fault) {
             return each(fault, [&](const std::string& node) { return hosts.restart(node); });
           }},
      // What these do is recorded as the kill and the restart that they become.
      {.id = Id::kKillAckers, .name = "kill-ackers", .operands = Operands::kCount},
      {.id = Id::kRestartAckers, .name = "restart-ackers"},
      {.id = Id::kJoin, .name = "join", .operands = Operands::kMembers, .effect = Effect::kJoins},
      {.id = Id::kLeave, .name = "leave", .operands = Operands::kMembers, .effect = Effect::kLeaves},
      {.id = Id::kRemove, .name = "remove", .operands = Operands::kMembers, .effect = Effect::kRemoved},
  };
}

}  // namespace

const std::vector<Action>& all_actions() {
  static const std::vector<Action> all = make_actions();
  return all;
}

const Action& info(Id action) { return all_actions()[static_cast<size_t>(action)]; }

const Action* find_action(std::string_view name) {
  const std::vector<Action>& all = all_actions();
  const auto found = std::find_if(all.begin(), all.end(), [name](const Action& a) { return a.name == name; });
  return found == all.end() ? nullptr : &*found;
}

std::string_view to_string(Id action) { return info(action).name; }
bool only_simulated(Id action) { return info(action).only_simulated; }
bool changes_members(Id action) { return info(action).operands == Operands::kMembers; }
bool kills(Id action) { return info(action).effect == Effect::kDown || action == Id::kKillAckers; }

bool wipes(Id action) {
  const Effect effect = info(action).effect;
  return effect == Effect::kDiskLost || effect == Effect::kStorageLost || effect == Effect::kRemoved;
}

}  // namespace nemesis
