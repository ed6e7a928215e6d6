// Judges transactions by trying all orders. This is exact, and takes exponential time.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/history.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

struct TriedStep {
  int key = 0;
  bool write = false;
  // For a read: all elements of the list, the register's value, or nothing. For a write: the value written.
  std::vector<int> value;
};

struct Tried {
  int64_t process = 0;
  bool answered = false;  // if false, it may or may not have happened, and its reads are unknown
  std::vector<TriedStep> steps;
  int64_t called = 0, returned = 0;
};

// The transactions of a history that did not fail.
std::vector<Tried> tried(const History& history);

// Is there an order of the transactions, one after another, in which each read saw what it saw?
bool has_serial_order(const std::vector<Tried>& all, bool on_lists, Order order);

// Is there an order of starts and commits, where a transaction reads what was committed when it started, and commits
// only if nobody wrote one of its keys since?
bool has_snapshot_order(const std::vector<Tried>& all, bool on_lists, Order order);

}  // namespace checkers::transactions
