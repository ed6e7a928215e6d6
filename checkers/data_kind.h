// The kind of data that a history is about. It is chosen once for a history, and joins the checkers to the workloads.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace checkers {

// kCustom is described by a user's programs. kOther stands for whatever no workload of the harness records.
enum class DataKind : uint8_t {
#define KIND(id, function) id,
#include "checkers/kinds.def"
#undef KIND
};

const std::vector<DataKind>& all_kinds();
// The name in TestInfo::workload and in schedules: cart, counter, register …
std::string_view name_of(DataKind kind);

}  // namespace checkers
