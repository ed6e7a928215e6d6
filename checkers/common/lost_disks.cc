#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/missed_faults.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

// The longest time that a node may need to write its in-memory data back to a storage server that came back empty. If
// the node exits within this time, its data counts as lost.
constexpr Nanos kWriteBackTime = std::chrono::seconds(5);
// The longest time that a starting node needs to load its data. This includes waiting for its previous process to stop.
constexpr Nanos kStarted = std::chrono::seconds(10);

using NodeFaults = std::vector<const Event*>;  // the faults of one node, in order

// Whether the nemesis keeps a node from its work.
struct Hindrance {
  bool paused = false, disk_bad = false, down = false;
  bool disk_fails = false;  // it is not only slow
  bool has_stalls = false;  // the thread that syncs may be the one that is held

  bool delays() const { return paused || disk_bad || has_stalls; }
  void follow(const Event& fault) {
    const Effect effect = effect_of(fault);
    paused = effect == Effect::kPaused || (paused && effect != Effect::kResumed && effect != Effect::kDown);
    disk_bad = effect == Effect::kDiskBad || (disk_bad && effect != Effect::kDiskGood);
    disk_fails = disk_bad && (disk_fails || fault.f == "fail-disk" || fault.f == "fill-disk");
    has_stalls = fault.f == "stall-threads" || (has_stalls && fault.f != "resume-threads" && effect != Effect::kDown);
    down = effect == Effect::kDown || (down && effect != Effect::kUp);
  }
  friend bool operator==(const Hindrance&, const Hindrance&) = default;
};

// Returns the time by which a node has surely finished a task that starts at `from` and needs the duration `takes`.
// Time during which the node is paused, or has a disk fault or stalled threads, does not count.
Nanos surely_done(const NodeFaults& faults, Nanos from, Nanos takes) {
  Hindrance now;
  Nanos done = from + takes;
  for (const Event* fault : faults) {
    if (now.delays()) done = std::max(done, fault->time + takes);
    if (fault->time > done) return done;
    now.follow(*fault);
  }
  return now.delays() ? Nanos::max() : done;
}

// The time of the oldest write that a power cut at `cut` may undo. A node must run for `may_lose` to sync its writes. A
// pause or a slow disk only stops that time, whereas after a restart or a disk error the node needs all of it again.
Nanos reach_of_cut(const NodeFaults& faults, Nanos cut, Nanos may_lose) {
  std::vector<std::pair<Nanos, Hindrance>> states = {{Nanos(0), {}}};  // each with the time at which it began
  for (const Event* fault : faults) {
    if (fault->time >= cut) break;
    states.emplace_back(fault->time, states.back().second).second.follow(*fault);
  }
  Nanos needed = may_lose;
  for (Nanos end = cut; !states.empty(); end = states.back().first, states.pop_back()) {
    const auto& [since, state] = states.back();
    if (state.down || state.disk_fails) needed = may_lose;
    if (state != Hindrance()) continue;
    if (end - since >= needed) return end - needed;
    needed -= end - since;
  }
  return -may_lose;
}

// When a node was surely down or paused between these times. What the store acknowledged then is on other nodes.
std::vector<std::pair<Nanos, Nanos>> idle_between(const NodeFaults& faults, Nanos from, Nanos until) {
  std::vector<std::pair<Nanos, Nanos>> spans;
  std::optional<Nanos> since;
  for (const Event* fault : faults) {
    if (fault->time >= until) break;
    const Effect effect = effect_of(*fault);
    const bool is_sure = fault->fields["done"].boolean() && fault->fields["error"].is_null() && !has_missed(*fault);
    if ((effect == Effect::kDown || effect == Effect::kPaused) && is_sure && !since) since = fault->time;
    if (effect != Effect::kUp && effect != Effect::kResumed) continue;
    if (since && fault->time > from) spans.emplace_back(*since, fault->time);
    since.reset();
  }
  if (since) spans.emplace_back(*since, until);
  return spans;
}

// Like surely_done(), but the task starts when the nemesis confirms a fault with `effect`. Uses the first such
// confirmation at or after `since`. Returns Nanos::max() if there is none.
Nanos done_after(const NodeFaults& faults, Nanos since, Effect effect, Nanos takes) {
  for (const Event* fault : faults) {
    const bool begins = fault->time >= since && effect_of(*fault) == effect && fault->fields["done"].boolean();
    if (begins) return surely_done(faults, fault->time, takes);
  }
  return Nanos::max();
}

