#include "harness/virtual_time/filter.h"

#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <numeric>

#include "harness/virtual_time/argument_table.h"
#include "harness/virtual_time/call_table.h"
#include "harness/virtual_time/calls.h"

namespace harness::vtime {
namespace {

constexpr uint32_t kStop = SCMP_ACT_TRACE(0);

// Narrows the rules to calls whose argument at `index` has only these values.
std::vector<CallRule> narrowed(const std::vector<CallRule>& rules, int index, Argument::Kind kind,
                               std::vector<uint32_t> values) {
  uint32_t mask = UINT32_MAX;
  if (kind == Argument::Kind::kFlags) {
    mask = ~std::accumulate(values.begin(), values.end(), 0u, std::bit_or());
    values = {0};
  }
  std::vector<CallRule> narrow;
  for (const CallRule& rule : rules) {
    for (const uint32_t value : values)
      narrow.emplace_back(rule).conditions.push_back({static_cast<unsigned>(index), SCMP_CMP_MASKED_EQ, mask, value});
  }
  return narrow;
}

std::vector<CallRule> rules_that_pass(long call, bool has_handler) {
  bool passes = !has_handler && treatment_of(call) == Treatment::kPassed;
  std::vector<CallRule> rules = {{call, SCMP_ACT_ALLOW}};
  for (const Argument& argument : checked_arguments()) {
    const auto place = std::ranges::find(argument.places, call, &Argument::Place::call);
    if (place == argument.places.end()) continue;
    auto values = argument.values(ValueGroup::Use::kAccepted);
    const auto intercepted = argument.values(ValueGroup::Use::kIntercepted);
    if (!has_handler) values.insert(values.end(), intercepted.begin(), intercepted.end());
    passes = passes || !intercepted.empty();
    rules = narrowed(rules, place->index, argument.kind, values);
  }
  return passes ? rules : std::vector<CallRule>();
}

}  // namespace

std::expected<FilterCode, std::string> supervising_filter(const std::vector<CallRule>& of_extension) {
  std::vector<CallRule> rules;
  for (long call = 0; call < kFirstNewCall; ++call) {
    const auto given = std::ranges::find(of_extension, call, &CallRule::call);
    const bool is_extended = given != of_extension.end();
    if (is_extended && given->action != kStop) {
      rules.push_back(*given);
    } else if (!is_extended && (call == SYS_rseq || call == SYS_clone3 || call == SYS_io_uring_setup)) {
      rules.push_back({call, SCMP_ACT_ERRNO(ENOSYS)});  // libraries try these all the time, so they fail without a stop
    } else if (call != SYS_exit_group) {  // that one stops, so that a debugger can see a process before it ends
      const auto passing = rules_that_pass(call, is_extended || handler_of(call) != nullptr);
      rules.insert(rules.end(), passing.begin(), passing.end());
    }
  }
  return compile_filter(rules, kStop);
}

}  // namespace harness::vtime
