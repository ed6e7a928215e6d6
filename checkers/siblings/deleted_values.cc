// The checker `deletions`: a value that a deletion has surely found never shows again. A deletion with a context
// has found the values that it names. For any other, common/removals.h decides.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/common/clocks.h"
#include "checkers/common/removals.h"
#include "checkers/explain.h"
#include "checkers/siblings/checks.h"
#include "checkers/siblings/register_history.h"

namespace checkers {
namespace {

// The deletions of one register.
class KeyDeletions {
 public:
  KeyDeletions(const Lag& lag, const KeyOperations& key) : rules_(lag, key) {
    for (const Operation* each : key.operations) {
      if (each->failed()) continue;
      if (each->is(Op::kWrite)) writes_.push_back(each);
      if (each->is(Op::kDelete) && !each->field("parents").is_list()) plain_.push_back(each);
    }
  }

  // The deletion that had surely taken out `write` when `read` began.
  std::optional<SureRemoval> before(const Write& write, const Operation& read) const {
    if (write.operation->failed() || write.operation->attempts() > 1) return std::nullopt;  // it may be stored twice
    if (write.deleted_by != nullptr && write.deleted_by->returned < read.invoked)
      return SureRemoval{SureRemoval::Proof::kAnswer, write.operation, write.operation, write.deleted_by};
    const auto shows = [&write](const Operation& other) {
      return std::ranges::count(other.values_read(), write.operation->argument()) > 0;
    };
    return rules_.last_before({std::span(&write.operation, 1), plain_, writes_, shows}, read);
  }

 private:
  const Removals rules_;
  std::vector<const Operation*> writes_, plain_;
};

class DeletedValues {
 public:
  explicit DeletedValues(const CheckerInput& input) : input_(input) {}

  Result check();

 private:
  void check_reads(const RegisterHistory& history, const KeyDeletions& deletions);
  void count_deletions(const KeyOperations& key, const RegisterHistory& history, const KeyDeletions& deletions);
  bool may_be_wiped(const SureRemoval& sure, const Operation& read) const {
    return input_.lost_disks.excuse(*sure.removal, read.end()) || lag_.forgotten(*sure.last_write, read);
  }
  std::optional<Cause> why_back(const SureRemoval& sure, const Operation& read) const;
  Witness witness_of(const SureRemoval& sure, const Operation& read) const;

