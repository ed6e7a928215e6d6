// An action is what one line of a fault schedule does, such as kill or restart. The faults that a nemesis generates
// (nemesis.h) consist of actions.
//
// To add an action, add an enumerator below, a row in action.cc, and a case in each kind of host that supports it
// (harness/hosts/actions/, harness/simulation/world/sim_hosts.cc). The row determines how the action appears in
// schedules, histories and progress output, and how it is undone. These are the rows of `@1.500s pause n2` and `@3.000s
// resume n2`:
//
//   {.id = Id::kPause, .name = "pause", .operands = Operands::kNodes, .effect = Effect::kPaused,
//    .in_force = "{} paused", .undo = Id::kResume},
//   {.id = Id::kResume, .name = "resume", .operands = Operands::kNodes, .effect = Effect::kResumed},
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/common/effects.h"
#include "nemesis/crash_point.h"

namespace nemesis {

using Millis = std::chrono::milliseconds;

// A one-way cut of the link between two nodes. Cutting both directions takes two Cuts.
struct Cut {
  std::string from;
  std::string to;
  friend bool operator==(const Cut&, const Cut&) = default;
  friend auto operator<=>(const Cut&, const Cut&) = default;
};

// A placeholder for whichever node is the leader when the fault begins. A schedule may use it in place of a node's name
// or of a partition's shape.
inline constexpr std::string_view kLeader = "leader";
// A placeholder for the node that kLeader last stood for.
inline constexpr std::string_view kFormerLeader = "former-leader";

inline constexpr std::string_view kAnyType = "*";
// Whether a schedule can name this type of messages: it has letters, digits and any of _-.:/ only.
bool is_message_type(std::string_view type);

// Makes a fault wait for a message between nodes (docs/reference/faults.md).
struct Trigger {
  std::string type;                   // or kAnyType
  Millis unseen{0};                   // for so long, its link must have carried no message of that type
  Millis delay{0};                    // from the sending of the message to the fault
  std::optional<Millis> length = {};  // after which the fault is undone
  friend bool operator==(const Trigger&, const Trigger&) = default;
};
// Placeholders like kLeader, for the two nodes of that message.
inline constexpr std::string_view kSender = "sender", kReceiver = "receiver";

// The moments at which a thread can be stalled are divided at random into `of` parts. This is one of them, from 0.
struct MomentShare {
  static constexpr int kMaxParts = 65'536;
  int part = 0, of = 1;
  friend bool operator==(const MomentShare&, const MomentShare&) = default;
};
inline constexpr Millis kMaxStall{60'000};

struct FaultEvent {
  enum class Action {
    kPartition,  // replaces the current set of cut links by the event's `cuts`
    kHeal,
    kDropAcks,  // sets which nodes lose some of their replies to clients; replaces the previous set
    kPassAcks,
    kCutClients,  // drops all packets from the named nodes to clients
    kAdmitClients,
    kBadNetwork,
    kGoodNetwork,
    kSlowLinks,  // sets which links are slow; replaces the previous set
    kFastLinks,
    kNarrowLinks,  // sets which links have low bandwidth; replaces the previous set
    kWideLinks,
    kResetConnections,  // resets all connections between the named nodes and other nodes
    kLoseMessages,      // adds a rule for messages of one type, as the next three do
    kHoldMessages,
    kSplitMessages,     // they arrive in pieces
    kBreakConnections,  // its type is a moment of connections.h
    kPassMessages,      // ends all these rules, and sends what was held back
    kSkewClock,         // Offsets the wall clock. Each of the three clock actions cancels the other two.
    kDriftClock,
    kStrobeClock,  // the wall clock jumps back and forth
    kTrueClock,
    kSlowDisk,
    kHangDisk,
    kFailDisk,  // syncs fail
    kFillDisk,  // files cannot grow
    kTearDisk,  // the next crash leaves a torn write
    kGoodDisk,
    kPause,  // SIGSTOP: the node keeps its connections and answers nothing
    kResume,
    kStallThreads,  // holds single threads of the nodes' running processes at random moments
    kResumeThreads,
    kKillStorage,  // SIGKILL to a node's storage server; the node keeps running
    kLoseStorage,  // like kKillStorage, and the server's data is lost too
    kRestartStorage,
    kStallStorage,  // Redis answers MISCONF, READONLY, NOREPLICAS or MASTERDOWN
    kLruStorage,    // Redis restarts with maxmemory-policy allkeys-lru
    kLazyStorage,   // Redis restarts with no-appendfsync-on-rewrite yes
    kTightStorage,  // Redis restarts with too little memory for two copies of the node's data
    kGoodStorage,
    kEvictStorage,     // Redis drops its largest table, once
    kUpgrade,          // the node runs the new program from its next start on
    kKill,             // SIGKILL to all named nodes at once; they keep their disks
    kTerminate,        // SIGTERM, and SIGKILL when the store's time to stop is over
    kKillAtStart,      // kills a node at a system call of its very first start, and restarts it at once
    kCutPowerAtStart,  // the same with a power cut
    kUnplug,           // the node's host loses power, so Redis never sees the node's connection close
    kLoseDisk,         // kills nodes and storage servers, and wipes their disks
    kCopyDisk,         // backs up the disks, in the state that a kill would leave
    kOldDisk,          // like kLoseDisk, then restores the latest copies that kCopyDisk made
    kCutPower,         // kills nodes and storage servers, and undoes what they have not synced
    // Kills nodes and storage servers, and flips a bit in one file per node. The file is restored when the node is
    // restarted for the second time.
    kFlipBit,
    kTruncateFile,  // like kFlipBit, but the damaged file is cut short
    kBeginCustom,   // runs a command of the target file
    kEndCustom,
    kRestart,  // starts the storage server, then the node; skips whichever is already running
    kKillAckers,
    kRestartAckers,
    kJoin,
    kLeave,
    kRemove,
  };

  Millis at{0};
  std::optional<Trigger> trigger;
  Action action = Action::kHeal;
  std::vector<std::string> nodes;
  std::optional<CrashPoint> point;  // kill, cut-power: waits until one of the nodes makes this call
  int victims = 0;                  // kill-ackers: how many of the nodes that acknowledged a write are killed
  int lost_percent = 0;             // bad-network: the share of messages between nodes that are lost
  int doubled_percent = 0;          // bad-network: the share of messages that are duplicated
  bool disordered = false;          // bad-network: messages overtake each other
  Millis delay{0};                  // slow-links: of each message; slow-disk: of each sync, or 0; the longest stall
  MomentShare moments;              // stall-threads: those at which a thread is held
  int kilobits_per_second = 0;      // narrow-links: the bandwidth of each link
  Millis clock_skew{0};             // skew-clock, strobe-clock: how far the wall clock is ahead
  Millis strobe_period{0};          // strobe-clock: the time between two jumps
  int drift_millionths = 0;         // drift-clock: how fast the clocks gain time, in parts per million
  // For join, leave and remove: delays the membership change until the next write is acknowledged. If a leave or remove
  // names no node, it picks a node that acknowledged that write.
  bool at_ack = false;
  std::string custom;        // for kBeginCustom and kEndCustom: the NAME of a [fault.NAME] in the target file
  std::string message_type;  // for a rule about messages: their type, or kAnyType
  bool once = false;         // the rule ends with the first message that it applies to
  std::string shape;         // partition: the name of its shape, for display only
  // For partition: the cuts, which replace all earlier cuts. For slow-links and narrow-links: the affected links.
  // For a rule about messages too, where none means all.
  std::vector<Cut> cuts;
  // For partition: the groups of nodes that still talk among themselves, if the shape has such groups.
  std::vector<std::vector<std::string>> sides;

  friend bool operator==(const FaultEvent&, const FaultEvent&) = default;
};

struct Action {
  // What follows the name of an action in a line of a schedule.
  enum class Operands {
    kNone,
    kNodes,
    kVictims,    // a number of nodes
    kCuts,       // a partition
    kSkew,       // milliseconds, and nodes
    kDrift,      // parts per million, and nodes
    kStrobe,     // skew and period in milliseconds, and nodes
    kNetwork,    // percentages
    kLinks,      // milliseconds, and links
    kBandwidth,  // kbit/s, and links
    kMessages,   // a type of messages, and links
    kStalls,     // milliseconds, a share of moments, and nodes
    kCustom,     // the name of a fault, and nodes
    kMembers,    // nodes that come or go
  };

  FaultEvent::Action id;
  std::string_view name;  // the action's name in schedules
  Operands operands = Operands::kNone;
  checkers::Effect effect = checkers::Effect::kNone;  // what the action means to the checkers
  // Describes the fault while it is active, such as "{} paused". `{}` stands for the nodes or the partition's shape.
  // Empty if the action has no lasting effect.
  std::string_view in_force = {};
  FaultEvent::Action undo = id;
  std::string_view in_history = {};  // the action's name in histories, if that differs from `name`
  std::string_view said = {};        // a more readable text to display instead of the schedule line, if needed
  // If true, the test runner carries out the action, not the hosts. This is for actions that depend on replies to
  // clients or on the cluster's membership.
  bool by_runner = false;
  bool takes_point = false;  // it can wait for a system call (crash_point.h)
  // Set if it cuts the power: the action that does the same to a machine which keeps its power.
  std::optional<FaultEvent::Action> with_power = {};
  // Set if it takes place in a node's first start, before the history begins: the crash that the hosts then carry out.
  std::optional<FaultEvent::Action> crash_at_start = {};
};

// All actions. Faults that are still in force at the end of a run are undone in this order, so that the network is
// whole again before nodes come back.
const std::vector<Action>& all_actions();
const Action& info(FaultEvent::Action action);
const Action* find_action(std::string_view name);  // null if no action has this name

// An event without further operands.
FaultEvent event_of(Millis at, FaultEvent::Action action, std::vector<std::string> nodes = {});
// The event in which `undo` ends a fault of these nodes.
FaultEvent ending(FaultEvent::Action undo, std::vector<std::string> nodes);

std::string_view to_string(FaultEvent::Action action);
bool is_placeholder(std::string_view name, const FaultEvent& event);  // for a node that is known only during the run
bool aims_at(const FaultEvent& event, std::string_view placeholder);
bool aims_at_leader(const FaultEvent& event);  // or at the former one
// Puts `node` in the place of `placeholder`. A partition of that shape cuts it off from the rest of `all`.
void take_aim(FaultEvent& event, std::string_view placeholder, const std::string& node, std::vector<std::string> all);
bool only_ends_a_fault(FaultEvent::Action action);
bool is_at_start(FaultEvent::Action action);  // whether it takes place before the history begins
bool changes_members(FaultEvent::Action action);
bool kills(FaultEvent::Action action);  // whether the action kills nodes but leaves their disks alone
bool cuts_power(FaultEvent::Action action);
bool loses_unsynced(FaultEvent::Action action);  // whether it may undo writes that were not synced
bool sets_clock_wrong(FaultEvent::Action action);
bool wipes(FaultEvent::Action action);  // whether the action may destroy stored data

}  // namespace nemesis
