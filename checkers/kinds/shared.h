// What several kinds of data have in common.
#pragma once

#include "checkers/semantics/kind_rules.h"

namespace checkers::kinds {

// The row for the checker `linearizable`, which is promised only by a linearizable store.
Promise linearizable_promise(const std::string& text, const TestInfo& test, const Promises& promises,
                             const PromiseLimits& limits);
// For KindRules::promises: that row alone.
inline std::vector<Promise> only_linearizable(const TestInfo&, const Promises& promises, const PromiseLimits&) {
  return {promises.linearizable};
}
// Whether a set or a counter is linearizable. Dynamo has no such ones, and older histories did not promise this much.
Promise::Status status_of_one_object(const TestInfo& test);

// For KindRules::describe: `txn` is a list of steps, and other operations get the generic words.
const Semantics& describe_transaction(const Operation& operation);

// True for [[7, …], [9, …]], and for null.
bool is_numbered_list(const Value& value);
inline bool is_int_or_null(const Value& value) { return value.is_int() || value.is_null(); }

}  // namespace checkers::kinds
