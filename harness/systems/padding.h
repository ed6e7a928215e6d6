// Makes the strings of a workload longer on their way to a store, and takes that back from its answers. So a store gets
// large values, and the history stays small (Operation::padding).
#pragma once

#include <memory>
#include <string>

#include "checkers/history.h"

namespace harness {

// The same letters follow each value, so a value that is cut or damaged differs from all that were written.
class Padding {
 public:
  explicit Padding(int bytes);

  // Both change a string, or the strings in a list.
  checkers::Value added(const checkers::Value& value) const;
  checkers::Value removed(const checkers::Value& value) const;
  void remove_from(checkers::Dump& dump) const;

 private:
  std::shared_ptr<const std::string> shared_;
  const std::string& letters_ = *shared_;
};

}  // namespace harness
