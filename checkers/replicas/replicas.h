// Compares the replicas' dumps key by key, for the checker `convergence` and for differing_keys() in verdict.h.
//
// The checker never asks the store which nodes own a key. A key has converged if enough nodes, no matter which, hold
// equal copies. In addition, no other copy or hint may hold an update that is missing from those copies.
#pragma once

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"
#include "checkers/text.h"

namespace checkers {

struct Copy {
  const Dump* dump = nullptr;  // the dump that has this copy
  const Record* record = nullptr;
};

// All copies and hints of one key, in the order of the dumps.
struct KeyCopies {
  std::string_view key;
  std::vector<Copy> copies;
  std::vector<Copy> hints;
};

// Groups the records of the dumps by key, with the keys in order of first appearance. Takes O(records).
std::vector<KeyCopies> by_key(const std::vector<const Dump*>& dumps);

enum class KeyState {
  kEqual,      // enough copies are equal and none has an extra update, or the key has only tombstones
  kTooFew,     // too few nodes hold equal copies of the key
  kHeldAside,  // enough copies are equal, but another copy or hint (`aside`) holds an update that they lack
};

struct KeyAgreement {
  KeyState state = KeyState::kEqual;
  // The record that the largest group of equal copies holds. Null if no node holds the key.
  const Record* agreed = nullptr;
  int holders = 0;                // the number of nodes that hold `agreed`
  Copy aside;                     // for kHeldAside: the copy or hint with the extra update
  const Value* update = nullptr;  // for kHeldAside: the extra update, a version or one entry of a version
};

// Tells whether an update may legally be missing from the converged replicas, because a client removed or superseded
// it. The first call builds an index of such updates from the history.
class RightlyGone {
 public:
  explicit RightlyGone(const History& history) : history_(history) {}
  bool operator()(std::string_view key, const Value& update);

 private:
  void build();

  // Describes updates that a client's write or removal may have erased:
  // - kTag: one addition to a cart.
  // - kItem: all additions of an item. The cause is a removal without tags, or a second addition of a set's member.
  // - kValue: one value of a register.
  // - kEverything: all values of a register. The cause is a write without a context. `what` is empty.
  struct Gone {
    enum class Kind { kTag, kItem, kValue, kEverything };
    std::string_view key;
    Kind kind;
    std::string_view what;
    friend auto operator<=>(const Gone&, const Gone&) = default;
  };
  const History& history_;
  bool built_ = false;
  std::vector<Gone> gone_;  // sorted
};

// The versions that a replica of another store holds if a read of it alone has this result: one for each addition,
// member or sibling, or for a counter that is not 0. They are sorted.
List versions_shown(const Value& result);
// Sorted by their JSON, so that lists with the same elements become equal.
List in_order(const List& values);

// How many of `members` nodes must hold equal copies of a key.
int copies_needed(const TestInfo& test, size_t members);

// Compares the copies of one key. `needed` is the number of equal copies that a live key must have.
KeyAgreement agreement(const KeyCopies& key, int needed, RightlyGone& gone);

// True if two records have the same versions, in any order. Contexts are not compared.
bool same_versions(const Record& a, const Record& b);
// True if the record has at least one version that is not a tombstone.
bool is_live(const Record& record);

// These functions format one version, or all versions of a record, as readable text. Examples: `2 x milk (s4:2)`,
// `"x"`, `session s3's increments of 14 and decrements of 2 (as of its update 7)`.
std::string describe_version(const Value& version);
std::string describe_versions(const Record& record);

// Returns a sentence that says which nodes held a cart tag or register value `name`, such as " In the dumps before the
// final reads n1, n2 held it." This tells the user whether a write was lost, or only missed by a read. Returns "" if
// there are no dumps.
Text where_held(const History& history, std::string_view key, std::string_view name);

}  // namespace checkers