// When nodes were brought down, and when they exited.
std::vector<std::pair<Nanos, std::string>> ends_in(const History& history, const std::vector<const Event*>& faults) {
  std::vector<std::pair<Nanos, std::string>> ends;
  for (const NodeExit& exit : history.exits) ends.emplace_back(exit.time, exit.node);
  for (const Event* fault : faults) {
    if (effect_of(*fault) != Effect::kDown) continue;
    for (const Value& node : fault->value["nodes"].list()) ends.emplace_back(fault->time, node.string());
  }
  return ends;
}

// A node of a target file that has left holds nothing that could be lost. It may exit as soon as it is told to leave.
struct Absence {
  Nanos told, left, back = Nanos::max();
};
using Absences = std::map<std::string, std::vector<Absence>>;

Absences absences_in(const std::vector<const Event*>& faults) {
  Absences absences;
  Nanos told{0};  // one node leaves at a time
  for (const Event* fault : faults) {
    const Effect effect = effect_of(*fault);
    const bool done = fault->fields["done"].boolean();
    if (effect == Effect::kLeaves && !done) told = fault->time;
    for (const Value& node : fault->value["nodes"].list()) {
      std::vector<Absence>& own = absences[node.string()];
      if (effect == Effect::kLeaves && done && fault->fields["error"].is_null()) own.push_back({told, fault->time});
      for (Absence& each : own) each.back = std::min(each.back, effect == Effect::kJoins ? fault->time : Nanos::max());
    }
  }
  return absences;
}

bool is_absent(const Absences& absences, const std::string& node, Nanos Absence::*since, Nanos time) {
  const auto own = absences.find(node);
  return own != absences.end() &&
         std::ranges::any_of(own->second, [&](const Absence& each) { return each.*since <= time && time < each.back; });
}

}  // namespace

LostDisks::LostDisks(const History& history, const std::vector<const Event*>& faults, int replicas,
                     bool kill_loses_disk)
    : replicas_(replicas), of_target_file_(StoreModel(history.test).has_settle_time()) {
  if (const auto& declared = history.test.guarantees)
    spare_ = declared->spare_disks(static_cast<int>(history.test.nodes.size()));
  std::map<std::string, std::vector<Nanos>> ends;  // per node, the times at which the node's process exited
  const Absences absences = of_target_file_ ? absences_in(faults) : Absences();
  for (const NodeExit& exit : history.exits) {
    if (is_absent(absences, exit.node, &Absence::told, exit.time)) continue;
    ends[exit.node].push_back(exit.time);
    if (kill_loses_disk) losses_.push_back({exit.time, exit.node});
  }
  std::map<std::string, NodeFaults> faults_of;
  std::vector<std::pair<Nanos, std::string>> emptied;  // (time, node) for each storage server that lost its data
  for (const Event* fault : faults) {
    const Event& event = *fault;
    const Effect effect = effect_of(event);
    const bool lost =
        effect == Effect::kDiskLost || effect == Effect::kRemoved || (effect == Effect::kDown && kill_loses_disk);
    for (const Value& name : event.value["nodes"].list()) {
      const std::string& node = name.string();
      if (lost && !is_absent(absences, node, &Absence::left, event.time)) losses_.push_back({event.time, node});
      if (effect == Effect::kStorageLost) emptied.emplace_back(event.time, node);
      faults_of[node].push_back(fault);
    }
  }
  if (const auto& declared = history.test.guarantees; declared && !declared->survives_power_loss) {
    for (const auto& [time, node] : declared->may_lose_at_kill ? ends_in(history, faults) : power_cuts_in(faults)) {
      Loss& loss = losses_.emplace_back(Loss{.time = time, .node = node, .keeps_disk = true});
      if (!declared->may_lose) continue;
      loss.reach = reach_of_cut(faults_of[node], time, *declared->may_lose);
      loss.idle = idle_between(faults_of[node], loss.reach, time - *declared->may_lose);
    }
  }
  // An emptied storage server counts as a lost disk, unless its node stayed up long enough to write the data back from
  // memory.
  for (const auto& [since, node] : emptied) {
    const Nanos written = done_after(faults_of[node], since, Effect::kStorageBack, kWriteBackTime);
    std::optional<Nanos> before;  // the node's last exit before its storage server was emptied
    for (const Nanos end : ends[node]) {
      if (end < since) before = end;
      if (end >= since && end <= written) losses_.push_back({end, node});
    }
    if (before && since <= done_after(faults_of[node], *before, Effect::kUp, kStarted))
      losses_.push_back({since, node});
  }
  std::sort(losses_.begin(), losses_.end());
}

