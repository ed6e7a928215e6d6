#include "harness/systems/cluster_settings.h"

#include <utility>

namespace harness {
namespace {

// The strongest order of operations that a mode can give.
Order order_for(Mode mode) {
  return mode == Mode::kLin ? Order::kLinearizable : mode == Mode::kStrict ? Order::kReadAfterWrite : Order::kEventual;
}

}  // namespace

Mode mode_for(Order order) {
  return order == Order::kLinearizable ? Mode::kLin : order == Order::kReadAfterWrite ? Mode::kStrict : Mode::kSloppy;
}

ClusterSettings ClusterSettings::declaring(checkers::Guarantees guarantees) {
  ClusterSettings settings;
  settings.storage = guarantees.survives_kill ? Storage::kDisk : Storage::kMemory;
  settings.declared = std::move(guarantees);
  settings.quorums = Quorums::kByMode;
  settings.faults = {.min_members = 2, .removes_members = false};  // it takes two nodes to compare their answers
  return settings;
}

void ClusterSettings::set_mode(Mode mode) {
  if (declared) {
    declared->order = order_for(mode);
  } else {
    dynamo.mode = mode;
  }
}

void ClusterSettings::set_storage(Storage chosen) {
  storage = chosen;
  if (declared) declared->survives_kill = chosen != Storage::kMemory;
}

Order order_of(const ClusterSettings& settings) {
  const Order order = order_for(settings.mode());
  const bool overlap = settings.read_quorum + settings.write_quorum > settings.replicas;
  return order == Order::kReadAfterWrite && !overlap ? Order::kEventual : order;
}

}  // namespace harness
