// Iterates over the operations of a history, whether it is packed (packed_history.h) or not. A checker that uses only
// this interface needs about a fifth of the memory, because the history need not be unpacked.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "checkers/operations.h"
#include "checkers/packed_history.h"

namespace checkers {

class OperationSweep {
 public:
  // Iterates over `packed` or, if that is null, over `operations`. All arguments but `defaults` must outlive the sweep.
  OperationSweep(const Operations& operations, const PackedOperations* packed, const Defaults& defaults,
                 const CheckOptions& options)
      : operations_(operations), packed_(packed), defaults_(defaults), options_(options) {
    defaults_.kind = operations.data_type().kind;
  }

  size_t size() const { return packed_ != nullptr ? packed_->size() : operations_.all().size(); }

  // each() visits the operations in order of invocation, and reports progress under the name `what`. The Operation is
  // valid only during its visit; the strings in its values live as long as the history. each() returns false if a visit
  // returned false or the caller asked to stop.
  using Visit = std::function<bool(uint32_t position, const Operation&)>;
  bool each(std::string what, const Visit& visit) const;

  // Returns the operation at `position`, for quoting in the report of a violation. The operation lives as long as this
  // object. The numeric ids of its key, client and name may be unset. Not thread-safe.
  const Operation& at(uint32_t position) const;

 private:
  const Operations& operations_;
  const PackedOperations* packed_;
  Defaults defaults_;
  const CheckOptions& options_;
  mutable std::deque<std::pair<EventPair, Operation>> kept_;
};

}  // namespace checkers
