// What one line of a schedule makes happen. An action is a primitive: faults (nemesis.h) are made of them.
//
// A new one is a method of FaultTarget with its real and its simulated implementation, a name below, and a row in
// action.cc; schedules, histories, progress and undoing follow from the row.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/common/effects.h"
#include "nemesis/fault_target.h"

namespace nemesis {

using Millis = std::chrono::milliseconds;

struct FaultEvent {
  enum class Action {
    kPartition,
    kHeal,
    kDropAcks,
    kPassAcks,
    kBadNetwork,
    kGoodNetwork,
    kSlowLinks,
    kFastLinks,
    kSkewClock,
    kDriftClock,
    kTrueClock,
    kSlowDisk,
    kHangDisk,
    kFailDisk,
    kTearDisk,
    kGoodDisk,
    kPause,
    kResume,
    kKillStorage,
    kLoseStorage,
    kRestartStorage,
    kStallStorage,
    kLruStorage,
    kLazyStorage,
    kTightStorage,
    kGoodStorage,
    kEvictStorage,
    kUpgrade,
    kKill,
    kUnplug,
    kLoseDisk,
    kCopyDisk,
    kOldDisk,
    kRestart,
    kKillAckers,
    kRestartAckers,
    kJoin,
    kLeave,
    kRemove,
  };

  Millis at{0};
  Action action = Action::kHeal;
  std::vector<std::string> nodes;  // all that name some
  // kill-ackers: how many; bad-network: percent lost; slow-links: milliseconds; skew-clock: milliseconds; drift-clock:
  // millionths.
  int count = 0;
  int doubled = 0;          // bad-network: percent
  bool disordered = false;  // bad-network
  // join, leave, remove: at the next acknowledged write. If no node is named, one that acknowledged it goes.
  bool at_ack = false;
  std::string shape;      // partition: its name, for people
  std::vector<Cut> cuts;  // partition: these replace the cuts before; slow-links: the links
  // Partition: groups that still talk among themselves, where that is meaningful.
  std::vector<std::vector<std::string>> sides;

  friend bool operator==(const FaultEvent&, const FaultEvent&) = default;
};

struct Action {
  // What stands behind the name: nothing; nodes; how many nodes; a partition; a number and nodes; percentages; a number
  // and links; nodes that come or go.
  enum class Operands { kNone, kNodes, kCount, kCuts, kNumberAndNodes, kNetwork, kLinks, kMembers };
  // The error says what failed. A number: of what `counts` names, since the target was made.
  using Applied = tl::expected<uint64_t, std::string>;

  FaultEvent::Action id;
  std::string_view name;  // in schedules
  Operands operands = Operands::kNone;
  checkers::Effect effect = checkers::Effect::kNone;  // for the checkers
  // Null: the runner carries it out, since it needs to know what clients and members do.
  Applied (*apply)(FaultTarget&, const FaultEvent&) = nullptr;
  // What is so until `undo`, in words, `{}` for the nodes or the shape: "{} paused". Empty: it begins nothing.
  std::string_view in_force = {};
  FaultEvent::Action undo = id;
  bool only_simulated = false;
  std::string_view in_history = {};  // its name there, if that is another one
  std::string_view said = {};        // for people, if its line in a schedule does not read well
  std::string_view number = {};      // what kNumberAndNodes counts
  std::string_view counts = {};
};

// In the order in which the faults that are in force at the end are undone: nodes come back to a whole network.
const std::vector<Action>& all_actions();
const Action& info(FaultEvent::Action action);
const Action* find_action(std::string_view name);  // null: there is none

std::string_view to_string(FaultEvent::Action action);
// Only a simulated world can do it.
bool only_simulated(FaultEvent::Action action);
bool changes_members(FaultEvent::Action action);
bool kills(FaultEvent::Action action);  // nodes, and leaves their disks alone
bool wipes(FaultEvent::Action action);  // what nodes have stored may be gone after it

}  // namespace nemesis
