// Translates between what clients ask and hear (systems/program/json_script.h) and the bodies of Maelstrom's messages.
#pragma once

#include <string_view>

#include "checkers/value.h"

namespace harness::maelstrom {

class Dialect {
 public:
  explicit Dialect(std::string_view workload);

  checkers::Value body_of(const checkers::Value& operation) const;
  checkers::Value outcome_of(const checkers::Value& body, bool of_read) const;
  bool has_topology() const { return broadcast_; }  // nodes are told who is whose neighbour

 private:
  checkers::Value for_node(const checkers::Value& text, std::string_view prefix = "") const;
  checkers::Value for_client(const checkers::Value& value) const;

  bool broadcast_;
  bool keyed_;
  // Keys, values and messages are texts in a history. Maelstrom sends integers, and nodes in typed languages rely on
  // it.
  bool numbers_;
};

}  // namespace harness::maelstrom
