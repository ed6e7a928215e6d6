// Decides from a row's status, error and flags how its operation ended.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/rows.h"

namespace checkers {

// In the name of a flag by which a conditional write says that its condition held.
inline constexpr std::string_view kConditionHeldWords = " swapped applied ";

// How a status such as "success", "timeout" or 503 is read first, if the table of outcomes has it.
std::optional<Meaning> outcome_named(const Value& status);
// True if the table of outcomes takes the text for an error.
bool looks_like_error(const std::string& text);

class RowOutcomes {
 public:
  struct Outcome {
    Meaning meaning = Meaning::kOk;
    std::string said = {};  // as a rule would have it; empty if the row says nothing
    Value error = {};
    bool error_is_answer = false;
    bool says_yes = false;  // a delete found its key, or the condition of a write held
  };

  explicit RowOutcomes(RowAccount& account);

  // The columns that outcomes are read from.
  const std::vector<uint32_t>& columns() const { return columns_; }
  bool is_skipped(const RowTable::Row& row) const;
  // Adds a doubt to the account for each other meaning that the row can have.
  Outcome of(const RowTable::Row& row, std::optional<KeyValueVerb> verb, const Event& call);

 private:
  struct FieldRule {
    uint32_t column = RowTable::kTop;  // kTop for every status and error
    std::string pattern;
    Meaning meaning = Meaning::kOk;
  };
  // A column of true and false. A struct has it in the rows of all operations, but it may be about some only.
  struct Flag {
    bool never_false = true;  // a recorder in Go may leave out false
    bool conditions_only = false, writes_only = false;
    std::set<std::string> true_for;
  };
  struct Signals;

  std::optional<KeyValueVerb> verb_named(const std::string& name) const;
  void survey_flag(uint32_t column);
  bool fits(const FieldRule& rule, const RowTable::Row& row) const;
  std::optional<Outcome> by_rules(const RowTable::Row& row, std::optional<KeyValueVerb> verb) const;
  void add_flag(uint32_t column, const RowTable::Row& row, Signals& signals) const;
  void add_text(uint32_t column, const std::string& text, Signals& signals) const;
  Outcome by_found(const RowTable::Row& row, std::optional<KeyValueVerb> verb) const;
  void doubt(const Signals& signals, Meaning other);

  RowAccount& account_;
  const RowTable& table_;
  std::vector<FieldRule> rules_;
  std::vector<uint32_t> columns_;
  std::map<uint32_t, Flag> flags_;
  std::set<std::pair<std::string, Meaning>> doubted_;
};

}  // namespace checkers
