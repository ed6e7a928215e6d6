#include "harness/systems/cluster_settings.h"

#include <utility>

#include "harness/systems/store_rules.h"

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
  using enum Storage;
  // Old headers name the built-in store's storage for every store.
  static constexpr Storage kAny[] = {kMemory, kLmdb, kRedis, kRedisEverysec, kAof, kDisk};
  ClusterSettings settings{.rules = &default_rules(), .read_quorum = 1, .write_quorum = 1, .storages = kAny};
  settings.storage = guarantees.survives_kill ? kDisk : kMemory;
  settings.declared = std::move(guarantees);
  return settings;
}

void ClusterSettings::set_mode(Mode mode) { declared.order = order_for(mode); }

void ClusterSettings::set_final_mode(Mode mode) {
  set_mode(mode);
  if (linearizable()) plain = false;
}

Checked ClusterSettings::choose_storage(std::string_view name) {
  std::vector<std::string> names;
  for (const Storage each : storages) {
    names.push_back(to_string(each));
    if (names.back() == name) storage = each;
  }
  return check_word("storage", name, names);
}

Order order_of(const ClusterSettings& settings) {
  const Order order = settings.declared.order;
  const bool overlap = settings.read_quorum + settings.write_quorum > settings.replicas;
  return order == Order::kReadAfterWrite && !overlap ? Order::kEventual : order;
}

}  // namespace harness
