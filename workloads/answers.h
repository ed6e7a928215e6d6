// Helpers that convert the values in a client program's answers (docs/guides/targets.md) to the form that histories
// have (docs/reference/files.md).
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "workloads/workload.h"

namespace workloads {

using Answer = std::expected<checkers::Value, std::string>;
std::unexpected<std::string> expected_value(std::string_view what, const checkers::Value& got);

// Drivers spell the number 5 also as 5.0 or "5". Returns `value` with integers for these, also inside of lists.
checkers::Value with_integers(const checkers::Value& value);
// A store may return the text "5" as the number 5.
checkers::Value as_text(const checkers::Value& value);

// For OperationForm::answer.
inline Answer any_answer(const Operation&, const checkers::Value& value) { return value; }
Answer string_or_null(const Operation&, const checkers::Value& value);
// For OperationForm::remark: a removal that names only its target may answer true if it found that.
Answer whether_found(const checkers::Value& value);

}  // namespace workloads
