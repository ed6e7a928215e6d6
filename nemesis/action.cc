#include "nemesis/action.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "nemesis/connections.h"
#include "nemesis/partitions.h"

namespace nemesis {
namespace {

using Id = FaultEvent::Action;
using Operands = Action::Operands;
using checkers::Effect;

constexpr std::string_view kWithoutStorage = "{} without storage";

Action spoils_clock(Id id, std::string_view name, Operands operands) {
  return {.id = id,
          .name = name,
          .operands = operands,
          .effect = Effect::kClockOff,
          .in_force = "clock skew on {}",
          .undo = Id::kTrueClock};
}

Action spoils_storage(Id id, std::string_view name) {
  return {.id = id,
          .name = name,
          .operands = Operands::kNodes,
          .effect = Effect::kDiskBad,
          .in_force = "storage faults on {}",
          .undo = Id::kGoodStorage};
}

Action spoils_disk(Id id, std::string_view name) {
  return {.id = id,
          .name = name,
          .operands = Operands::kNodes,
          .effect = Effect::kDiskBad,
          .in_force = "disk faults on {}",
          .undo = Id::kGoodDisk};
}

Action intercepts(Id id, std::string_view name) {
  return {.id = id,
          .name = name,
          .operands = Operands::kMessages,
          .effect = Effect::kSlow,
          .in_force = "messages intercepted",
          .undo = Id::kPassMessages};
}

Action takes_down(Id id, std::string_view name, Effect effect) {
  return {.id = id,
          .name = name,
          .operands = Operands::kNodes,
          .effect = effect,
          .in_force = "{} down",
          .undo = Id::kRestart};
}

Action crashes(Action action, std::optional<Id> with_power = {}) {
  action.takes_point = true;
  action.with_power = with_power;
  return action;
}

Action at_start(Id id, std::string_view name, Id crash) {
  return {.id = id, .name = name, .operands = Operands::kNodes, .by_runner = true, .crash_at_start = crash};
}

std::vector<Action> make_actions() {
  return {
      {.id = Id::kPartition,
       .name = "partition",
       .operands = Operands::kCuts,
       .effect = Effect::kCut,
       .in_force = "partition {}",
       .undo = Id::kHeal,
       .in_history = "start-partition"},
      {.id = Id::kHeal,
       .name = "heal",
       .effect = Effect::kWhole,
       .in_history = "stop-partition",
       .said = "heal the network"},
      {.id = Id::kDropAcks,
       .name = "drop-acks",
       .operands = Operands::kNodes,
       .effect = Effect::kRepliesLost,
       .in_force = "replies from {} are dropped",
       .undo = Id::kPassAcks,
       .in_history = "start-drop-acks"},
      {.id = Id::kPassAcks,
       .name = "pass-acks",
       .effect = Effect::kRepliesHeard,
       .in_history = "stop-drop-acks",
       .said = "replies are delivered again"},
      {.id = Id::kCutClients,
       .name = "cut-clients",
       .operands = Operands::kNodes,
       .effect = Effect::kClientsCut,
       .in_force = "{} cut off from clients",
       .undo = Id::kAdmitClients},
      {.id = Id::kAdmitClients, .name = "admit-clients", .operands = Operands::kNodes, .effect = Effect::kClientsBack},
      {.id = Id::kBadNetwork,
       .name = "bad-network",
       .operands = Operands::kNetwork,
       .effect = Effect::kSlow,
       .in_force = "bad network",
       .undo = Id::kGoodNetwork},
      {.id = Id::kGoodNetwork, .name = "good-network", .effect = Effect::kFast},
      {.id = Id::kSlowLinks,
       .name = "slow-links",
       .operands = Operands::kLinks,
       .effect = Effect::kSlow,
       .in_force = "slow links",
       .undo = Id::kFastLinks},
      {.id = Id::kFastLinks, .name = "fast-links", .effect = Effect::kFast},
      {.id = Id::kNarrowLinks,
       .name = "narrow-links",
       .operands = Operands::kBandwidth,
       .effect = Effect::kSlow,
       .in_force = "narrow links",
       .undo = Id::kWideLinks},
      {.id = Id::kWideLinks, .name = "wide-links", .effect = Effect::kFast},
      {.id = Id::kResetConnections, .name = "reset-connections", .operands = Operands::kNodes},
      intercepts(Id::kLoseMessages, "lose-messages"),
      intercepts(Id::kHoldMessages, "hold-messages"),
      intercepts(Id::kSplitMessages, "split-messages"),
      intercepts(Id::kBreakConnections, "break-connections"),
      {.id = Id::kPassMessages, .name = "pass-messages", .effect = Effect::kFast},
      spoils_clock(Id::kSkewClock, "skew-clock", Operands::kSkew),
      spoils_clock(Id::kDriftClock, "drift-clock", Operands::kDrift),
      spoils_clock(Id::kStrobeClock, "strobe-clock", Operands::kStrobe),
      {.id = Id::kTrueClock, .name = "true-clock", .operands = Operands::kNodes, .effect = Effect::kClockTrue},
      spoils_disk(Id::kSlowDisk, "slow-disk"),
      spoils_disk(Id::kHangDisk, "hang-disk"),
      spoils_disk(Id::kFailDisk, "fail-disk"),
      spoils_disk(Id::kFillDisk, "fill-disk"),
      spoils_disk(Id::kTearDisk, "tear-disk"),
      {.id = Id::kGoodDisk, .name = "good-disk", .operands = Operands::kNodes, .effect = Effect::kDiskGood},
      {.id = Id::kPause,
       .name = "pause",
       .operands = Operands::kNodes,
       .effect = Effect::kPaused,
       .in_force = "{} paused",
       .undo = Id::kResume},
      {.id = Id::kResume, .name = "resume", .operands = Operands::kNodes, .effect = Effect::kResumed},
      {.id = Id::kStallThreads,
       .name = "stall-threads",
       .operands = Operands::kStalls,
       .effect = Effect::kSlow,
       .in_force = "stalled threads on {}",
       .undo = Id::kResumeThreads},
      {.id = Id::kResumeThreads, .name = "resume-threads", .operands = Operands::kNodes, .effect = Effect::kFast},
      {.id = Id::kKillStorage,
       .name = "kill-storage",
       .operands = Operands::kNodes,
       .in_force = kWithoutStorage,
       .undo = Id::kRestartStorage},
      {.id = Id::kLoseStorage,
       .name = "lose-storage",
       .operands = Operands::kNodes,
       .effect = Effect::kStorageLost,
       .in_force = kWithoutStorage,
       .undo = Id::kRestartStorage},
      {.id = Id::kRestartStorage,
       .name = "restart-storage",
       .operands = Operands::kNodes,
       .effect = Effect::kStorageBack},
      spoils_storage(Id::kStallStorage, "stall-storage"),
      spoils_storage(Id::kLruStorage, "lru-storage"),
      spoils_storage(Id::kLazyStorage, "lazy-storage"),
      spoils_storage(Id::kTightStorage, "tight-storage"),
      {.id = Id::kGoodStorage, .name = "good-storage", .operands = Operands::kNodes, .effect = Effect::kDiskGood},
      {.id = Id::kEvictStorage, .name = "evict-storage", .operands = Operands::kNodes},
      {.id = Id::kUpgrade, .name = "upgrade", .operands = Operands::kNodes},
      crashes(takes_down(Id::kKill, "kill", Effect::kDown)),
      takes_down(Id::kTerminate, "terminate", Effect::kDown),
      crashes(at_start(Id::kKillAtStart, "kill-at-start", Id::kKill)),
      crashes(at_start(Id::kCutPowerAtStart, "cut-power-at-start", Id::kCutPower), Id::kKillAtStart),
      takes_down(Id::kUnplug, "unplug", Effect::kDown),
      takes_down(Id::kLoseDisk, "lose-disk", Effect::kDiskLost),
      {.id = Id::kCopyDisk, .name = "copy-disk", .operands = Operands::kNodes},
      takes_down(Id::kOldDisk, "old-disk", Effect::kDiskLost),
      crashes(takes_down(Id::kCutPower, "cut-power", Effect::kDown), Id::kKill),
      // A damaged disk counts as a lost disk, because its data must be restored from other nodes.
      takes_down(Id::kFlipBit, "flip-bit", Effect::kDiskLost),
      takes_down(Id::kTruncateFile, "truncate-file", Effect::kDiskLost),
      {.id = Id::kBeginCustom,
       .name = "begin",
       .operands = Operands::kCustom,
       .in_force = "custom fault on {}",
       .undo = Id::kEndCustom,
       .by_runner = true},
      {.id = Id::kEndCustom, .name = "end", .operands = Operands::kCustom, .by_runner = true},
      {.id = Id::kRestart, .name = "restart", .operands = Operands::kNodes, .effect = Effect::kUp},
      // In histories, the next two actions are recorded as an ordinary kill and an ordinary restart.
      {.id = Id::kKillAckers, .name = "kill-ackers", .operands = Operands::kVictims, .by_runner = true},
      {.id = Id::kRestartAckers, .name = "restart-ackers", .by_runner = true},
      {.id = Id::kJoin, .name = "join", .operands = Operands::kMembers, .effect = Effect::kJoins, .by_runner = true},
      {.id = Id::kLeave, .name = "leave", .operands = Operands::kMembers, .effect = Effect::kLeaves, .by_runner = true},
      {.id = Id::kRemove,
       .name = "remove",
       .operands = Operands::kMembers,
       .effect = Effect::kRemoved,
       .by_runner = true},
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

FaultEvent event_of(Millis at, Id action, std::vector<std::string> nodes) {
  FaultEvent event;
  event.at = at;
  event.action = action;
  event.nodes = std::move(nodes);
  return event;
}

FaultEvent ending(Id undo, std::vector<std::string> nodes) {
  if (info(undo).operands != Operands::kNodes) nodes.clear();
  return event_of({}, undo, std::move(nodes));
}

std::string_view to_string(Id action) { return info(action).name; }

bool is_message_type(std::string_view type) {
  const auto is_plain = [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 ||
           std::string_view("_-.:/").find(letter) != std::string_view::npos;
  };
  return !type.empty() && std::ranges::all_of(type, is_plain);
}

bool is_placeholder(std::string_view name, const FaultEvent& event) {
  if (name == kClients) return needs_connections(event.action);
  return name == kLeader || name == kFormerLeader || (event.trigger && (name == kSender || name == kReceiver));
}

bool aims_at(const FaultEvent& event, std::string_view placeholder) {
  const auto is_its_link = [placeholder](const Cut& link) {
    return link.from == placeholder || link.to == placeholder;
  };
  return (event.shape == placeholder && event.cuts.empty()) || std::ranges::any_of(event.cuts, is_its_link) ||
         std::ranges::count(event.nodes, placeholder) > 0;
}

bool aims_at_leader(const FaultEvent& event) { return aims_at(event, kLeader) || aims_at(event, kFormerLeader); }

void take_aim(FaultEvent& event, std::string_view placeholder, const std::string& node, std::vector<std::string> all) {
  if (event.shape == placeholder && event.cuts.empty()) {
    std::erase(all, node);
    all.insert(all.begin(), node);
    Partition partition = isolate_one(all);
    event.cuts = std::move(partition.cuts);
    event.sides = std::move(partition.sides);
  }
  std::ranges::replace(event.nodes, placeholder, node);
  for (Cut& link : event.cuts) {
    if (link.from == placeholder) link.from = node;
    if (link.to == placeholder) link.to = node;
  }
  // A rule about messages that had no link left would apply to all.
  const auto is_loop = [](const Cut& link) { return link.from == link.to; };
  if (event.message_type.empty() || !std::ranges::all_of(event.cuts, is_loop)) std::erase_if(event.cuts, is_loop);
}

bool only_ends_a_fault(Id action) {
  return std::ranges::any_of(all_actions(),
                             [action](const Action& other) { return !other.in_force.empty() && other.undo == action; });
}

bool is_at_start(Id action) { return info(action).crash_at_start.has_value(); }
bool changes_members(Id action) { return info(action).operands == Operands::kMembers; }
bool kills(Id action) { return info(action).effect == Effect::kDown || action == Id::kKillAckers; }

bool cuts_power(Id action) { return info(action).with_power.has_value(); }
bool loses_unsynced(Id action) { return cuts_power(action) || action == Id::kTearDisk; }
bool sets_clock_wrong(Id action) { return info(action).effect == Effect::kClockOff; }

bool wipes(Id action) {
  const Effect effect = info(action).effect;
  return effect == Effect::kDiskLost || effect == Effect::kStorageLost || effect == Effect::kRemoved;
}

}  // namespace nemesis
