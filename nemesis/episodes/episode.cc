#include "nemesis/episodes/episode.h"

#include <algorithm>
#include <utility>

#include "nemesis/partitions.h"

namespace nemesis {
namespace {

double in_seconds(Millis time) { return std::chrono::duration<double>(time).count(); }

}  // namespace

bool Episode::may(std::string_view nemesis, int percent) {
  if (!store.allows(nemesis) || !random.chance(percent)) return false;
  plot.nemeses.emplace(nemesis);
  return true;
}

void Episode::aim_at(Nodes victims) {
  victims_ = std::move(victims);
  has_named_leader_ = false;
}

void Episode::aim_at_role(const std::function<bool(const Role&)>& suits) {
  const std::vector<Role>& roles = store.run.roles;
  const auto is_suitable = [&](const std::string& node) { return suits(*role_of(roles, node)); };
  if (roles.empty() || !store.run.aim.empty() || (!victims_.empty() && std::ranges::all_of(victims_, is_suitable)))
    return;
  std::vector<const Role*> choices;
  for (const Role& role : roles) {
    if (!role.nodes.empty() && suits(role)) choices.push_back(&role);
  }
  if (!choices.empty()) aim_at(choose(choices[random.below(choices.size())]->nodes, 1, random));
}

Nodes Episode::target() {
  if (victims_.empty()) {  // most can still go wrong at the first step
    step_ = store.takeover[random.chance(30) ? 0 : random.below(store.takeover.size())];
    return {std::string(step_.is_sent ? kSender : kReceiver)};
  }
  const bool is_again = victims_.front() == kLeader && std::exchange(has_named_leader_, true);
  return is_again ? Nodes{std::string(kFormerLeader)} : victims_;
}

// A placeholder may stand for another node each time, so it gets only the first kill.
Nodes Episode::mortal(Nodes target) {
  if (store.survives_kill) return target;
  if (killed_) return *killed_;
  target.resize(1);
  killed_ = std::ranges::count(nodes, target.front()) > 0 ? target : Nodes();
  return target;
}

FaultEvent Episode::isolation(const Nodes& target) const {
  FaultEvent cut = event_of({}, Id::kPartition);
  cut.shape = target.front();
  if (std::ranges::count(nodes, target.front()) == 0) return cut;
  Nodes order = nodes;
  std::ranges::stable_partition(order, [&target](const auto& node) { return std::ranges::count(target, node) > 0; });
  Partition partition = split_at(order, target.size());
  cut.shape = target.size() == 1 ? "isolate-one" : "halves";
  cut.cuts = std::move(partition.cuts);
  cut.sides = std::move(partition.sides);
  return cut;
}

FaultEvent& Episode::add(Id action, Nodes target) {
  return plot.faults.emplace_back(event_of(plot.length, action, std::move(target)));
}

// The victim stays among the nodes that are hit, if it has a name. A placeholder can stand only for a single node.
FaultEvent Episode::as_flags_say(FaultEvent fault) {
  const auto victims_first = [this](const Nodes& hit) {
    Nodes order = shuffled(nodes, random);
    std::ranges::stable_partition(order, [&hit](const auto& node) { return std::ranges::contains(hit, node); });
    return order;
  };
  if (const std::string& targets = store.run.kill_targets; fault.action == Id::kKill && !targets.empty()) {
    const size_t count = nodes_to_kill(targets, nodes.size());
    if (fault.nodes.size() < count) fault.nodes = victims_first(fault.nodes);
    fault.nodes.resize(count);
  }
  if (fault.action != Id::kPartition || store.run.partition_shape.empty()) return fault;
  const std::vector<std::string_view> shapes = possible_shapes(store.run);
  if (fault.cuts.empty() && std::ranges::contains(shapes, "isolate-one")) return fault;
  const Nodes order = victims_first(fault.sides.empty() ? victims_ : fault.sides.front());
  return partition_in_shape(shapes[random.below(shapes.size())], order, random);
}

void Episode::on_message(FaultEvent fault, Trigger trigger) {
  fault = as_flags_say(std::move(fault));
  fault.at = plot.length;
  fault.trigger = std::move(trigger);
  plot.faults.push_back(std::move(fault));
}

void Episode::begin(FaultEvent fault) {
  if (info(fault.action).operands == Action::Operands::kNodes && fault.nodes.empty()) return;
  fault = as_flags_say(std::move(fault));
  const auto is_named = [&fault](std::string_view name) { return aims_at(fault, name); };
  if (is_named(kSender) || is_named(kReceiver)) {
    // A partition replaces the one before, so a majority is left however many there are.
    const bool isolates = fault.action == Id::kPartition && fault.cuts.empty();
    const bool waits = random.chance(isolates ? 70 : 15);
    for (int left = isolates || random.chance(40) ? between(3, 5, random) : 1; left > 0; --left)
      on_message(fault, {step_.type, store.election * 6 / 10, waits ? moment() : Millis(0), tenths(20, 45)});
    return;
  }
  has_disk_error_ |= fault.action == Id::kFailDisk || fault.action == Id::kFillDisk;
  fault.at = plot.length;
  plot.faults.push_back(fault);
  in_force_.push_back(std::move(fault));
}

void Episode::end(std::initializer_list<Id> endings) {
  for (const Id undo : endings) {
    const size_t first = plot.faults.size();
    const auto add_once = [&](Id action, const Nodes& target) {
      FaultEvent line = ending(action, target);
      line.at = plot.length;
      if (std::find(plot.faults.begin() + static_cast<ptrdiff_t>(first), plot.faults.end(), line) == plot.faults.end())
        plot.faults.push_back(std::move(line));
    };
    std::erase_if(in_force_, [&](const FaultEvent& fault) {
      if (info(fault.action).undo != undo) return false;
      // When a partition heals, TCP delivers what it has buffered. Only without that may a follower need a snapshot.
      if (undo == Id::kHeal && may("reset-connections", 50)) {
        add(Id::kResetConnections, !fault.sides.empty() ? fault.sides.front()
                                   : fault.cuts.empty() ? Nodes{std::string(kFormerLeader)}
                                                        : nodes);
      }
      add_once(undo, fault.nodes);
      if (fault.action == Id::kFailDisk || fault.action == Id::kFillDisk) add_once(Id::kRestart, fault.nodes);
      return true;
    });
  }
}

void Episode::heal() {
  for (const Action& action : all_actions()) end({action.id});
}

void Episode::wait(Millis time) {
  if (time > Millis(0)) waits_.push_back({plot.length, plot.length + time});
  idle(time);
}

void Episode::work(Millis time, double share) {
  if (time > Millis(0))
    plot.load.push_back({plot.length, plot.length + time, share * store.operations / in_seconds(time)});
  idle(time);
}

Millis Episode::waited() const {
  Millis sum{0};
  for (const Span& each : waits_) sum += each.to - each.from;
  return sum;
}

void Episode::spread(double operations, Densities densities) {
  constexpr Millis kChange{100};
  std::vector<Burst> bursts;
  double sum = 0;
  for (const auto& [from, to] : std::exchange(waits_, {})) {
    Millis at = from;
    for (const auto& [until, density] :
         {std::pair(from + kChange, densities.at_change),
          {std::min(from + store.election * 12 / 10, to - kChange), densities.during_election},
          {to - kChange, densities.otherwise},
          {to, densities.at_change}}) {
      const Millis next = std::clamp(until, at, to);
      if (next > at && density > 0) bursts.push_back({at, next, density});
      sum += density * in_seconds(next - std::exchange(at, next));
    }
  }
  for (Burst burst : bursts) {
    burst.rate *= operations / sum;
    plot.load.push_back(burst);
  }
  const auto is_earlier = [this](const Burst& each) { return each.from < plot.episodes.back().from; };
  std::ranges::sort(std::ranges::partition_point(plot.load, is_earlier), plot.load.end(), {}, &Burst::from);
}

void Episode::finish() {
  if (!std::exchange(has_disk_error_, false)) return;
  for (const Id action : {Id::kKill, Id::kRestart}) add(action, nodes);
  wait(tenths(12, 15));
}

}  // namespace nemesis
