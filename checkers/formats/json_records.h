// The records of history.jsonl that are no operations: the test, phases, polls, dumps, ends of nodes.
#pragma once

#include <optional>
#include <string>

#include "checkers/history.h"

namespace checkers {

struct BadRecord {
  std::string field;  // that is wrong; empty: the whole
  std::string reason;
};

// Adds what a record says to the history. `first`: it is the first one of the file, as that of the test must be.
std::optional<BadRecord> add_record(History& history, const Value& record, bool first);

// The fields of the test record, except `type`: the same for JSON and for EDN.
Value to_value(const TestInfo& test);

}  // namespace checkers
