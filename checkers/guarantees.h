// What a store guarantees, and what may make it lose a write. Checkers accept no excuse that does not stand here.
//
// A linearizable store of five nodes that outlives the loss of two disks:
//
//   test.guarantees = Guarantees{.order = Guarantees::Order::kLinearizable, .survives_lost_disks = 2};
//
// The isolation of transactions is TestInfo::isolation.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace checkers {

struct Guarantees {
  enum class Order {
    kEventual,        // reads may be stale until the faults are over
    kReadAfterWrite,  // a read reflects every write that was acknowledged before it began
    kLinearizable,
  };
  static constexpr std::array<std::string_view, 3> kOrderNames = {"eventual", "read-after-write", "linearizable"};

  Order order = Order::kEventual;
  bool survives_kill = true;  // if false, a node that ends counts as a lost disk
  // Acknowledged writes outlive the loss of this many disks. If the store does not say, a loss that lost disks can
  // explain makes the verdict unknown.
  std::optional<int> survives_lost_disks = {};
  // The nodes' clocks choose between two writes of a register, so a wrong clock may choose the earlier one.
  bool last_write_wins = false;
  bool converges = true;  // if false, a write need only be on some node in the end
  // How concurrent carts and sets are merged. "union" may bring removed items back, and "last-write-wins" may also lose
  // additions.
  std::string merge = "observed-remove";
  std::optional<int> copies = {};   // how many nodes hold each key; if the store does not say, all of them
  bool survives_power_loss = true;  // if false, a node whose power is cut counts as a lost disk
  // With `last_write_wins`: the clocks are Lamport clocks or version counters, so an earlier write may also win against
  // a later one that had not seen it.
  bool logical_clocks = false;
  // Where timestamps choose between writes: two writes that are this close may get theirs in either order, without any
  // fault. If a store of several nodes does not say, kNtpError applies.
  std::optional<std::chrono::nanoseconds> clock_error = {};
  static constexpr std::chrono::nanoseconds kNtpError = std::chrono::milliseconds(100);
  // Without `survives_power_loss`: a power cut may undo the writes of this last stretch of time, and no others.
  std::optional<std::chrono::nanoseconds> may_lose = {};
  bool may_lose_at_kill = false;  // so may a kill, because the store holds those writes in its own memory

  bool linearizable() const { return order == Order::kLinearizable; }
  bool may_lose_all_at_power_cut() const { return !survives_power_loss && !may_lose; }
  // Up to how many lost disks a loss is a violation. Unless the store says more, that is a minority if its reads are
  // never stale and every node holds every key, and else none.
  int spare_disks(int nodes) const {
    return survives_lost_disks.value_or(order == Order::kEventual || copies ? 0 : (nodes - 1) / 2);
  }
  friend bool operator==(const Guarantees&, const Guarantees&) = default;
};

}  // namespace checkers
