// Tests whether a given write is present in a replica or in the result of a read. The write is recognised by its unique
// tag, by its session and sequence number, or by its value.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"
#include "harness/report/story/replica_life.h"

namespace harness {

// Formats a value for display: a string unchanged, null as "nothing", anything else as JSON. Long texts are cut.
std::string text_of(const checkers::Value& value);
// A short name for a write, such as "+3", "2 x apples", "removal of apples" or "w17".
std::string name_of(const checkers::Operation& write);
// The item of a cart or the member of a set; empty for other operations.
std::string item_of(const checkers::Operation& operation);
std::string item_in(const checkers::Value& value);  // the same for an argument, or an element of a read

class Trace {
 public:
  explicit Trace(const checkers::Operation& write);

  const checkers::Operation& write() const { return *write_; }
  const std::string& name() const { return name_; }
  // False if the write has no tag, session or value by which it could be recognised.
  bool readable() const { return !tags_.empty() || !session_.empty() || !value_.is_null(); }
  // Returns true if the record contains the write. If the write is a removal, the record's causal context must cover
  // the removed additions, and the record must hold none of them.
  bool in(const node::Record& record, const checkers::Versions& versions) const;
  // Does the result of a read show the write? For a removal: does it show what was removed?
  bool in(const checkers::Operation& read) const;
  // False if `read` could not show the write even if it had it, as with the sum of a counter.
  bool shows_in(const checkers::Operation& read) const;
  bool removal() const { return removal_; }
  // Whether name() is an action, such as "removal of tea", and not the data that was written.
  bool names_an_action() const { return removal_ || write_->argument()["quantity"].integer() < 0; }
  // True for a write to a register. A later write may replace it, so a correct read need not show it.
  bool replaceable() const { return !value_.is_null(); }

 private:
  const checkers::Operation* write_;
  std::string name_;
  bool removal_ = false;
  std::vector<std::string> tags_;  // carts and sets: the tag added, or the tags removed
  std::string session_;            // counters: the session of the increment
  int64_t seq_ = 0;                // counters: the sequence number of the increment in its session
  checkers::Value value_;          // registers: the value that was written
};

// A name for the write that includes its process, because other processes may have written the same value.
std::string whose(const Trace& trace);

}  // namespace harness
