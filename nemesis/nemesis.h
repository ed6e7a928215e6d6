// The nemeses (fault generators), and the function that generates a random schedule of their faults from a seed.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/roles.h"
#include "nemesis/schedule.h"

namespace nemesis {

// A fault that a target file defines by commands.
struct CustomFault {
  std::string name;
  bool stops_node = false;      // the node is killed before the fault begins, and restarted after its end
  bool is_maintenance = false;  // it is one command to a running node, which other faults may interrupt
  bool is_routine = false;      // a search runs it without being asked to
};

struct Settings {
  std::vector<std::string> nemeses;  // names from all_nemeses(); "none" alone means no fault
  std::vector<std::string> nodes;
  uint64_t seed = 0;
  Millis time_limit{20'000};  // length of the main phase; every fault ends within this time
  // The mean time between the starts of two faults of one kind. A fault lasts about half of this time.
  Millis interval{4'000};
  std::string partition_shape = {};  // the shape of all partitions; if empty, each shape is chosen at random
  std::string kill_targets = {};     // "one", "minority" or "all"; if empty, chosen at random for each kill
  std::string aim = {};              // which nodes faults target: one of all_aims(); empty: chosen at random
  // The mean length of a fault. If it is not set, each nemesis uses its own fraction of `interval`.
  std::optional<Millis> fault_length = {};
  Millis elects_within{0};  // the longest time that the store takes to replace its leader; 0 if that is unknown
  std::vector<std::string> message_types = {};  // what nodes send each other, if that is known
  std::vector<CustomFault> custom_faults = {};
  bool ends_with_restart = false;  // all nodes are killed and restarted after the last fault
  // The most nodes that may be killed at once if nodes store in memory, where a kill loses their data. A fault-free
  // time for recovery then follows each kill. 0 with any other storage.
  int max_lost_disks = 0;
  std::vector<std::string> spares = {};  // nodes that start later, when a nemesis has them join
  size_t least_members = 3;              // N; the cluster never shrinks below this
  int spare_copies = 1;                  // an acknowledged write outlives the loss of this many of its copies
  // The least time from the end of a fault to the next of its kind. draw_schedule() sets it, to make room for others.
  Millis least_rest{0};
  bool same_disks = false;  // the same nodes lose their disks each time, because nothing shows when a loss is repaired
  bool removes_members = true;  // if false, members only join and leave
  std::vector<Role> roles = {};
  std::vector<std::string> aimed_nodes = {};  // if there are any, `aim` is "one", and chooses among these
};

class ScheduleBuilder;

// To add a nemesis that uses existing actions (action.h), write one file in nemesis/faults/ and add a line to all.cc:
//
//   void draw_late_cut(ScheduleBuilder& builder) {
//     const Settings& settings = builder.settings;
//     FaultEvent cut = event_of(settings.time_limit / 2, FaultEvent::Action::kPartition);
//     cut.shape = "isolate-one";
//     cut.cuts = isolate_one(settings.nodes).cuts;
//     builder.add(cut);
//     builder.add(event_of(settings.time_limit, FaultEvent::Action::kHeal));
//   }
//   Nemesis late_cut() {
//     return {.name = "late-cut", .what = "one node is alone for the second half of the run",
//             .draw = draw_late_cut, .actions = {FaultEvent::Action::kPartition}};
//   }
struct Nemesis {
  std::string_view name;
  std::string_view what;  // one line for `harness list nemeses`
  void (*draw)(ScheduleBuilder&) =
      nullptr;  // adds the nemesis's faults to the schedule under construction (schedule_builder.h)
  // Returns why the nemesis cannot be used with these settings, or "" if it can. May be null.
  std::string (*why_not)(const Settings&) = nullptr;
  // The actions that the nemesis may schedule, except those that only undo a fault. The hosts must support all of them.
  std::vector<FaultEvent::Action> actions = {};

  bool takes_aim = false;  // the nemesis chooses its target nodes by Settings::aim
  // Whether `--nemesis all` includes the nemesis. Random searches in the simulator use only the nemeses marked kAlways.
  enum class InAll { kAlways, kOnRealHosts, kNever };
  InAll in_all = InAll::kAlways;

  // The damage that the nemesis may do. These flags decide which guarantees the store can keep, and which other faults
  // may be combined with the nemesis.
  bool kills = false;  // kills processes, so that data held only in memory is lost
  bool loses_disks = false;
  bool loses_too_many = false;  // loses W or more disks at once, so acknowledged writes may be lost
  bool changes_members = false;
  bool strikes_alone = false;  // no other fault may overlap this nemesis's faults (ScheduleBuilder::reserve)

  // What the nemesis needs from the store.
  bool needs_disk = false;            // storage that keeps something on a disk
  bool needs_storage_server = false;  // a separate storage process for each node
  bool needs_ackers = false;          // replies that name who acknowledged a write
  bool needs_old_program = false;     // an older program, which nodes run until they are upgraded
};
const std::vector<Nemesis>& all_nemeses();
const Nemesis* find_nemesis(std::string_view name);  // null if no nemesis has this name
// The first of its actions, after which it is named. There must be such a nemesis, and it must have actions.
FaultEvent::Action main_action_of(std::string_view nemesis);
// Calls `why_not` for each action of the nemesis, and returns the first objection. Returns "" if all actions are
// possible.
std::string why_impossible(const Nemesis& nemesis, const std::function<std::string(FaultEvent::Action)>& why_not);
// Whether any of the named nemeses has this property: `any_of(names, &Nemesis::kills)`.
bool any_of(const std::vector<std::string>& names, bool Nemesis::*kind);

const std::vector<std::string>& all_aims();  // one, minority, majority, all, leader

struct PartitionShape {
  std::string_view name;
  std::string_view what;
};
const std::vector<PartitionShape>& partition_shapes();  // isolate-one, halves, majorities-ring, bridge, one-way

// Generates the random fault schedule of a run. The error names the unknown nemesis or shape, or the setting that does
// not fit, such as a partition of one node.
//
// Each nemesis starts its first fault after about a quarter of Settings::interval. A kill lasts about a quarter of the
// interval, and other faults about half. The cluster has time to heal between two faults of one kind.
//
// Adding a nemesis moves other faults only to avoid conflicts, such as pausing a dead node. If that leaves a nemesis
// without a turn, those that take nodes down strike less often. It is an error if even one fault of each is too much.
std::expected<Schedule, std::string> draw_schedule(const Settings& settings);
// Whether draw_schedule() succeeds with every nemesis striking as often as it usually does.
bool fits_at_full_pace(const Settings& settings);
// The error of draw_schedule() that no longer run would cure, or "".
std::string what_does_not_fit(const Settings& settings);

}  // namespace nemesis
