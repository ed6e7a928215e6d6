// Reads the records of history.jsonl that are not operations: the run's settings, its phases, polls and dumps of the
// replicas, and node exits.
#pragma once

#include <optional>
#include <string>

#include "checkers/history.h"

namespace checkers {

struct BadRecord {
  std::string field;  // the field that is wrong; empty if the record as a whole is wrong
  std::string reason;
};

// Adds a record to the history. `first` says whether `record` is the first record of the file. The test record must
// come first.
std::optional<BadRecord> add_record(History& history, const Value& record, bool first);

// Returns the fields of the test record, except `type`. Both the JSON and the EDN writer use them.
Value to_value(const TestInfo& test);

}  // namespace checkers
