// A read cannot have seen an operation that began after the read was over, so no proof may blame that operation.
#pragma once

#include <fmt/format.h>

#include "checkers/explain.h"

namespace checkers {

inline bool began_after(const Operation& operation, const Operation& read) { return operation.invoked > read.returned; }

// The witness for a read that shows `what`, although `first`, the earliest operation that could have written it, began
// after the read returned. The witness names only the read.
inline Witness seen_too_early(std::string anomaly, const Operation& read, const std::string& what,
                              const Operation& first) {
  return make_witness(std::move(anomaly), {&read},
                      fmt::format("Let A = {}. A shows {} at event {}, yet nothing that may have put it there began "
                                  "before event {}.",
                                  describe_with_end(read), what, read.returned, first.invoked));
}

}  // namespace checkers
