// Translates a history's operations to the input of linear::check(), in which keys and values are numbers.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "checkers/input.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct Translation {
  History history;
  // For each of `history.operations`, its position in the input's sweep. kNoNumber marks an added write of an initial
  // value.
  std::vector<uint32_t> sources;
  std::vector<std::string> keys;       // indexed by number
  std::deque<checkers::Value> values;  // register value n is values[n - 1]; 0 means no value
  int64_t observations = 0;            // operations whose answer could have contradicted others
  // The positions of reads that returned several values, which a register cannot hold. They are not in `history`.
  std::vector<uint32_t> siblings;
  // True if transactions may take effect in any order, regardless of when they ran: only serializability is checked.
  bool any_time = false;
  std::string refused;  // why the operations cannot be judged, or empty
};

// Translates by the model that the input's subject names (subject.h). If `end` is given, operations open at that time
// get an unknown outcome, and later ones are left out.
Translation translate(const CheckerInput& input, std::optional<Nanos> end);

}  // namespace checkers::linear
