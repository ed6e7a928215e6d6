// Translates between the clients' requests and replies (harness/systems/program/json_script.h) and the bodies of
// Maelstrom's messages.
#pragma once

#include <string>
#include <string_view>

#include "checkers/value.h"

namespace harness::maelstrom {

class Dialect {
 public:
  // `strict` turns on three rules of Maelstrom itself: a message must have no extra fields, `topology` must be
  // answered, and a transaction's read of 0 counts as a read of null. `has_disk` replaces the shared stores by the
  // service `disk`. With `checks_failed_cas`, the errors 20 and 22 say that a cas found another value, or none.
  explicit Dialect(std::string_view workload, bool strict = false, bool has_disk = false,
                   bool checks_failed_cas = false);

  checkers::Value body_of(const checkers::Value& operation) const;
  // The outcome of an operation, given the body of its answer. `asked` is the type of the request. A malformed answer
  // gives an unknown outcome, unless its only flaw is a further field.
  checkers::Value outcome_of(const checkers::Value& body, const std::string& asked) const;
  // Returns why an answer is malformed. Returns "" for a well-formed answer and for an error reply.
  std::string flaw_of(const checkers::Value& body, const std::string& asked) const;
  bool allows_in_envelope(std::string_view field, const checkers::Value& value) const;  // a field beside the body
  bool has_topology() const { return broadcast_; }  // whether nodes are told their neighbours
  bool requires_topology_ok() const { return strict_; }
  // Whether nodes may use lin-kv and Maelstrom's other stores. The stores are forbidden in workloads where the nodes
  // must implement replication themselves.
  bool has_stores() const { return stores_; }
  bool has_disk() const { return disk_; }
  bool has_carts() const { return carts_; }

 private:
  struct Field;
  Field field_of_answer(const std::string& asked) const;
  checkers::Value for_node(const checkers::Value& text, std::string_view prefix = "") const;
  checkers::Value for_client(const checkers::Value& value) const;

  bool broadcast_;
  bool election_;
  bool keyed_;
  bool counter_;
  bool carts_;
  bool strict_;
  // Whether keys, values and messages are sent as integers, although a history stores them as strings. Maelstrom sends
  // integers, and nodes in typed languages rely on that.
  bool numbers_;
  bool disk_;
  bool stores_;
  bool checks_failed_cas_;
};

}  // namespace harness::maelstrom
