// The descriptions of writes to a single key, which registers, watched keys and logs share.
#pragma once

#include "checkers/semantics/semantics.h"

namespace checkers::kinds {

// A list that a read returns has the siblings.
struct RegisterWrite : Semantics {
  Access access(const Operation&) const override { return Access::kReplace; }
  std::optional<bool> reflects(const Operation& read, const Operation& write) const override;
  Text argument(const Operation& write) const override;
  Words request(const Operation& write) const override;
};

// The deletion of a register. A read of no value does not show which deletion it has seen.
struct RegisterDeletion : Semantics {
  Text argument(const Operation&) const override { return ""; }
  Words target(const Operation& deletion) const override;
  Words name(const Operation&) const override { return "deletion"; }
  Words noun(const Operation&) const override { return "deletion"; }
  Words request(const Operation&) const override { return "deletes the key"; }
};

// An append to a log or to a text. A read of a log returns the records, or [offset, record] pairs.
struct Appending : Semantics {
  Access access(const Operation&) const override { return Access::kInsert; }
  std::optional<bool> reflects(const Operation& read, const Operation& write) const override;
  Words answer(const Operation& write, const Words& key) const override;
};

// Chooses among the three by the name of the operation. Reads get the generic words.
const Semantics& describe_on_key(const Operation& operation);

}  // namespace checkers::kinds