  const CheckerInput& input_;
  const Lag lag_{input_};
  Findings findings_;
  Exemptions exemptions_;
  int64_t acknowledged_ = 0, tested_ = 0, untested_ = 0, back_at_the_end_ = 0, in_doubt_ = 0;
};

std::optional<Cause> DeletedValues::why_back(const SureRemoval& sure, const Operation& read) const {
  const Operation &write = *sure.last_write, &deletion = *sure.removal;
  const Promises& promises = input_.promises;
  if (const std::optional<Cause> cause = why_clocks_may_prefer(lag_, write, deletion)) return cause;
  if (!promises.contexts && promises.store.is_external() && !promises.strict && in_one_clock_tick(write, deletion))
    return Cause{Cause::kOverlap, nullptr, &write};
  const bool must_see = read.final() ? promises.finals_complete : quorums_overlap(read, deletion, promises.replicas);
  return must_see ? std::nullopt : lag_.behind(deletion, read);
}

Witness DeletedValues::witness_of(const SureRemoval& sure, const Operation& read) const {
  const Text value("{}", sure.last_write->argument());
  const Text found = sure.removal->field("parents").is_list()
                         ? Text("{B}'s client had read {A}'s value, so {B} deleted it.")
                         : sure.why(value);
  const std::string reason = read.final() ? "the store had settled"
                             : quorums_overlap(read, *sure.removal, input_.promises.replicas)
                                 ? "reads must reflect every acknowledged write"
                                 : "no replica can have been behind";
  return prove(Anomaly::kDeletedValue, {sure.last_write, sure.removal, &read, sure.checkpoint},
               Text("{}\n{} returned before {C} began, and {}.\nYet {C} returned {}.", found,
                    letter(sure.checkpoint == nullptr ? 1 : 3), reason, value));
}

void DeletedValues::check_reads(const RegisterHistory& history, const KeyDeletions& deletions) {
  std::set<size_t> reported, at_the_end;
  for (const RegisterRead& each : history.reads()) {
    const Operation& read = *each.operation;
    for (const size_t shown : each.siblings) {
      const std::optional<SureRemoval> sure = deletions.before(history.writes()[shown], read);
      if (!sure || may_be_wiped(*sure, read) || (read.final() && !at_the_end.insert(shown).second)) continue;
      if (const std::optional<Cause> cause = why_back(*sure, read)) {
        exemptions_.add(read.final() ? Anomaly::kDeletedValue : Anomaly::kStaleRead, *sure->removal, read, *cause);
      } else if (read.final() && input_.starved() && !input_.promises.strict) {
        ++in_doubt_;
      } else if (reported.insert(shown).second) {
        findings_.add([&] { return witness_of(*sure, read); });
      }
    }
  }
  back_at_the_end_ += std::ssize(at_the_end);
}

// A deletion is tested if a final read must not show the last value that was acknowledged before it.
void DeletedValues::count_deletions(const KeyOperations& key, const RegisterHistory& history,
                                    const KeyDeletions& deletions) {
  if (history.reads().empty() || !history.reads().back().operation->final()) return;
  const Operation& read = *history.reads().back().operation;
  const Write* target = nullptr;
  auto write = history.writes().begin();
  for (const Operation* each : key.operations) {
    for (; write != history.writes().end() && write->operation->invoked < each->invoked; ++write) {
      if (write->operation->ok()) target = &*write;
    }
    if (!each->is(Op::kDelete) || !each->ok()) continue;
    ++acknowledged_;
    if (target == nullptr) continue;
    const std::optional<SureRemoval> sure = deletions.before(*std::exchange(target, nullptr), read);
    // In a register with one value, a later write hides whether the deletion lasts.
    const bool is_hidden = !input_.promises.contexts && write != history.writes().end();
    if (!sure || may_be_wiped(*sure, read) || why_back(*sure, read)) {
      ++untested_;
    } else if (!is_hidden) {
      ++tested_;
    }
  }
}

Result DeletedValues::check() {
  Result result = result_of("deletions", input_.promises.deleted_values.text);
  ProgressMeter progress(input_.options, result.checker, input_.operations.all().size());
  for (const KeyOperations& key : input_.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const RegisterHistory history(key);
    const KeyDeletions deletions(lag_, key);
    check_reads(history, deletions);
    count_deletions(key, history, deletions);
  }
  result.evidence = {{"acknowledged deletions", acknowledged_}, {"deletions that must last until the end", tested_}};
  result.frequencies[Family::kRevival] = {back_at_the_end_, acknowledged_};
  result.conclude({"deletions that had to last", tested_},
                  input_.promises.deleted_values.status == Promise::Status::kPromised);
  result.summary = findings_.count() > 0 ? count(findings_.count(), "deleted value") + " came back"
                   : tested_ == 0        ? "nothing was checked: no deletion had surely found a value, and had to last"
                   : back_at_the_end_ > 0
                       ? fmt::format("{} lasted; {} came back where that is allowed", count(tested_, "deletion"),
                                     count(back_at_the_end_, "other value"))
                       : fmt::format("no deleted value came back ({} checked)", count(tested_, "deletion"));
  result.leave_out(Gap::kUnsureRemovals, untested_);
  result.leave_out(Gap::kBehindWhileStarved, in_doubt_);
  if (in_doubt_ > 0) result.doubt(Unknown::kBusyMachine, kAdviceForBusyMachine);
  exemptions_.move_into(result);
  findings_.move_into(result);
  return result;
}

}  // namespace

Result check_deleted_values(const CheckerInput& input) { return DeletedValues(input).check(); }

}  // namespace checkers
