// A compact form of a transactional history, in which transactions, keys and versions are numbered. It records which
// transaction wrote each version, and what each read saw. All transaction checks work on this form; the original
// history is needed again only for explanations.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/input.h"
#include "checkers/operations.h"

namespace checkers::transactions {

inline constexpr uint32_t kNone = 0xffffffff;

// Special values of Step::what for reads.
inline constexpr uint32_t kInitial = 0xfffffffe;  // a register's initial state
inline constexpr uint32_t kUntold = 0xfffffffd;   // the result of the read is unknown
// The read shows a value that nobody wrote, or a list that is not a prefix of the longest list.
inline constexpr uint32_t kOdd = 0xfffffffc;

struct Step {
  uint32_t key = 0;
  // For a write, the version written. For a read, the version seen, the length of the list seen, or one of kInitial,
  // kUntold and kOdd.
  uint32_t what = 0;
  bool write = false;
};

// One write: a value of a register, or an element of a list. Each value is written only once per key.
struct Version {
  uint32_t key = 0;
  uint32_t writer = 0;  // the index of the transaction that made the write
  uint32_t place = 0;   // for lists: the element's position in the longest list read, from 1; 0 if no read shows it
  bool last = false;  // true if this is the writer's last write to the key; only such a write may be visible to others
  uint32_t previous = kNone;  // the writer's previous write to the key, if any
};

struct Transaction {
  const Operation* source = nullptr;
  uint32_t first_step = 0;
  bool happened = false;  // true if the transaction was acknowledged, or some read saw one of its writes

  bool ok() const { return source->ok(); }
  bool failed() const { return source->failed(); }
  int64_t called() const { return source->invoked; }
  int64_t returned() const { return ok() ? source->returned : kNever; }
};

// The longest list that any transaction read from a key.
struct Longest {
  const List* list = nullptr;
  uint32_t reader = 0;  // the index of the transaction that read the list
  // Where this key's entries begin in Steps::shown. Entry first_state + n stands for the first n elements of the list.
  uint32_t first_state = 0;
  // Up to this place, no other read contradicts the order of the acknowledged elements.
  uint32_t undisputed = kNone;
  // If the list ends with elements that were rolled back, a shorter read may show further acknowledged versions.
  struct Sequel {
    std::vector<uint32_t> versions = {};  // in the order on which all reads agree
    uint32_t reader = 0, step = 0;        // a read that shows them all
    bool is_disputed = false;             // two reads disagree on what follows them
  } sequel = {};
};

// A register read with two possible sources: it returned the initial value, and some transaction also wrote that value.
// The read's Step::what is kUntold.
struct Ambiguous {
  uint32_t reader = 0;  // the index of the transaction that made the read
  uint32_t step = 0;    // the position of the read in Steps::steps
  uint32_t version = 0;
};

// An element of a list that no order of appends can put there: the list has shown it already, or has not yet shown the
// previous append of its transaction.
struct Misplaced {
  uint32_t reader = 0;
  uint32_t step = 0;  // the position of the read in its transaction
  uint32_t version = 0;
  bool repeated = false;
};

struct Steps {
  Text refused;             // why the history cannot be judged, or empty
  bool repeats = false;     // true if it is refused because a value is written twice
  bool few_values = false;  // true if the history is refused because it reuses a few values many times
  bool on_lists = false;
  std::vector<Transaction> all;    // in order of their calls
  std::vector<Step> steps;         // grouped by transaction
  std::vector<Version> versions;   // in order of the steps
  std::vector<const Value*> keys;  // each key in the form that the history gives it
  int64_t reads = 0;               // the number of answered reads
  int64_t incomplete = 0;          // committed transactions whose answers lack steps
  std::vector<Ambiguous> ambiguous;
  // The first such element of each key in the lists that are kOdd. Those of the longest lists follow from `shown`.
  std::vector<Misplaced> misplaced;

  // These two fields are used only for lists.
  // - `longest` holds the longest list that was read from each key.
  // - `shown` holds, for each element of these lists, the append (version) that wrote it, or kNone if nobody did.
  // A list's n-th element, counted from 1, is at shown[Longest::first_state + n]. The element is a duplicate if its
  // version's `place` is not n.
  std::vector<Longest> longest;
  std::vector<uint32_t> shown;

  std::span<const Step> of(uint32_t transaction) const {
    const size_t end = transaction + 1 < all.size() ? all[transaction + 1].first_step : steps.size();
    return {steps.data() + all[transaction].first_step, end - all[transaction].first_step};
  }
  bool began_after(uint32_t transaction, uint32_t other) const {
    return all[transaction].called() > all[other].returned();
  }
  // The step in its original form: [f key value].
  const List& words(uint32_t transaction, size_t step) const;
};

Steps read_steps(const CheckerInput& input, bool on_lists);

}  // namespace checkers::transactions
