// The rules of a change feed, which the checkers `watch` and `etcd` share: a watch delivers the changes of its keys in
// order, once, and without gaps. Each checker decides for itself which changes really happened.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/explain.h"

namespace checkers {

struct KeyChange {
  int64_t revision = 0;
  std::string key;
  Value value;                    // null for a deletion
  const Operation* by = nullptr;  // the write that made the change, or a watch that delivered it
};

// As in `the write of "v3" at revision 7`.
std::string in_words(const KeyChange& change);

struct Watch {
  struct Response {
    std::vector<KeyChange> events;
    int64_t progress = 0;  // unless 0, the store says that it has delivered everything up to this revision
  };
  const Operation* operation = nullptr;
  std::string key;
  bool is_prefix = false;
  int64_t from = 0;  // the first revision that it must deliver; 0 leaves that to the store
  std::vector<Response> responses = {};

  bool covers(const std::string& name) const { return is_prefix ? name.starts_with(key) : name == key; }
  int64_t last_revision() const;  // the highest of its events and progress notifications, or 0
};

class ChangeFeed {
 public:
  using Describe = Text (*)(const Operation&);
  using Changes = std::map<std::pair<int64_t, std::string>, KeyChange>;

  ChangeFeed(Describe describe, Findings& findings) : describe_(describe), findings_(findings) {}

  // Notes a change that really happened. Returns the first one that was added with its revision and key.
  const KeyChange& add(const KeyChange& change);
  const Changes& changes() const { return changes_; }

  // Reports the first violation of the watch, if there is one. Call it after all changes were added.
  void check(const Watch& watch);

  // `sentence` says what happened. `proof` calls the operations A and B; `b` may be null.
  void report(Anomaly anomaly, const Text& sentence, const Operation& a, const Operation* b, const Text& proof);

 private:
  using Delivered = std::set<std::pair<int64_t, std::string_view>>;
  bool check_order(const Watch& watch, Delivered& delivered);
  void check_gaps(const Watch& watch, const Delivered& delivered);

  Describe describe_;
  Findings& findings_;
  Changes changes_;
};

}  // namespace checkers
