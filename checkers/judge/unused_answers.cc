#include "checkers/judge/unused_answers.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/linear/fields.h"

namespace checkers {

void note_unused_answers(const CheckerInput& input, Result& result) {
  constexpr std::pair<std::string_view, std::string_view> kUnused[] = {
      {"counter", "add"},   {"set-full", "add"},        {"strong-set", "add"},
      {"queue", "enqueue"}, {"total-queue", "enqueue"}, {"bank", "transfer"}};
  const auto* row = std::ranges::find(kUnused, result.checker, [](const auto& each) { return each.first; });
  if (row == std::end(kUnused) || !input.history.test.workload.empty()) return;
  const int64_t answers = std::ranges::count_if(input.operations.all(), [&row](const Operation& operation) {
    return operation.f() == row->second && !linear::only_acknowledges(operation.argument(), operation.result());
  });
  result.leave_out("what " + std::string(row->second) + " returned (a model program can check it); responses", answers);
}

}  // namespace checkers
