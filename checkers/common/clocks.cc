#include "checkers/common/clocks.h"

#include <cmath>
#include <set>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

constexpr Nanos kClockTick = std::chrono::milliseconds(1);

// The errors of all faults so far are added up, because a hybrid clock passes an error on, and keeps it until real time
// has caught up.
const Event* wrong_clock(const CheckerInput& input, const Operation& earlier, const Operation& later) {
  using Time = std::chrono::duration<double, std::milli>;
  Time error{0};
  const Event* last = nullptr;
  std::set<std::string_view> wrong;  // nodes
  Nanos changed{0};                  // when a clock was last set
  bool drifted = false;              // a simulated clock keeps what it has gained by drifting
  for (const Event* fault : input.operations.faults()) {
    if (fault->index > later.returned) break;
    const Effect effect = effect_of(*fault);
    if (effect != Effect::kClockOff && effect != Effect::kClockTrue) continue;
    changed = fault->time;
    if (fault->fields["done"].boolean() == (effect == Effect::kClockOff)) continue;
    for (const Value& node : fault->value["nodes"].list()) {
      wrong.erase(node.string());
      if (effect == Effect::kClockOff) wrong.insert(node.string());
    }
    if (effect == Effect::kClockTrue) continue;
    const auto size = [fault](const char* field) {
      return std::abs(static_cast<double>(fault->value[field].integer()));
    };
    error += Time(size("milliseconds")) + Time(later.end() - fault->time) * size("millionths") / 1e6;
    drifted = drifted || size("millionths") > 0;
    last = fault;
  }
  // Older histories do not say how wrong a clock was.
  if (!input.history.test.guarantees || last == nullptr) return last;
  if (wrong.empty() && !drifted && changed + error < earlier.start()) return nullptr;
  // An unanswered write may have got its timestamp after its client gave up.
  const bool close = !earlier.ok() || later.start() - earlier.end() <= error + clock_error(input.history.test);
  return error > Time(0) && close ? last : nullptr;
}

}  // namespace

Nanos clock_error(const TestInfo& test) {
  if (!test.guarantees) return kClockTick;
  return test.guarantees->clock_error.value_or(test.nodes.size() > 1 ? Guarantees::kNtpError : kClockTick);
}

std::optional<Cause> why_stamped_later(const Lag& lag, const Operation& earlier, const Operation& later) {
  const CheckerInput& input = lag.input();
  if (const Event* fault = wrong_clock(input, earlier, later)) return Cause{Cause::kWrongClock, fault, &earlier};
  if (input.promises.store.states_guarantees && later.start() - earlier.end() <= clock_error(input.history.test))
    return Cause{Cause::kClockError, nullptr, &earlier};
  if (input.promises.guarantees.logical_clocks && lag.has_nodes_without_copy())
    return Cause{Cause::kNoCopy, nullptr, &earlier};
  return std::nullopt;
}

std::optional<Cause> why_clocks_may_prefer(const Lag& lag, const Operation& earlier, const Operation& later) {
  const Promises& promises = lag.input().promises;
  if (!promises.by_clock) return std::nullopt;
  std::optional<Cause> cause = why_stamped_later(lag, earlier, later);
  if (!cause && promises.guarantees.logical_clocks) cause = lag.unseen(earlier, later);
  if (cause) cause->rival = &earlier;
  return cause;
}

bool in_one_clock_tick(const Operation& earlier, const Operation& later) {
  return later.node() != earlier.node() && later.start() - earlier.end() <= kClockTick;
}

bool CheckerInput::clocks_may_swap(const Operation& earlier, const Operation& later) const {
  return wrong_clock(*this, earlier, later) != nullptr;
}

}  // namespace checkers
