#include "checkers/quiet/quiet_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>

#include "checkers/common/clocks.h"
#include "checkers/common/starved.h"
#include "checkers/explain.h"
#include "checkers/quiet/contents.h"
#include "checkers/semantics/entries.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

using ReadsByNode = std::map<std::string, const Operation*>;

// An acknowledged write of the round, with the successful reads around it.
struct QuietStep {
  const Operation* write = nullptr;
  ReadsByNode before;  // the last through each node since the previous write
  std::vector<const Operation*> after = {};

  const Operation& read_before(const Operation& read) const {
    const auto same_node = before.find(read.node());
    return *(same_node != before.end() ? same_node : before.begin())->second;
  }
  Contents expected_from(const Operation& read) const {
    return Contents::shown_by(read.result()).after(write->f(), write->argument());
  }
};

// A sloppy quorum may take a slow replica for dead, and use a stand-in that knows nothing of the key.
bool used_a_stand_in(const Operation& operation) { return operation.field("hints").integer() > 0; }

std::vector<QuietStep> quiet_steps(const KeyOperations& key) {
  std::vector<QuietStep> steps;
  ReadsByNode reads;
  for (const Operation* operation : key.operations) {
    if (operation->failed()) continue;
    if (operation->is(Op::kRead)) {
      if (used_a_stand_in(*operation)) continue;
      reads[operation->node()] = operation;
      if (!steps.empty()) steps.back().after.push_back(operation);
      continue;
    }
    if (may_land_late(*operation) || reads.empty()) break;
    steps.push_back({operation, std::exchange(reads, {})});
  }
  return steps;
}

// The entries of `a` that `b` lacks, in words; empty if there are none.
std::string entries_only_in(const Contents& a, const Contents& b) {
  constexpr size_t kMaxNamed = 3;
  std::vector<Contents::Entry> entries;
  std::ranges::set_difference(a.entries, b.entries, std::back_inserter(entries));
  std::vector<std::string> words;
  for (const auto& [name, tag, quantity] : entries) {
    if (words.size() == kMaxNamed) return fmt::format("{} and {} more", join(words), entries.size() - kMaxNamed);
    words.push_back(excerpt(tag.empty() ? to_json(name) : fmt::format("{} x {} (tag {})", quantity, name, tag)));
  }
  return join(words);
}

std::string how_it_differs(const Contents& shown, const Contents& expected) {
  const std::string missing = entries_only_in(expected, shown), extra = entries_only_in(shown, expected);
  if (missing.empty() && extra.empty())
    return fmt::format("returned {} instead of {}", static_cast<int64_t>(shown.sum),
                       static_cast<int64_t>(expected.sum));
  if (missing.empty()) return "shows " + extra;
  return extra.empty() ? "lacks " + missing : fmt::format("lacks {}, and shows {}", missing, extra);
}

Anomaly name_of_loss(const Operation& write) {
  if (write.argument().is_int())
    return write.argument().integer() > 0 ? Anomaly::kLostIncrement : Anomaly::kLostDecrement;
  return write.is(Op::kWrite)    ? Anomaly::kLostWrite
         : write.is(Op::kDelete) ? Anomaly::kLostDeletion
         : write.is(Op::kAdd)    ? Anomaly::kLostAddition
                                 : Anomaly::kLostRemoval;
}

Witness quiet_witness(const QuietStep& step, const Operation& read) {
  const Operation &first = step.read_before(read), &write = *step.write;
  const Contents shown = Contents::shown_by(read.result());
  return prove(shown == Contents::shown_by(first.result()) ? name_of_loss(write) : Anomaly::kWrongEffect,
               {&first, &write, &read},
               Text("The store had settled before {A}, no fault was active, and {B} was the only write between {A} and "
                    "{C}.\nSo {C} had to show what {A} showed, changed only by {B}.\nYet {C}, {} after {B}, {}.",
                    duration(read.start() - write.end()), how_it_differs(shown, step.expected_from(first))));
}

class QuietWrites {
 public:
  explicit QuietWrites(const CheckerInput& input) : input_(input), round_(input.history, input.options, Part::kQuiet) {}

  Result check();

 private:
  using Part = Operations::Part;

  void check_key(const KeyOperations& key);
  void check_step(const QuietStep& step);
  bool needs_full_waits(const Operation& write) const;
  bool had_full_waits(const QuietStep& step) const;
  bool is_settled(const Operation& write, const Operation& read) const { return read.start() - write.end() >= settle_; }

  const CheckerInput& input_;
  const Operations round_;
  const Lag lag_{input_};
  const Nanos settle_ = settle_time(input_.history.test);
  const bool may_undo_ = may_undo_writes(input_.history.test);
  std::vector<const Operation*> earlier_;  // the writes to the current key before the current step
  Findings findings_;
  int64_t checked_ = 0, by_clocks_ = 0, by_stand_ins_ = 0, hurried_ = 0, in_doubt_ = 0;
};

// Although every node shows the previous write, the copy on which the next one is based may still lack it.
bool QuietWrites::needs_full_waits(const Operation& write) const {
  return !earlier_.empty() && (may_undo_ || write.is(Op::kRemove, Op::kDelete) || write.field("parents").is_list());
}

// Even a read may disturb a write that is still spreading, by storing what it has merged.
bool QuietWrites::had_full_waits(const QuietStep& step) const {
  return is_settled(*step.write, *step.after.front()) &&
         std::ranges::all_of(step.before, [&](const auto& each) { return is_settled(*earlier_.back(), *each.second); });
}

