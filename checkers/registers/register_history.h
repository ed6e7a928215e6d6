// The history of one register: its writes by value, and which write was built on which. The checkers siblings and
// quorum-reads share it. Each value is written only once in a run.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/operations.h"

namespace checkers {

struct Write {
  const Operation* operation = nullptr;
  std::string_view value;
  // A write without a context (a plain SET) supersedes whatever its replica held.
  bool plain = true;
  // The positions of the writes that this write's context covered. A parent may have begun after this write did,
  // because the read that supplies the context can happen late.
  std::vector<size_t> parents;
  std::vector<size_t> children;  // the writes that were built on this write and may have taken effect
};

struct RegisterRead {
  const Operation* operation = nullptr;
  std::vector<size_t> siblings;           // the positions of the writes whose values the read returned
  std::vector<std::string_view> unknown;  // values that no write attempted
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

  // parents_first() returns all writes, each after its parents, sorted by `known_at`: the latest invocation among the
  // write and its ancestors.
  struct Step {
    size_t position = 0;
    int64_t known_at = 0;
  };
  std::vector<Step> parents_first() const;
  // The latest event at which a write without a context returned, or -1. Any write that began before that event may
  // have been superseded.
  int64_t plain_until() const { return plain_until_; }

 private:
  std::string_view text_of(const Value& value);

  std::vector<Write> writes_;
  std::vector<RegisterRead> reads_;
  std::deque<std::string> texts_;  // the canonical texts of values that are not strings
  std::unordered_map<std::string_view, size_t> by_value_;
  bool any_context_ = false;
  int64_t plain_until_ = -1;
};

}  // namespace checkers
