// Checks whether a history is linearizable (Herlihy, Wing 1990). Any C++ program can use this header without the rest
// of the folder. The check is exact: a violation names the few operations that contradict each other, and the answer is
// unknown only if a search runs out of its budget.
//
//   linear::History history;
//   history.operations = {{.called = 1, .returned = 2, .value = 7, .kind = linear::Kind::kWrite},
//                         {.called = 3, .returned = 4, .value = 0, .kind = linear::Kind::kRead}};
//   const linear::Answer answer = linear::check(history);  // violated: "A was over at 2, before B began at 3, …"
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "checkers/anomaly.h"
#include "checkers/check_options.h"
#include "checkers/text.h"

namespace checkers::linear {

using Value = int64_t;  // what a key holds, numbered by the caller: equal numbers are equal values
inline constexpr Value kUntold = std::numeric_limits<Value>::min();  // an unknown result, which matches any value
// The value of Operation::returned if the outcome is unknown.
inline constexpr int64_t kOpen = std::numeric_limits<int64_t>::max();

// The kinds of operation. To check a lock, model it as a register: acquire and release are each a kCas.
enum class Kind : uint8_t { kRead, kWrite, kCas, kAppend, kTransaction };

struct Operation {
  int64_t called = 0;  // A precedes B if A.returned < B.called; any clock or counter will do
  // If the outcome is unknown, this is kOpen: the operation may take effect at any time from `called` on, or never.
  int64_t returned = kOpen;
  // The meaning depends on the kind. kRead: the value returned. kWrite and kCas: the value written. kAppend: the text
  // appended. kTransaction: the index of the transaction's first step in History::steps.
  Value value = 0;
  Value expected = 0;  // for kCas, the value replaced; for kTransaction, the number of steps
  int32_t key = 0;     // keys are numbered from 0
  Kind kind = Kind::kRead;
  bool failed = false;  // true if the operation surely had no effect
};

// One step of a transaction. A transaction performs all its steps atomically and in order.
struct Step {
  int32_t key = 0;
  bool write = false;
  Value value = 0;           // the value that the step read or wrote
  Value expected = kUntold;  // for a write: the value that it must replace, if any
};

struct History {
  std::vector<Operation> operations;  // in any order; sorting by `called` saves time
  std::vector<Step> steps;            // the steps of all transactions
  // All distinct strings of the history. Used only if there are kAppend operations; each Value is then an index into
  // this list.
  std::vector<std::string> texts;
  Value initial = 0;  // the initial value of every key
};

struct Violation {
  Anomaly anomaly;
  int32_t key = 0;                 // the violating key; if transactions tie several keys together, the lowest one
  std::vector<size_t> operations;  // positions in History::operations; `because` calls them A, B, C …
  Text because;                    // the explanation: a proof that a person can check by hand
  bool is_excerpt = false;         // the contradiction needs more operations than are listed
};

// A key whose search ran out of budget, or was asked to stop.
struct Undecided {
  int32_t key = 0;
  size_t operations = 0;
  int64_t explained_until = 0;  // the operations that returned before this time are known to be linearizable
  size_t explained = 0;         // how many those are
};

struct Answer {
  enum class Verdict { kLinearizable, kViolated, kUnknown } verdict = Verdict::kLinearizable;
  std::vector<Violation> violations;  // at most one per key, in order of keys
  std::vector<Undecided> undecided;
  size_t keys = 0;
  size_t keys_by_zones = 0;     // how many keys were checked in linear time (zones.h), having no value written twice
  uint64_t configurations = 0;  // the total number of states that the depth-first searches tried
  std::string shortage = {}, advice = {};  // if a key is undecided: which budget ran out, and how to raise it
};

// Judges each key separately, because a history is linearizable if each of its keys is. The largest keys are judged
// first, in parallel through `how.run`. A key takes O(n) if none of its values is written twice. Any other key
// takes a depth-first search within the budgets of `how`; at worst, that search is exponential in the number of
// concurrent operations. Reads without a result are ignored.
Answer check(const History& history, const CheckOptions& how = {});

}  // namespace checkers::linear
