// That the keys of an imported history start empty is a guess, unless --initial says so. A violation must not rest on
// it, if the history shows a value that nobody wrote before the first write of its key has ended.
#pragma once

#include "checkers/formats/rows/rows.h"
#include "checkers/packed_history.h"
#include "checkers/verdict.h"

namespace checkers {

// Makes an invalid `judgement` unknown if such first values explain all its violations.
void confirm_first_values(const History& history, const RowAccount& rows, const CheckOptions& how,
                          Judgement& judgement);
// The same for a packed history. It is unpacked only if it shows such values.
void confirm_first_values(PackedHistory packed, const RowAccount& rows, const CheckOptions& how, Judgement& judgement);

}  // namespace checkers
