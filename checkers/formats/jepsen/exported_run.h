// Exports a run as history.edn and test.edn, and imports the run again (docs/reference/jepsen-formats.md).
//
// history.edn has the operations in Jepsen's form. The field :test of its first line holds the settings, the phases and
// the nodes' exits. test.edn holds the same data, plus the dumps and polls, which are too large to pass to Jepsen's
// tools.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "checkers/history.h"
#include "checkers/history_file.h"
#include "checkers/packed_history.h"

namespace checkers {

// Calls `write` for each line of history.edn. A history without a test record gets no :test field.
void write_history_edn(const History& history, const std::function<void(std::string_view line)>& write);
std::string test_edn(const History& history);

// True if this history was exported from a run of any version of the harness, and its settings are not restored yet.
bool is_exported_run(const PackedHistory& packed);

// What is missing from an exported run, compared with its history.jsonl. Each enumerator also implies the losses of
// those above it.
enum class Lacks {
  kNothing,
  kDumps,     // the dumps and polls are lacking, because test.edn is missing
  kRecords,   // the phases and exits are lacking too, because an earlier version of the harness exported the run
  kSettings,  // the settings are lacking too: an earlier version wrote history.edn, and test.edn is missing
};

// Turns an exported run back into its original history, as far as possible. `test_edn` is the text of test.edn, or
// empty. If no settings are found, the result is a plain Jepsen history. An error always refers to test.edn.
std::expected<Lacks, ReadError> restore_run(PackedHistory& packed, std::string_view test_edn);

// Turns an exported run into a plain Jepsen history, without the run's settings and guarantees.
void forget_run(PackedHistory& packed);

}  // namespace checkers
