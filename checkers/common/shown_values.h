// An index of the values of registers that each node is known to have had: those that it returned to a read, and those
// whose write it acknowledged.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "checkers/operations.h"

namespace checkers {

class ShownValues {
 public:
  explicit ShownValues(const Operations& operations);

  // The last operation that ended before `later` began, went through the same node, and read or wrote the value that
  // `write` gave to `key`; or null.
  const Operation* last_before(const Operation& later, const std::string& key, const Operation& write) const;
  // The first operation to end, through any node, that read or wrote that value and `fits`; or null.
  const Operation* first(const std::string& key, const Operation& write,
                         const std::function<bool(const Operation*)>& fits) const;

 private:
  // By key, value as JSON, and node; in the order of their completions.
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<const Operation*>> operations_;
};

}  // namespace checkers
