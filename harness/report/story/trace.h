// Tests whether a given write is present in a replica or in the result of a read. The write is recognised by its unique
// tag, by its session and sequence number, or by its value.
#pragma once

#include <string>
#include <vector>

#include "checkers/semantics/semantics.h"
#include "harness/dynamo/story/replica_life.h"

namespace harness {

using checkers::Access, checkers::all_of, checkers::Anomaly, checkers::Family;

class Trace {
 public:
  // If a removal does not say which additions it removed, those among `cited` that preceded it are taken.
  explicit Trace(const checkers::Operation& write, const std::vector<const checkers::Operation*>& cited = {});

  const checkers::Operation& write() const { return *write_; }
  std::string name() const { return name_of(*write_); }
  // False if the write has no tag, session or value by which it could be recognised.
  bool readable() const { return !tags_.empty() || !session_.empty() || !value_.is_null(); }
  // Returns true if the record contains the write. If the write is a removal, the record's causal context must cover
  // the removed additions, and the record must hold none of them.
  bool in(const node::Record& record, const checkers::Versions& versions) const;
  // Does the result of a read show the write? For a removal: does it show what was removed?
  bool in(const checkers::Operation& read) const { return reflects(read, *write_) == !removal_; }
  // False if `read` could not show the write even if it had it, as with the sum of a counter.
  bool shows_in(const checkers::Operation& read) const { return reflects(read, *write_).has_value(); }
  bool removal() const { return removal_; }
  // Whether name() is an action, such as "removal of tea", and not the data that was written.
  bool names_an_action() const { return takes_away(*write_); }
  // True for a write to a register. A later write may replace it, so a correct read need not show it.
  bool replaceable() const { return !value_.is_null(); }

 private:
  const checkers::Operation* write_;
  bool removal_ = false;
  std::vector<std::string> tags_;  // carts and sets: the tag added, or the tags removed
  std::string session_;            // counters: the session of the increment
  int64_t seq_ = 0;                // counters: the sequence number of the increment in its session
  checkers::Value value_;          // registers: the value that was written
};

// Whether the operation has returned the state of its key, or has confirmed it, as a compare-and-set does.
inline bool has_seen_state(const checkers::Operation& operation) {
  return operation.ok() && (is_read(operation) || value_required(operation));
}

// A name for the write that includes its process, because other processes may have written the same value.
std::string whose(const Trace& trace);

}  // namespace harness
