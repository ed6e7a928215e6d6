// A write to a register lives on in the writes that rightly replaced it. It is lost only when they are lost too.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/report/story/trace.h"

namespace harness {

class Heirs {
 public:
  // `candidates` are writes of the same key.
  Heirs(const Trace& trace, const std::vector<const checkers::Operation*>& candidates);

  // The write itself if the state after `change` has it, or else an heir that it has, or else null. Call it for the
  // changes in the order of time.
  const checkers::Operation* holder_in(const Change& change);

 private:
  const Trace trace_;
  std::map<std::string, const checkers::Operation*> by_value_;  // all candidates
  std::set<std::string> descendants_;  // the write's value, and each value whose writer had read one of these
  std::optional<node::Tag> tag_;       // in MODE lin, any higher tag is that of an heir
};

}  // namespace harness
