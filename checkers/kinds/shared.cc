#include "checkers/kinds/shared.h"

#include <algorithm>

namespace checkers::kinds {

Promise linearizable_promise(const std::string& text, const TestInfo& test, const Promises& promises,
                             const PromiseLimits& limits) {
  using enum Promise::Status;
  if (!promises.guarantees.linearizable()) {
    return {
        "linearizable", kNotJudged,
        test.workload.empty() ? text : text + ": these settings do not promise that, so it is checked only on request"};
  }
  const bool has_own_limit =
      promises.store.has_target_file() || (promises.store.is_external() && limits.of_writes.empty());
  return {"linearizable", kPromised, text + (has_own_limit ? limits.of_writes : limits.of_history)};
}

Promise::Status status_of_one_object(const TestInfo& test) {
  return test.guarantees && test.guarantees->linearizable() ? Promise::Status::kPromised : Promise::Status::kNotJudged;
}

bool is_numbered_list(const Value& value) {
  const auto is_entry = [](const Value& pair) { return pair.list().size() == 2 && pair.list()[0].is_int(); };
  return (value.is_list() || value.is_null()) && std::ranges::all_of(value.list(), is_entry);
}

}  // namespace checkers::kinds
