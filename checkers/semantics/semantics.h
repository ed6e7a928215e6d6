// What operations mean, and how they are put into words. Each kind of data brings its own (checkers/kinds/), so that
// proofs and stories need no knowledge of workloads. The base class has the generic words.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/explain.h"
#include "checkers/semantics/entries.h"

namespace checkers {

// kOffer puts in an element that only its removal shows, as in a queue.
enum class Access : uint8_t { kRead, kReplace, kInsert, kRemove, kIncrement, kOffer, kTransaction, kOther };

class Semantics {
 public:
  using Words = std::string;
  using Others = std::vector<const Operation*>;
  virtual ~Semantics() = default;

  virtual Access access(const Operation&) const { return Access::kOther; }
  // Whether an answered read shows the effect of `write`. Nothing if it could not show that, as with a sum.
  virtual std::optional<bool> reflects(const Operation& /*read*/, const Operation& /*write*/) const { return {}; }

  // For proofs: process 3's add` of "milk"`` to "cart:1"` (…)`, acknowledged by n1`.
  virtual Text argument(const Operation& operation) const;
  virtual Words target(const Operation& operation) const;
  virtual Text outcome(const Operation& operation) const;

  // For stories. Where an operation has several keys, `key` is the one that matters.
  virtual Words name(const Operation& write) const;                          // "2 x milk", "+3", "removal of tea"
  virtual Words noun(const Operation& write) const;                          // "addition of 2 x milk"
  virtual Words request(const Operation& operation) const;                   // "adds 2 x milk"
  virtual Words answer(const Operation& operation, const Words& key) const;  // "gets OK, acknowledged by n1"
  // "process 1's dequeue returned 5". `cited` are the operations of the story.
  virtual Words deed(const Operation& operation, const Words& key, const Others& cited) const;
  // What a read returned: "3", "nothing", or "milk, soap, tea and 5 more". A list begins with the items in `first`.
  virtual Words shown(const Operation& read, const std::vector<Words>& first) const;
  // What the other operations on the key add to a proof that cites these; "" if nothing.
  virtual Words remark(Anomaly, const Others& /*cited*/, const Others& /*all*/) const { return ""; }
};

template <typename Type>
inline const Type kSemantics;

// For KindRules::describe: `Type` describes these operations, and the others get the generic words.
template <typename Type, Op... operations>
const Semantics& describe_as(const Operation& operation) {
  if (operation.is(operations...)) return kSemantics<Type>;
  return kSemantics<Semantics>;
}

// By the kind of the operation's history.
const Semantics& semantics_of(const Operation& operation);

inline bool is_read(const Operation& operation) { return operation.is(Op::kRead, Op::kGet); }
inline Access access_of(const Operation& each) {
  return is_read(each) ? Access::kRead : semantics_of(each).access(each);
}
inline std::optional<bool> reflects(const Operation& read, const Operation& write) {
  return read.key() == write.key() ? semantics_of(write).reflects(read, write) : std::nullopt;
}
inline std::string name_of(const Operation& write) { return semantics_of(write).name(write); }
inline const std::string& item_of(const Operation& write) { return item_of(write.argument()).string(); }

std::optional<Value> value_written(const Operation& operation);   // to a register
std::optional<Value> value_required(const Operation& operation);  // by a compare-and-set
std::vector<std::string> tags_of(const Operation& write);         // the one that it added, or those that it removed
bool takes_away(const Operation& write);                          // its name() is an action, and not the data
bool is_requested_as(const Operation& operation, std::string_view message_type);

std::string plain_text(const Value& value);  // a string as it is, null as "nothing", and else JSON; shortened
std::string set_off(const std::string& text, const Value& value);  // quoted, if `value` is a string with spaces
std::string all_of(const std::vector<std::string>& names);         // "n1, n2 and n4"
bool lacks_quorum(const Operation& write);                         // fewer than W nodes acknowledged it
std::string acknowledgers_of(const Operation& write);              // "n1 and n2 (as a hint)"

}  // namespace checkers
