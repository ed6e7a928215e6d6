// A run as history.edn and test.edn, and back (docs/jepsen-formats.md).
//
// history.edn has the operations in Jepsen's form, and in the field :test of its first line the settings, phases and
// ends of nodes. test.edn has the same and the dumps and polls, which are too large to burden Jepsen's tools with.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "checkers/history.h"
#include "checkers/history_file.h"
#include "checkers/packed_history.h"

namespace checkers {

// Line by line. Takes any history: one from elsewhere gets no :test.
void write_history_edn(const History& history, const std::function<void(std::string_view line)>& write);
std::string test_edn(const History& history);

// Was this history, which has no test record, exported from a run, by this version or an earlier one?
bool is_exported_run(const PackedHistory& packed);

// What an exported run does not have of its history.jsonl. Each includes those before it.
enum class Lacks {
  kNothing,
  kDumps,     // and polls: there is no test.edn
  kRecords,   // phases and ends of nodes too: an earlier version wrote history.edn and test.edn
  kSettings,  // an earlier version wrote history.edn, and there is no test.edn
};

// Makes an exported run what its history.jsonl was, as far as that goes. `test_edn`: the text of the file beside it, or
// empty. Without settings it becomes a history like any of Jepsen's. An error is one in test.edn.
tl::expected<Lacks, ReadError> restore_run(PackedHistory& packed, std::string_view test_edn);

// Makes an exported run a history like any of Jepsen's, which promises nothing by itself.
void forget_run(PackedHistory& packed);

}  // namespace checkers
