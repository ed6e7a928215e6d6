// The checker `siblings`. The reads at the end of the run must return every acknowledged write that was not superseded,
// and must not return a superseded one. No read may ever return a value that nobody wrote.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <unordered_set>

#include "checkers/common/lag.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/replicas/replicas.h"
#include "checkers/siblings/checks.h"
#include "checkers/siblings/register_history.h"

namespace checkers {
namespace {

class SiblingsChecker {
 public:
  explicit SiblingsChecker(const CheckerInput& input) : input_(input) {
    result_.checker = "siblings";
    result_.promise = complete() ? input.promises.lost_writes.text : input.promises.honest_values.text;
  }

  Result check();

 private:
  void check_read(const RegisterHistory& history, const RegisterRead& read);
  void check_lost(const RegisterHistory& history);
  void check_returned(const RegisterHistory& history);
  void summarize();
  bool complete() const { return input_.promises.lost_writes.status == Promise::Status::kPromised; }

  const CheckerInput& input_;
  Result result_;
  Findings findings_;
  const Lag lag_{input_};
  Exemptions exemptions_;
  int64_t reads_ = 0, final_reads_ = 0, acknowledged_ = 0, judged_ = 0, excused_ = 0, in_doubt_ = 0,
          reads_of_written_ = 0, lost_ = 0, most_siblings_ = 0;
  std::vector<const RegisterRead*> finals_;  // the final reads of the current register
};

// True if the write was sent only once. A write that was retried at another node may be stored as two versions, so its
// value can legally reappear after one of them was superseded.
bool stored_once(const Operation& write) { return write.attempts() <= 1; }

void SiblingsChecker::check_read(const RegisterHistory& history, const RegisterRead& read) {
  const Operation& operation = *read.operation;
  most_siblings_ = std::max(most_siblings_, static_cast<int64_t>(read.siblings.size() + read.unknown.size()));
  for (const std::string_view value : read.unknown) {
    findings_.add([&] {
      return prove(Anomaly::kValueFromNowhere, {&operation},
                   Text("No client ever wrote \"{}\", yet {A} returned it.", excerpt(std::string(value))));
    });
  }
  for (const size_t sibling : read.siblings) {
    const Write& write = history.writes()[sibling];
    if (began_after(*write.operation, operation)) {
      findings_.add([&] { return seen_too_early(Anomaly::kValueFromFuture, operation, "a value", *write.operation); });
    } else if (write.operation->failed()) {
      findings_.add([&] {
        return prove(Anomaly::kFailedWrite, {write.operation, &operation},
                     "{A} failed and must have no effect, yet {B} returned its value.");
      });
    }
    if (!input_.promises.contexts || !stored_once(*write.operation)) continue;
    for (const size_t child : write.children) {
      if (std::find(read.siblings.begin(), read.siblings.end(), child) == read.siblings.end()) continue;
      const Operation& later = *history.writes()[child].operation;
      findings_.add([&] {
        return prove(Anomaly::kSupersededSibling, {write.operation, &later, &operation},
                     "{B}'s client had seen {A}'s value, so {B} should have replaced it.\nYet {C} returned both values "
                     "as siblings.");
      });
    }
  }
}

// For each write, whether one of `writes` was built on it, directly or through others.
std::vector<bool> ancestors_of(const RegisterHistory& history, std::vector<size_t> writes) {
  std::vector<bool> found(history.writes().size());
  while (!writes.empty()) {
    const Write& write = history.writes()[writes.back()];
    writes.pop_back();
    for (const size_t parent : write.parents) {
      if (!found[parent]) writes.push_back(parent);
      found[parent] = true;
    }
  }
  return found;
}

// Reports lost writes. Every final read must show each acknowledged write, or one that was built on it. It is enough to
// look at those on which no acknowledged write was built.
void SiblingsChecker::check_lost(const RegisterHistory& history) {
  const auto may_be_replaced = [&](const Write& write) { return write.operation->invoked < history.plain_until(); };
  std::vector<size_t> successors;
  for (size_t i = 0; i < history.writes().size(); ++i) {
    const Write& write = history.writes()[i];
    if (write.operation->ok() || (!write.operation->failed() && may_be_replaced(write))) successors.push_back(i);
  }
  const std::vector<bool> has_successor = ancestors_of(history, std::move(successors));
  std::vector<std::vector<bool>> covered;  // by each final read
  for (const RegisterRead* read : finals_) {
    covered.push_back(ancestors_of(history, read->siblings));
    for (const size_t sibling : read->siblings) covered.back()[sibling] = true;
  }
  for (size_t i = 0; i < history.writes().size(); ++i) {
    const Write& write = history.writes()[i];
    const Operation& operation = *write.operation;
    if (!operation.ok()) continue;
    ++acknowledged_;
    if (has_successor[i] || may_be_replaced(write)) continue;
    if (!finals_.empty() && history.may_be_deleted(write, *finals_.back()->operation)) continue;
    const Operation* missed = nullptr;
    std::vector<std::string> without;
    bool judged = false;
    for (size_t each = 0; each < finals_.size(); ++each) {
      const RegisterRead* read = finals_[each];
      if (input_.lost_disks.excuse(operation, read->operation->end())) continue;
      judged = true;
      if (covered[each][i]) continue;
      if (missed == nullptr) missed = read->operation;
      without.push_back(read->operation->node());
    }
    judged_ += judged;
    excused_ += !judged && !finals_.empty();
    if (missed == nullptr) continue;
    if (without.size() < finals_.size() && input_.starved()) {
      ++in_doubt_;
      continue;
    }
    ++lost_;
    if (const std::optional<Cause> cause = complete() ? std::nullopt : lag_.behind(operation, *missed)) {
      exemptions_.add(Anomaly::kLostWrite, operation, *missed, *cause);
      continue;
    }
    findings_.add([&] {
      const Text everywhere = without.size() == finals_.size()
                                  ? "neither {B} nor any other final read returned {A}'s value"
                                  : Text("the final reads through {} did not return {A}'s value", join(without));
      return prove(
          Anomaly::kLostWrite, {&operation, missed},
          Text("{A} returned before {B} began, and {}.\nYet {}.{}",
               write.children.empty() ? "no writer had read {A}'s value before writing, so the store had to keep it "
                                        "beside any concurrent values"
                                      : "no acknowledged write overwrote {A}'s value (some writes of unknown outcome "
                                        "tried to, but the final reads do not show their values either)",
               everywhere, where_held(input_.history, operation.key(), write.value)));
    });
  }
}

// Reports superseded values that came back. A final read must not return any ancestor of an acknowledged write.
void SiblingsChecker::check_returned(const RegisterHistory& history) {
  if (finals_.empty()) return;
  constexpr size_t kNone = static_cast<size_t>(-1);
  std::vector<size_t> superseded_by(history.writes().size(), kNone);
  std::vector<size_t> open;
  for (size_t i = 0; i < history.writes().size(); ++i) {
    const Operation& write = *history.writes()[i].operation;
    if (!write.ok() || input_.lost_disks.excuse(write, finals_.back()->operation->end())) continue;
    open.push_back(i);
    while (!open.empty()) {
      const size_t next = open.back();
      open.pop_back();
      for (const size_t parent : history.writes()[next].parents) {
        if (superseded_by[parent] != kNone) continue;
        superseded_by[parent] = i;
        open.push_back(parent);
      }
    }
  }
  std::unordered_set<size_t> reported;
  for (const RegisterRead* read : finals_) {
    for (const size_t sibling : read->siblings) {
      const Write& write = history.writes()[sibling];
      if (superseded_by[sibling] == kNone || !stored_once(*write.operation) || !reported.insert(sibling).second)
        continue;
      const Write& successor = history.writes()[superseded_by[sibling]];
      const bool direct =
          std::find(successor.parents.begin(), successor.parents.end(), sibling) != successor.parents.end();
      const Operation& later = *successor.operation;
      findings_.add([&] {
        return prove(Anomaly::kSupersededValue, {write.operation, &later, read->operation},
                     Text("{B}'s client had seen {}, so {B} replaced it.\n{B} returned before {C} began.\nYet {C} "
                          "returned {A}'s value.",
                          direct ? "{A}'s value" : "a value that was in turn built on {A}'s"));
      });
    }
  }
}

Result SiblingsChecker::check() {
  if (refuse_other_than("register", input_, result_)) return std::move(result_);
  ProgressMeter progress(input_.options, "siblings", input_.operations.all().size());
  for (const KeyOperations& key : input_.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const RegisterHistory history(key, input_.options.initial);
    finals_.clear();
    for (const RegisterRead& read : history.reads()) {
      ++reads_;
      reads_of_written_ += !history.writes().empty();
      check_read(history, read);
      if (read.operation->final()) finals_.push_back(&read);
    }
    final_reads_ += static_cast<int64_t>(finals_.size());
    if (input_.promises.contexts) check_lost(history);
    if (complete()) check_returned(history);
  }
  summarize();
  return std::move(result_);
}

void SiblingsChecker::summarize() {
  assert(lost_ <= judged_ && judged_ + excused_ <= acknowledged_);
  result_.evidence = {{"acknowledged writes", acknowledged_},
                      {"writes that must be there at the end", judged_},
                      {"final reads", final_reads_},
                      {"reads looked at", reads_}};
  result_.details.set("most siblings in a read", most_siblings_);
  result_.details.set("lost writes", lost_);
  result_.frequencies[Family::kLoss] = {lost_, judged_};
  if (reads_ == 0) {
    result_.summary = "no read succeeded";
  } else if (!input_.promises.contexts) {
    // If the store runs in linearizable mode, or the history was imported, only report figures and give no verdict. The
    // checker `linearizable` already finds values that nobody wrote.
    result_.conclude({"reads of written keys", reads_of_written_},
                     !input_.promises.guarantees.linearizable() && !input_.history.test.workload.empty());
    result_.summary = findings_.count() == 0
                          ? fmt::format("{} returned only values that clients wrote", count(reads_, "read"))
                          : fmt::format("{} checked", count(reads_, "read"));
  } else if (final_reads_ == 0) {
    result_.summary = "no final read succeeded";
  } else if (judged_ + findings_.count() == 0) {
    result_.summary =
        "nothing was checked: no write had to survive (each was unacknowledged, possibly overwritten, or allowed to "
        "be lost)";
  } else {
    result_.conclude({"writes that had to be there at the end", judged_}, complete());
    result_.summary =
        lost_of(lost_, judged_, "write") + (complete() ? "" : " (expected, because lagging replicas are not repaired)");
    if (most_siblings_ > 1 && findings_.count() == 0)
      result_.summary += fmt::format("; reads returned up to {} concurrent values", most_siblings_);
  }
  result_.leave_out(Gap::kWipedWrites, excused_);
  result_.leave_out(Gap::kBehindWhileStarved, in_doubt_);
  if (in_doubt_ > 0 && complete()) result_.doubt();
  exemptions_.move_into(result_);
  findings_.move_into(result_);
  const int64_t others = findings_.count() - (complete() ? lost_ : 0);
  if (others > 0)
    add_clause(result_.summary,
               fmt::format("in {}, a read returned a value that had been overwritten or never successfully written",
                           count(others, "case")),
               lost_ == 0);
}

}  // namespace

Result check_siblings(const CheckerInput& input) { return SiblingsChecker(input).check(); }

}  // namespace checkers
