// The keys of a history, and the rules by which a value [key value] is split. Every format uses these rules.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/syntax/value_ids.h"
#include "checkers/history.h"

namespace checkers {

// Maps keys of any type to the strings that Event::key holds. History::keys keeps the original form of each key.
class KeyTexts {
 public:
  explicit KeyTexts(History& history) : history_(history) {}

  // Equal keys get the same text, and different keys different texts.
  const std::string& text_of(const Value& written);

 private:
  History& history_;
  ValueIds numbers_;
  std::vector<const std::string*> texts_;  // the text of each key, by its number; the strings are in History::keys
};

// Detects a history whose values are pairs [key value] or, for a cas, [key [old new]] or [key old new]. Every
// invocation must have such a value, and every answer must repeat its key or only acknowledge the operation.
//
// A history without keys is not split by mistake: its reads are invoked with nil, and its transactions are lists of
// lists.
class KeyDetection {
 public:
  void note_invocation(const Event& invocation);
  // Only for ok completions: a failed one often has its error in place of its value.
  void note_answer(const Event& invocation, const Value& output);
  void rule_out() { possible_ = false; }

  bool is_possible() const { return possible_; }  // so far; if not, nothing more needs to be noted
  bool found_pairs() const { return possible_ && (repeated_ || !acknowledged_); }

 private:
  bool possible_ = true;
  bool repeated_ = false;      // some answer has the key of its invocation
  bool acknowledged_ = false;  // some answer is null, true or false
};

// True if `value`, of an operation named `f`, has the length of a value with a key.
bool has_room_for_key(const std::string& f, const Value& value);
// True for an answer that needs no key, because it has no value.
inline bool is_bare_answer(const Value& output) { return output.is_null() || output.is_bool(); }
std::string expected_a_pair(const Value& found);

// Moves the key from the value of `event` to Event::key. Requires has_room_for_key().
void split_key(Event& event, KeyTexts& keys);
// Removes the key from `output` if that repeats the key of `invocation`, which must not be split yet.
void remove_repeated_key(const Event& invocation, Value& output);

}  // namespace checkers
