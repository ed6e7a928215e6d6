// That the keys of an imported history start empty is a guess, unless --initial says so. A violation must not rest on
// it, if the history shows a value that nobody wrote before the first write of its key has ended.
#pragma once

#include "checkers/formats/events/reading_flags.h"
#include "checkers/judge/draft.h"
#include "checkers/packed_history.h"

namespace checkers {

// Withdraws the violations in `draft` if such first values explain them all.
void confirm_first_values(const History& history, const GivenReading& given, const CheckOptions& how, Draft& draft);
// The same for a packed history. It is unpacked only if it shows such values.
void confirm_first_values(PackedHistory packed, const GivenReading& given, const CheckOptions& how, Draft& draft);

}  // namespace checkers
