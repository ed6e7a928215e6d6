// Reads the records of history.jsonl that are not operations: the test record, phases, polls, dumps and node exits.
#pragma once

#include <optional>
#include <string>

#include "checkers/history.h"

namespace checkers {

struct BadRecord {
  std::string field;  // the field that is wrong; empty if it is the whole record
  std::string reason;
};

// Adds a record to the history. `first` says whether it is the first record of the file, as the test record must be.
std::optional<BadRecord> add_record(History& history, const Value& record, bool first);

// Returns the fields of the test record, except `type`. Both the JSON and the EDN writer use them.
Value to_value(const TestInfo& test);

}  // namespace checkers
