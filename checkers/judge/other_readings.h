// A verdict on a file of rows must not rest on a guess about what the file means (formats/events/reading_flags.h).
#pragma once

#include "checkers/formats/rows/rows.h"
#include "checkers/judge/draft.h"

namespace checkers {

// In Result::checker, for the result that confirm_reading() may add.
inline constexpr const char* kReadingResult = "reading";

// Judges the other readings that could change the verdict. If one does, `draft` becomes unknown, and names the
// flags for both. They share one more time budget. Without doubts about the reading, this costs nothing.
void confirm_reading(const RowAccount& account, const Reading& reading, const CheckOptions& how, Draft& draft);

// True if the verdict is unknown, and a field that no checker reads may be the reason.
bool may_stumble_over_fields(const Draft& draft);
// In Jepsen's formats, the outcome of an operation is its type and the output is its value. So a history that is valid
// without the other fields of its completions is valid. An invalid one stays unknown, because a field may explain it.
void ignore_fields_of_completions(const History& history, const CheckOptions& how, Draft& draft);

}  // namespace checkers
