// The steps of a transaction, by key.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"

namespace checkers {

struct KeyStep {
  std::string key;
  bool writes = false;
  const Value* value = nullptr;  // the value written or, if the transaction committed, the value read
};

// Empty for an operation that is no transaction.
inline std::vector<KeyStep> steps_of(const Operation& operation) {
  std::vector<KeyStep> steps;
  if (!operation.is(Op::kTxn)) return steps;
  const Value& listed = operation.ok() && operation.result().is_list() ? operation.result() : operation.argument();
  for (const Value& step : listed.list()) {
    const List& words = step.list();
    if (words.size() != 3) continue;
    steps.push_back(
        {words[1].is_string() ? words[1].string() : to_json(words[1]), words[0].string() != "r", &words[2]});
  }
  return steps;
}

}  // namespace checkers
