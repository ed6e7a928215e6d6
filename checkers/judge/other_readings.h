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

}  // namespace checkers
