// The history of one register, for the checkers `siblings` and `quorum-reads`. It indexes the writes by value; each
// value is written only once in a run. It also records each write's parents: the writes that its causal context
// covered.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/common/deletions.h"
#include "checkers/operations.h"

namespace checkers {

struct Write {
  const Operation* operation = nullptr;
  std::string_view value;
  // True if the write has no causal context, like a plain SET. Such a write supersedes whatever its replica held.
  bool plain = true;
  // The positions of the writes that this write's causal context covered. A parent may have begun later than this
  // write, because a client may fetch the context after it has invoked the write.
  std::vector<size_t> parents;
  std::vector<size_t> children;  // the writes that have this write as a parent, except those that failed
  // Of the deletions with a context: the first acknowledged one that named this value, and the start of the first that
  // may have covered it, directly or through a write that was built on it.
  const Operation* deleted_by = nullptr;
  int64_t hidden_from = kNever;
};

struct RegisterRead {
  const Operation* operation = nullptr;
  std::vector<size_t> siblings;           // the positions of the writes whose values the read returned
  std::vector<std::string_view> unknown;  // returned values that no client tried to write
};

class RegisterHistory {
 public:
  // A read of `initial` counts as a read of no value, unless somebody wrote that value.
  explicit RegisterHistory(const KeyOperations& key, const std::optional<Value>& initial = {});
  RegisterHistory(const RegisterHistory&) = delete;  // not copyable, because the writes point into this object
  RegisterHistory& operator=(const RegisterHistory&) = delete;

  const std::vector<Write>& writes() const { return writes_; }       // all writes, even failed ones, by invocation
  const std::vector<RegisterRead>& reads() const { return reads_; }  // the answered reads, in order of invocation
  bool any_context() const { return any_context_; }
  const Deletions& deletions() const { return deletions_; }
  bool may_be_deleted(const Write& write, const Operation& read) const {
    return write.hidden_from < read.returned || write.operation->invoked < deletions_.until(read);
  }

  // One entry of the list that parents_first() returns. The list has all writes, each after its parents, and is sorted
  // by `known_at`. `known_at` is the latest invocation event among the write and its ancestors.
  struct Step {
    size_t position = 0;
    int64_t known_at = 0;
  };
  std::vector<Step> parents_first() const;
  // The event at which the last write without a causal context returned, or -1 if there is none. Such a write may
  // supersede every write that began before it returned.
  int64_t plain_until() const { return plain_until_; }

 private:
  std::string_view text_of(const Value& value);
  void note_deletion(const Operation& deletion);

  std::vector<Write> writes_;
  std::vector<RegisterRead> reads_;
  std::deque<std::string> texts_;  // the canonical texts of values that are not strings
  std::unordered_map<std::string_view, size_t> by_value_;
  Deletions deletions_;
  size_t covered_by_time_ = 0;  // the deletions noted so far may have covered all writes before this position
  bool any_context_ = false;
  int64_t plain_until_ = -1;
};

}  // namespace checkers
