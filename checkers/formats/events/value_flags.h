// Applies the reading flags that are about inputs and outputs, in the same way for every format: --absent, --refused,
// --failed, --unknown, --values, --append-output, --cas-output, and --ignore input-of-reads or output-of-writes.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/base/spelling.h"
#include "checkers/formats/events/intervals.h"
#include "checkers/formats/events/reading_flags.h"

namespace checkers {

// What the operation's "no" is called, if it can answer so.
std::optional<Meaning> negative_answer(std::optional<KeyValueVerb> verb);
// False if a rule with this meaning is not about such operations, as --absent is not about writes.
bool can_mean(std::optional<KeyValueVerb> verb, Meaning meaning);
// Sets the outcome of the operation and, if the answer is no, its output.
void set_meaning(Interval& interval, Meaning meaning);
// True for a conditional write whose output, if it did not succeed, may be the value that its key held.
bool may_show_held_value(const Interval& interval, std::optional<KeyValueVerb> verb);
// In a store that refuses to delete an absent key, a successful delete shows that the key existed.
void mark_deletes_as_found(std::deque<Interval>& intervals);
// 1, "1", "\"1\"" and Python's "b'1'" are all "1".
std::string bare_text(const Value& value);
// Turns each text that spells a number, such as "1.10", "007" or "1,5", into that number.
Value with_numbers(const Value& value);

// A format that has no conventions for its values overrides the virtual functions, to guess what the flags leave open.
class ValueFlags {
 public:
  // The keys of `intervals` must be split. `output_field` is the name of the output in the file, for FIELD=TEXT.
  ValueFlags(ReadingAccount& account, std::deque<Interval>& intervals, std::string output_field)
      : account_(account), intervals_(intervals), output_field_(std::move(output_field)) {}
  virtual ~ValueFlags() = default;

  // `refusals` has the output of each conditional write that did not succeed, by its interval.
  void apply(std::map<size_t, Value> refusals);

 protected:
  using enum KeyValueVerb;

  // These are called in this order, and only if all operations are those of a key-value store.
  virtual void drop_placeholders() {}
  virtual void guess_at_values() {}
  virtual void doubt_refusals() {}  // some have an output, and --cas-output is not given

  void give_meaning(const std::string& pattern, Meaning meaning);
  void each_written(const std::function<void(const Value&)>& use) const;

  ReadingAccount& account_;
  std::deque<Interval>& intervals_;
  std::vector<std::optional<KeyValueVerb>> verbs_;  // by interval
  std::set<std::string> texts_;                     // of all written values, once they are needed

 private:
  bool find_verbs();
  void drop_input_of_reads();
  void drop_output_of_appends();
  void drop_output_of_writes();
  bool has_meaning(const Value& output, Meaning meaning) const;
  void read_refusals(std::map<size_t, Value> outputs);
  void make_inputs_absent(const std::string& mark);
  Value converted(const Value& value) const;  // as --values says
  void convert_values();

  const std::string output_field_;
};

}  // namespace checkers
