// What transactions did, as numbers: who wrote which version of which key, and what each read saw. All that is judged
// of transactions is judged on this; the history itself is looked at again only to explain what was found.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/operations.h"
#include "checkers/trial.h"

namespace checkers::transactions {

inline constexpr uint32_t kNone = 0xffffffff;

// What a read saw, where it is no version and no length.
inline constexpr uint32_t kInitial = 0xfffffffe;  // of a register: what it held before any write
inline constexpr uint32_t kUntold = 0xfffffffd;   // nobody was told
inline constexpr uint32_t kOdd = 0xfffffffc;  // what nobody wrote; of a list: what is no beginning of the longest one

struct Step {
  uint32_t key = 0;
  uint32_t what = 0;  // a write: its version; a read: the version, or the length of the list, or one of the above
  bool write = false;
};

// One write: a value of a register, or an element of a list. Each is written once for each key.
struct Version {
  uint32_t key = 0;
  uint32_t writer = 0;  // transaction
  uint32_t place = 0;   // of an element: in the longest list that was read, from 1; 0: no read shows it
  bool last = false;    // the last that its transaction wrote to that key: what others may see
};

struct Transaction {
  const Operation* source = nullptr;
  uint32_t first_step = 0;
  bool happened = false;  // answered, or somebody saw one of its writes

  bool ok() const { return source->ok(); }
  bool failed() const { return source->failed(); }
  int64_t called() const { return source->invoked; }
  int64_t returned() const { return ok() ? source->returned : kNever; }
};

// The longest list that was read of a key.
struct Longest {
  const List* list = nullptr;
  uint32_t reader = 0;       // transaction
  uint32_t first_state = 0;  // in Steps::shown: where the empty list stands; the state of length n is n later
};

// A read of a register whose value is both the initial one and that of a version. Its step says kUntold.
struct Ambiguous {
  uint32_t reader = 0;  // transaction
  uint32_t step = 0;    // in Steps::steps
  uint32_t version = 0;
};

struct Steps {
  std::string refused;      // not empty: why nothing can be judged
  bool few_values = false;  // that is because registers take the same few values again and again
  bool on_lists = false;
  std::vector<Transaction> all;    // in order of their calls
  std::vector<Step> steps;         // transaction by transaction
  std::vector<Version> versions;   // in order of the steps
  std::vector<const Value*> keys;  // as the history names them
  int64_t reads = 0;               // that were answered
  std::vector<Ambiguous> ambiguous;

  // Of lists: the longest one of each key; and, for each of its states, the version that ends it. kNone: nobody
  // appended that. A version whose place is another stands there for the second time.
  std::vector<Longest> longest;
  std::vector<uint32_t> shown;

  std::span<const Step> of(uint32_t transaction) const {
    const size_t end = transaction + 1 < all.size() ? all[transaction + 1].first_step : steps.size();
    return {steps.data() + all[transaction].first_step, end - all[transaction].first_step};
  }
  bool began_after(uint32_t transaction, uint32_t other) const {
    return all[transaction].called() > all[other].returned();
  }
  // The step as the history has it: [f key value].
  const List& words(uint32_t transaction, size_t step) const;
};

Steps read_steps(const Trial& trial, bool on_lists);

}  // namespace checkers::transactions
