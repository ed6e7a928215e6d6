// The mark that a write leaves in a replica: by it one can tell who has the write and who has not.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"
#include "harness/report/story/replica_life.h"

namespace harness {

// As text: of a string its letters, of anything else JSON; not too long. Null: "nothing".
std::string text_of(const checkers::Value& value);
// "+3", "2 x apples", "removal of apples", "w17"
std::string name_of(const checkers::Operation& write);
// Of a cart or set; else empty.
std::string item_of(const checkers::Operation& operation);

class Trace {
 public:
  explicit Trace(const checkers::Operation& write);

  const checkers::Operation& write() const { return *write_; }
  const std::string& name() const { return name_; }
  // False: nobody can tell, as of a write that carried no identity and is like others.
  bool readable() const { return !tags_.empty() || !session_.empty() || !value_.is_null(); }
  // Does who holds that have the write? A removal is had by who knows of the additions and holds none of them.
  bool in(const node::Record& record, const checkers::Versions& versions) const;
  // Does the result of a read show it? (Of a counter nobody can tell.)
  bool in(const checkers::Operation& read) const;
  bool removal() const { return removal_; }
  // Of a register: later writes take its place, so that a read that does not show it need not have missed it.
  bool replaceable() const { return !value_.is_null(); }

 private:
  const checkers::Operation* write_;
  std::string name_;
  bool removal_ = false;
  std::vector<std::string> tags_;  // of a cart or set: of the addition, or those removed
  std::string session_;            // of a counter …
  int64_t seq_ = 0;                // … and the how-manieth of that session it is
  checkers::Value value_;          // of a register
};

}  // namespace harness
