// Decides from a row's status, error and flags how its operation ended.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/rows.h"

namespace checkers {

// In the name of a flag by which a conditional write says that its condition held.
inline constexpr std::string_view kConditionHeldWords = " swapped applied ";

// The meaning of a status such as "success", "timeout" or 503, if it has a common one.
std::optional<Meaning> outcome_named(const Value& status);
// True for an error after which the request may have been carried out, such as a timeout.
bool is_lost_answer(const std::string& error);

class RowOutcomes {
 public:
  struct Outcome {
    Meaning meaning = Meaning::kOk;
    std::string said = {};  // as a rule would have it; empty if the row says nothing
    Value error = {};
    bool error_is_answer = false;
    bool says_yes = false;              // a delete found its key, or the condition of a write held
    std::optional<Meaning> other = {};  // what it may mean instead
  };

  explicit RowOutcomes(RowAccount& account);

  // The columns that outcomes are read from.
  const std::vector<uint32_t>& columns() const { return columns_; }
  bool is_skipped(const RowTable::Row& row) const;
  Outcome of(const RowTable::Row& row, std::optional<KeyValueVerb> verb, const std::string& key);
  void add_doubts();  // after the last row

 private:
  struct FieldRule {
    uint32_t column = RowTable::kTop;  // kTop for every status and error
    std::string pattern;
    Meaning meaning = Meaning::kOk;
  };
  // What a flag such as `ok` says beyond its rows.
  struct FlagUse {
    bool never_false = true;      // a recorder in Go may leave out false
    bool conditions_only = true;  // it is true only for conditional writes; the others have it because of a struct
    bool writes_only = false;     // its name says that a write took effect, and no read has it set
    std::set<std::string> true_for;
  };

  std::optional<KeyValueVerb> verb_named(const std::string& name) const;
  const Value& value_read(const RowTable::Row& row) const;
  void find_word_of_answers(uint32_t column);
  FlagUse use_of(uint32_t column) const;
  void survey_flags();
  bool fits(const FieldRule& rule, const RowTable::Row& row) const;
  std::optional<Outcome> by_rules(const RowTable::Row& row, std::optional<KeyValueVerb> verb) const;
  Outcome by_status(uint32_t column, const RowTable::Row& row, std::optional<KeyValueVerb> verb) const;
  void add_error(uint32_t column, const Value& error, std::optional<KeyValueVerb> verb, const std::string& key,
                 const std::string& written, Outcome& outcome) const;
  Outcome by_found(const RowTable::Row& row, std::optional<KeyValueVerb> verb) const;
  Outcome guess(const RowTable::Row& row, std::optional<KeyValueVerb> verb, const std::string& key) const;

  RowAccount& account_;
  const RowTable& table_;
  std::vector<FieldRule> rules_;
  std::vector<uint32_t> columns_;
  std::map<uint32_t, FlagUse> flags_;
  uint32_t found_by_deletes_ = RowTable::kTop;  // the column in which some delete says that it found its key
  std::map<uint32_t, Value> words_of_answers_;  // by column: an uncommon status under which reads return values
  std::set<std::string> errors_of_writes_;
  struct Doubted {
    Meaning as_read, other;
    bool is_error;
  };
  std::map<std::pair<std::string, Meaning>, Doubted> doubted_;  // by what was said, and its other meaning
};

}  // namespace checkers