void QuietWrites::check_step(const QuietStep& step) {
  const Operation& write = *step.write;
  const bool may_lose = may_undo_ && !input_.promises.store.merges_by_union() &&
                        std::ranges::any_of(earlier_, [&](const Operation* each) {
                          return why_stamped_later(lag_, *each, write).has_value();
                        });
  std::vector<Contents> allowed;
  for (const auto& [node, read] : step.before) {
    if (!allowed.empty() && read->result() == step.before.begin()->second->result()) continue;
    allowed.push_back(step.expected_from(*read));
    if (may_lose) allowed.push_back(Contents::shown_by(read->result()));
  }
  const auto is_right = [&](const Operation* read) {
    return std::ranges::count(allowed, Contents::shown_by(read->result())) > 0;
  };
  const bool is_fresh = input_.promises.quorum_reads.status == Promise::Status::kPromised && !needs_full_waits(write);
  const auto wrong = std::find_if(step.after.rbegin(), step.after.rend(), [&](const Operation* read) {
    return (is_fresh || is_settled(write, *read)) && !is_right(read);
  });
  if (wrong == step.after.rend()) {
    if (is_right(step.after.back())) ++(may_lose ? by_clocks_ : checked_);
  } else if (needs_full_waits(write) && !had_full_waits(step)) {
    ++hurried_;
  } else if (input_.starved()) {
    ++in_doubt_;
  } else {
    ++checked_;
    findings_.add([&] { return quiet_witness(step, **wrong); });
  }
}

void QuietWrites::check_key(const KeyOperations& key) {
  earlier_.clear();
  const std::vector<KeyOperations>& keys = input_.operations.by_key();
  if (const auto busy = std::ranges::find(keys, key.key, &KeyOperations::key); busy != keys.end()) {
    std::ranges::copy_if(busy->operations, std::back_inserter(earlier_),
                         [](const Operation* each) { return !each->is(Op::kRead) && !each->failed(); });
  }
  for (const QuietStep& step : quiet_steps(key)) {
    const auto interrupts = [&](const NodeExit& exit) {
      return exit.time > key.operations.front()->start() && exit.time < step.after.back()->end();
    };
    if (step.after.empty() || std::ranges::any_of(input_.history.exits, interrupts)) return;
    if (used_a_stand_in(*step.write) && needs_full_waits(*step.write)) {
      ++by_stand_ins_;
    } else {
      check_step(step);
    }
    earlier_.push_back(step.write);
  }
}

Result QuietWrites::check() {
  Result result = result_of("quiet-writes", std::string(kQuietWritesPromise));
  for (const KeyOperations& key : round_.by_key()) check_key(key);
  result.evidence = {{"quiet writes", checked_}};
  findings_.move_into(result);
  result.conclude({"writes that nothing conflicted with", checked_});
  const std::string writes = count(checked_, "write") + " without conflicts";
  result.summary = findings_.count() > 0
                       ? fmt::format("{} of {} had a wrong effect, or none", findings_.count(), writes)
                       : writes + " took effect";
  result.leave_out(Gap::kQuietWritesByClock, by_clocks_);
  result.leave_out(Gap::kQuietWritesAsHints, by_stand_ins_);
  if (findings_.count() == 0) result.leave_out(Gap::kHurriedQuietWrites, hurried_);
  if (in_doubt_ > 0) {
    result.summary += "; others went wrong, but " + starvation_of(input_.history);
    result.doubt(Unknown::kBusyMachine, kAdviceForBusyMachine);
  } else if (checked_ == 0) {
    const bool is_planned = input_.history.test.has(kQuietRound);
    result.summary =
        is_planned ? "no write was made and read back after the final reads" : "this run has no quiet round";
    result.leave_out(Gap::kQuietWrites, 1);
    if (!round_.all().empty())
      result.advice = "look in the report at the errors of the operations after the final reads";
    if (!is_planned || !may_undo_) result.verdict = Verdict::kReported;
  }
  return result;
}

bool has_settled(const KeyOperations& key, const LostDisks& lost_disks) {
  std::optional<Contents> agreed;
  for (const Operation* each : key.operations) {
    if (each->failed()) continue;
    if (!each->is(Op::kRead) && (may_land_late(*each) || lost_disks.excuse(*each, Nanos::max()))) return false;
    if (!each->final()) continue;
    Contents shown = Contents::shown_by(each->result());
    if (agreed && shown != agreed) return false;
    agreed = std::move(shown);
  }
  return agreed.has_value();
}

}  // namespace

bool may_undo_writes(const TestInfo& test) {
  const auto may_undo = rules_of(test).may_undo_writes;
  return may_undo != nullptr && may_undo(Promises(test));
}

std::vector<std::string> settled_keys(const CheckerInput& input, size_t max_keys) {
  std::vector<KeyOperations> keys = input.operations.by_key();
  std::ranges::stable_sort(keys, std::greater(), [](const KeyOperations& each) { return each.operations.size(); });
  std::vector<std::string> settled;
  for (const KeyOperations& key : keys) {
    if (settled.size() < max_keys && has_settled(key, input.lost_disks)) settled.emplace_back(key.key);
  }
  return settled;
}

bool has_quiet_writes_to_check(const CheckerInput& input) {
  const History& history = input.history;
  const auto is_quiet = [](const Event& event) { return event.fields["quiet"].boolean(); };
  return may_undo_writes(history.test) ||
         (history.test.has(kQuietRound) && std::any_of(history.events.rbegin(), history.events.rend(), is_quiet));
}

Result check_quiet_writes(const CheckerInput& input) { return QuietWrites(input).check(); }

}  // namespace checkers
