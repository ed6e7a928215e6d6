// The last stage of every check. It alone sets Judgement::verdict, from the checkers' results and from these facts:
//
//   what an export lacks (exports.h)                 for a file
//   other readings of its rows (other_readings.h)    for a file
//   values that keys held at first (first_values.h)  for a file
//   a last line that is cut off                      for a file
//   how the run ended, from its phases               always
//   whether the check was interrupted                always
//
// Each fact acts on the results, so that the verdict always follows from the results that are shown.
#pragma once

#include <string_view>

#include "checkers/formats/jepsen/exported_run.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/verdict.h"

namespace checkers {

// Phases that mark a run which cannot be valid, like kCutShort. The load stopped before its planned end: at a
// violation, or in a replay because memory ran short.
inline constexpr std::string_view kStoppedEarly = "stopped-early";
// The harness lost contact with a host. Such a run is not invalid either: the node on that host looks as if it never
// recovered.
inline constexpr std::string_view kLostHost = "lost-host";

// In Result::checker, for the result that says why a run or its check is incomplete.
inline constexpr const char* kCompletionResult = "completion";

// What is known about a history file, beside its events.
struct HistoryOrigin {
  Reading how;
  RowAccount rows;                // has a table only if the file has rows
  Lacks lacks = Lacks::kNothing;  // what an EDN export lacks
};

// Which operations the caller needs afterwards. Fewer let a large history of registers stay in its compact form.
enum class Keep { kNone, kWitnesses, kAll };

struct JudgedHistory {
  Judgement judgement;
  History history;  // it has all records, but perhaps only the operations that were asked for
};

// Like judge(), for a history that was read from a file. Every command that checks a file calls this.
JudgedHistory judge_file(PackedHistory packed, const HistoryOrigin& origin, const CheckOptions& how, Keep keep);

}  // namespace checkers