std::optional<Nanos> LostDisks::beyond(int nodes, Nanos since) const {
  std::set<std::string_view> lost;
  for (const Loss& loss : losses_) {
    if (loss.time < since) continue;
    lost.insert(loss.node);
    if (static_cast<int>(lost.size()) > nodes) return loss.time;
  }
  return std::nullopt;
}

bool LostDisks::are_all_bounded() const { return any() && std::ranges::all_of(losses_, &Loss::is_bounded); }

bool LostDisks::Loss::spares(const Operation& write, Nanos acknowledged) const {
  const auto covers = [&](const Span& span) { return span.first < write.start() && acknowledged < span.second; };
  return acknowledged < reach || (std::ranges::any_of(idle, covers) && write.node() != node);
}

bool LostDisks::excuse(const Operation& write, Nanos until) const {
  return excuse(write, write.ok() ? write.end() : Nanos::max(), until);
}

// True if the disks lost between the start of `write` and `until` may have held all its copies. For a store that
// declares its guarantees, that takes more disks than it can spare. For Dynamo there are three cases:
// - W of the nodes that acknowledged the write lost their disks.
// - Any W nodes lost their disks, and it is unknown which nodes hold the write. That is unknown if the write used
//   hinted handoff or has no field `acks`.
// - Any N nodes lost their disks. Those may have been all the replicas of the key.
bool LostDisks::excuse(const Operation& write, Nanos acknowledged, Nanos until, Counting counting) const {
  if (losses_.empty()) return false;
  auto loss = std::ranges::lower_bound(losses_, write.start(), {}, &Loss::time);
  if (loss == losses_.end() || loss->time > until) return write.w <= 0;
  const auto count = [](const auto& nodes) { return static_cast<int>(nodes.size()); };
  const List& acks = write.field("acks").list();
  std::set<std::string_view> lost;
  int lost_acks = 0;
  for (; loss != losses_.end() && loss->time <= until; ++loss) {
    if (counting == Counting::kWholeDisks && loss->keeps_disk) continue;
    if (loss->spares(write, acknowledged) || !lost.insert(loss->node).second) continue;
    if (count(lost) > spare_.value_or(replicas_ - 1)) return true;
    lost_acks += std::any_of(acks.begin(), acks.end(), [&](const Value& node) { return node.string() == loss->node; });
  }
  const bool anywhere = acks.empty() || write.field("hints").integer() > 0;
  return !spare_ && (anywhere ? count(lost) : lost_acks) >= write.w;
}

std::optional<Nanos> LostDisks::end_of_key(const Operation& first, int nodes) const {
  return beyond(nodes, of_target_file_ ? first.start() : Nanos::min());
}

std::string LostDisks::describe(const Operation& write) const {
  std::vector<std::string> words;
  std::set<std::string_view> named;
  for (const Loss& loss : losses_) {
    if (loss.time < write.start() || loss.spares(write, write.end()) || !named.insert(loss.node).second) continue;
    words.push_back(fmt::format("{} at {}", loss.node, seconds(loss.time)));
    if (excuse(write, loss.time)) break;
  }
  return join(words, " and ");
}

std::vector<const Operation*> LostDisks::while_kept(const KeyOperations& key) const {
  std::vector<const Operation*> kept(key.operations.begin(), key.operations.end());
  std::erase_if(kept, [&](const Operation* each) {
    return each->is(Op::kRead) && excuse_since(*key.operations.front(), each->end());
  });
  return kept;
}

int64_t CheckerInput::operations_after(std::optional<Nanos> time) const {
  if (!time) return 0;
  int64_t late = 0;
  sweep.each("operations", [&](uint32_t /*position*/, const Operation& each) {
    late += each.end() > *time;
    return true;
  });
  return late;
}

}  // namespace checkers
