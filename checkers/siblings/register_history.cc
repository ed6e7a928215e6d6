#include "checkers/siblings/register_history.h"

#include <algorithm>

#include "checkers/common/seen_too_early.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/semantics/register_writes.h"

namespace checkers {
// Returns the value as text. This harness writes only strings, but an imported history may hold values of any type.
std::string_view RegisterHistory::text_of(const Value& value) {
  if (value.is_string() && value.notation() == nullptr) return value.string();
  return texts_.emplace_back(canonical_text(value));
}

RegisterHistory::RegisterHistory(const KeyOperations& key, const std::optional<Value>& initial) {
  for (const Operation* operation : key.operations) {
    if (!writes_register(*operation)) continue;
    const std::string_view value = text_of(new_value(*operation));
    by_value_.emplace(value, writes_.size());
    writes_.push_back({operation, value, true, {}, {}});
  }
  for (size_t i = 0; i < writes_.size(); ++i) {
    Write& write = writes_[i];
    const Value& parents = write.operation->field("parents");
    write.plain = !parents.is_list();
    any_context_ = any_context_ || !write.plain;
    for (const Value& parent : parents.list()) {
      const auto found = by_value_.find(text_of(parent));
      if (found != by_value_.end() && found->second != i) write.parents.push_back(found->second);
    }
    if (write.operation->failed()) continue;
    if (write.plain) plain_until_ = std::max(plain_until_, write.operation->returned);
    for (const size_t parent : write.parents) writes_[parent].children.push_back(i);
  }
  for (const Operation* operation : key.operations) {
    if (operation->is(Op::kDelete) && !operation->failed()) note_deletion(*operation);
    if (!operation->is(Op::kRead) || !operation->ok()) continue;
    RegisterRead& read = reads_.emplace_back();
    read.operation = operation;
    const auto note = [&](const Value& value) {
      const std::string_view text = text_of(value);
      const auto found = by_value_.find(text);
      const Operation* write = found != by_value_.end() ? writes_[found->second].operation : nullptr;
      if (write != nullptr && !(write->failed() && began_after(*write, *operation))) {
        read.siblings.push_back(found->second);
      } else if (!initial || !(value == *initial)) {
        read.unknown.push_back(text);
      }
    };
    // A store with siblings returns a list. Other stores return one value, or null.
    const Value& result = operation->result();
    if (!result.is_list() && !result.is_null()) note(result);
    for (const Value& value : result.list()) note(value);
  }
}

void RegisterHistory::note_deletion(const Operation& deletion) {
  deletions_.add(deletion);
  std::vector<size_t> covered;
  for (const Value& parent : deletion.field("parents").list()) {
    const auto found = by_value_.find(text_of(parent));
    if (found == by_value_.end()) continue;
    const Operation*& by = writes_[covered.emplace_back(found->second)].deleted_by;
    if (deletion.ok() && (by == nullptr || deletion.returned < by->returned)) by = &deletion;
  }
  while (!covered.empty()) {
    Write& write = writes_[covered.back()];
    covered.pop_back();
    if (write.hidden_from != kNever) continue;
    write.hidden_from = deletion.invoked;
    covered.insert(covered.end(), write.parents.begin(), write.parents.end());
    // A write without a known context may have replaced any write that had begun by then.
    const int64_t until = write.plain ? std::min(write.operation->returned, deletion.returned) : -1;
    for (; covered_by_time_ < writes_.size() && writes_[covered_by_time_].operation->invoked < until;
         ++covered_by_time_)
      covered.push_back(covered_by_time_);
  }
}

// A depth-first search with an explicit stack, because chains of parents can be as long as the history.
std::vector<RegisterHistory::Step> RegisterHistory::parents_first() const {
  std::vector<Step> order;
  std::vector<int64_t> known_at(writes_.size(), -1);
  std::vector<bool> entered(writes_.size(), false);
  std::vector<size_t> open;
  for (size_t root = 0; root < writes_.size(); ++root) {
    open.push_back(root);
    while (!open.empty()) {
      const size_t next = open.back();
      const Write& write = writes_[next];
      if (!entered[next]) {
        entered[next] = true;
        for (const size_t parent : write.parents) {
          if (!entered[parent]) open.push_back(parent);
        }
        continue;
      }
      open.pop_back();
      if (known_at[next] >= 0) continue;
      known_at[next] = write.operation->invoked;
      for (const size_t parent : write.parents) known_at[next] = std::max(known_at[next], known_at[parent]);
      order.push_back({next, known_at[next]});
    }
  }
  std::stable_sort(order.begin(), order.end(), [](const Step& a, const Step& b) { return a.known_at < b.known_at; });
  return order;
}

}  // namespace checkers
