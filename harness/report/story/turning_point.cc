#include "harness/report/story/turning_point.h"

#include <algorithm>

#include "checkers/counter/counter_history.h"
#include "checkers/semantics/semantics.h"

namespace harness {

using checkers::Operation;

TurningPoint turning_point_before(const Operation& cited, const std::vector<const Operation*>& reads,
                                  const IsRight& is_right,
                                  const std::function<bool(const Operation&, const Operation*)>& had_to_be_right) {
  // If some node is still right later on, only the reads through this node show when it went wrong.
  const bool is_local = std::ranges::any_of(reads, [&](const Operation* read) {
    return read->node() != cited.node() && (read->final() || read->returned > cited.invoked) && is_right(*read) == true;
  });
  TurningPoint turn{nullptr, &cited};
  std::vector<const Operation*> wrong;
  for (auto each = reads.rbegin(); each != reads.rend() && turn.right == nullptr; ++each) {
    const Operation& read = **each;
    if (read.final() || read.returned > cited.invoked || (is_local && read.node() != cited.node())) continue;
    const std::optional<bool> right = is_right(read);
    if (right == true) turn.right = &read;
    if (right == false) wrong.push_back(&read);
  }
  for (const Operation* read : wrong) {
    if (had_to_be_right(*read, turn.right)) turn.wrong = read;
  }
  return turn;
}

IsRight is_right_sum(const std::vector<const Operation*>& operations, const SumRules& rules) {
  struct Totals {
    checkers::RunningTotal up, down;  // of the amounts
    checkers::RunningTotal answered;  // counts the updates that were answered
  } begun, ended;
  for (const Operation* each : operations) {
    if (access_of(*each) != checkers::Access::kIncrement || each->failed()) continue;
    const int64_t amount = each->argument().integer();
    (amount > 0 ? begun.up : begun.down).add(each->invoked, rules.most(*each));
    if (!rules.lasts(*each, checkers::Nanos::max())) continue;
    (amount > 0 ? ended.up : ended.down).add(each->returned, amount);
    begun.answered.add(each->invoked, 1);
    ended.answered.add(each->returned, 1);
  }
  for (checkers::RunningTotal* each :
       {&begun.up, &begun.down, &begun.answered, &ended.up, &ended.down, &ended.answered})
    each->finish();
  return [begun = std::move(begun), ended = std::move(ended)](const Operation& read) -> std::optional<bool> {
    if (!read.result().is_int()) return std::nullopt;
    const int64_t value = read.result().integer();
    const int64_t must_up = ended.up.before(read.invoked), may_up = begun.up.before(read.returned);
    const int64_t must_down = ended.down.before(read.invoked), may_down = begun.down.before(read.returned);
    if (value < must_up + may_down || value > may_up + must_down) return false;
    const bool is_alone = begun.answered.before(read.returned) == ended.answered.before(read.invoked);
    return is_alone && (value == must_up + must_down || value == may_up + may_down) ? std::optional(true)
                                                                                    : std::nullopt;
  };
}

}  // namespace harness
