// The kinds of trouble that a run can be given, and how a schedule of them is drawn from a seed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "nemesis/schedule.h"

namespace nemesis {

// A fault that a target file defines by commands.
struct CustomFault {
  std::string name;
  bool stops_node = false;  // the node is killed before the fault begins, and restarted after its end
};

struct Settings {
  std::vector<std::string> nemeses;  // out of all_nemeses(); "none" alone means no fault
  std::vector<std::string> nodes;
  uint64_t seed = 0;
  Millis time_limit{20'000};  // length of the main phase; every fault ends before it does
  Millis interval{4'000};     // mean time between the starts of two faults of one kind; a fault lasts about half of it
  std::string partition_shape = {};         // fixed shape, or empty: drawn for each partition
  std::string kill_targets = {};            // "one", "minority", "all", or empty: drawn for each kill
  std::string aim = {};                     // out of all_aims(); empty: each nemesis draws its victims
  std::optional<Millis> fault_length = {};  // mean; none: each nemesis has its own share of the interval
  std::vector<CustomFault> custom_faults = {};
  // When a kill loses the disk (memory storage): at most so many nodes at once, and an interval without any fault after
  // each kill, in which the cluster repairs what was lost. 0: disks are kept.
  int max_lost_disks = 0;
  std::vector<std::string> spares = {};  // nodes that do not run at first: membership has them join
  size_t least_members = 3;              // N: so many stay
  int write_quorum = 2;  // W: kill-ackers kills W-1 of those that acknowledged a write, lose-disk at most so many
};

class Draft;

// A fault that is made of the actions that there are (action.h) is one file in nemesis/faults/, and a line in all.cc.
struct Nemesis {
  std::string_view name;
  std::string_view what;           // one line for `harness list nemeses`
  void (*draw)(Draft&) = nullptr;  // adds its strikes to the draft (draft.h)
  // Why it cannot be drawn under these settings, with both numbers; empty: it can. Null: it always can.
  std::string (*why_not)(const Settings&) = nullptr;
  // The actions that it may draw, without those that only undo them. Hosts must be able to do all of them.
  std::vector<FaultEvent::Action> actions = {};

  bool takes_aim = false;  // it obeys Settings::aim
  // Whether `--nemesis all` includes it. Searches in the simulated world draw only those of kAlways.
  enum class InAll { kAlways, kOnRealHosts, kNever };
  InAll in_all = InAll::kAlways;

  // What it may do, as far as promises and other faults depend on it.
  bool kills = false;  // processes: what they have in memory alone is lost
  bool loses_disks = false;
  bool loses_too_many = false;  // disks: more at once than an acknowledged write survives
  bool changes_members = false;
  bool strikes_alone = false;  // other faults keep out of its way (Draft::reserve)

  // What it needs.
  bool needs_disk = false;            // storage that keeps something on a disk
  bool needs_storage_server = false;  // a process of its own under each node
  bool needs_ackers = false;          // replies that name who acknowledged a write
  bool needs_old_program = false;     // that nodes run at first
};
const std::vector<Nemesis>& all_nemeses();
const Nemesis* find_nemesis(std::string_view name);  // null: there is none
// Asks `why_not` about each action of the nemesis, and returns the first reason; empty if there is none.
std::string why_impossible(const Nemesis& nemesis, const std::function<std::string(FaultEvent::Action)>& why_not);
// Is one of these of that kind? `any_of(names, &Nemesis::kills)`
bool any_of(const std::vector<std::string>& names, bool Nemesis::*kind);

const std::vector<std::string>& all_aims();  // one, minority, majority, all, leader

struct PartitionShape {
  std::string_view name;
  std::string_view what;
};
const std::vector<PartitionShape>& partition_shapes();  // isolate-one, halves, majorities-ring, bridge, one-way

// Every nemesis strikes for the first time after about a quarter of the interval, and draws by itself: adding one to a
// run leaves the others' faults where they were, as far as they may overlap (a node is never paused and dead at once).
// A fault lasts about half an interval, a kill a quarter until its restart, and between two faults of a kind the
// cluster has time to heal.
//
// Errors name the unknown nemesis or shape, or the setting that does not fit (a partition of one node).
tl::expected<Schedule, std::string> draw_schedule(const Settings& settings);

}  // namespace nemesis
