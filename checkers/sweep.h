// The operations of a history one after another, whether it is packed (packed_history.h) or not. A checker that needs
// no more than this judges ten million of them in a fifth of the memory.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "checkers/operations.h"
#include "checkers/packed_history.h"

namespace checkers {

class OperationSweep {
 public:
  // Of `packed`; where that is null, of `operations`. All must outlive it.
  OperationSweep(const Operations& operations, const PackedOperations* packed, const Defaults& defaults,
                 const Judging& judging)
      : operations_(operations), packed_(packed), defaults_(defaults), judging_(judging) {}

  size_t size() const { return packed_ != nullptr ? packed_->size() : operations_.all().size(); }

  // Visits them in order of invocation, and tells of its progress as `what`. An operation lasts for its visit alone,
  // the texts in its values as long as the history. False: a visit answered so, or the judge was told to stop.
  using Visit = std::function<bool(uint32_t position, const Operation&)>;
  bool each(std::string what, const Visit& visit) const;

  // One that lasts as long as this, for a witness; it need not have its numbers. Not for several threads at once.
  const Operation& at(uint32_t position) const;

 private:
  const Operations& operations_;
  const PackedOperations* packed_;
  Defaults defaults_;
  const Judging& judging_;
  mutable std::deque<std::pair<EventPair, Operation>> kept_;
};

}  // namespace checkers
