// Where a value came from that a register or a counter showed, as far as its clients can tell.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/operations.h"

namespace harness {

struct Origin {
  // Who had written it, and who saw or made it go; of a counter all increments until then, if they are not too many.
  std::vector<const checkers::Operation*> operations;
  std::string conclusion;  // why it should not be found any more; empty: not so plain
};

// What `operation` puts in a register; nothing if it is neither a write nor a cas.
std::optional<checkers::Value> value_written(const checkers::Operation& operation);

// `all`: the operations of the key. Nothing if `found` does not show one value.
std::optional<Origin> origin_of(const checkers::Operation& found, const checkers::KeyOperations& all);

}  // namespace harness
