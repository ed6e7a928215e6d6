// A reading of a history file: which field is what, and what its words mean (docs/reference/reading-histories.md).
//
// Flags fill in a part of it. In a file of rows the rest is guessed. Where a guess could be wrong, a ReadingDoubt has
// the flags for the other choice, and judge/other_readings.h tries them.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/value.h"

namespace checkers {

// Readers and checkers look a field up by comparing names, so the time for an operation grows with the square of this.
inline constexpr size_t kMaxFieldsOfOperation = 1000;
std::string too_many_fields();  // the error

// A string as it is, null as "", and any other value as JSON.
std::string text_of_cell(const Value& value);
inline bool says_nothing(const Value& value) {
  return value.is_null() || (value.is_string() && value.string().empty());
}

// What a field is for. A guess hands out the roles in this order.
enum class FieldRole {
  kStart,
  kEnd,
  kDuration,
  kTime,   // of an event, if calls and returns have rows of their own
  kEvent,  // tells a call from a return
  kId,     // pairs a call with its return
  kProcess,
  kOperation,
  kKey,
  kInput,
  kOutput,
  kValue,     // the one of input and output that the row lacks
  kExpected,  // by a compare-and-set
  kNew,       // likewise
  kOutcome,
  kError,
  kFound,
  kIgnored,
};
inline constexpr size_t kRoleCount = static_cast<size_t>(FieldRole::kIgnored) + 1;
std::string_view name_of(FieldRole role);

// What a word or a value says about its row.
enum class Meaning { kOk, kAbsent, kRefused, kFailed, kUnknown, kSkipped, kCall };
std::string_view name_of(Meaning meaning);  // also the name of its flag

struct ReadingFlag {
  std::string name;  // without dashes
  std::string argument;
  bool operator==(const ReadingFlag&) const = default;
};
using ReadingFlags = std::vector<ReadingFlag>;
std::string as_typed(const ReadingFlags& flags);  // quoted for a shell

struct ReadingFlagHelp {
  std::string_view name, argument, meaning;
};
std::span<const ReadingFlagHelp> reading_flags();

inline constexpr const char* kInputOfReads = "input-of-reads";  // for --ignore, in place of a path

// What the flags say.
struct GivenReading {
  struct Rule {
    std::string text;  // TEXT or FIELD=TEXT, in which * stands for anything
    Meaning meaning = Meaning::kOk;
  };
  enum class Times { kExact, kRounded };
  enum class Values { kExact, kText, kNumbers };

  std::optional<std::string> rows;                       // the path of the array that holds the rows
  std::vector<std::string> columns;                      // of a CSV file that has no header
  std::map<FieldRole, std::vector<std::string>> fields;  // paths such as "Input.Key"; none if no field has the role
  std::map<std::string, std::string> operations;         // from the name in the file to the name for the checkers
  std::vector<Rule> rules;                               // the first that matches counts
  std::map<FieldRole, int64_t> units;                    // of kStart and kDuration, in nanoseconds
  std::optional<Times> times;
  std::optional<Values> values;
  std::optional<bool> ignores_output_of_appends;
  std::optional<bool> ignores_output_of_refusals;
  bool ignores_input_of_reads = false, ignores_output_of_writes = false;
  bool has_flags = false;
  bool for_program = false;  // the user's own model interprets names and values, so they stay as they are

  // Returns why the flag is refused, or "".
  std::string set(const ReadingFlag& flag);
  std::span<const std::string> ignored() const;  // the paths of --ignore
  // True if the flags say that the fields are not Jepsen's type, process, f, key and value.
  bool changes_layout() const;
};

// The flags, and what they did to the operations.
struct ReadingAccount {
  GivenReading given;
  std::map<Meaning, std::map<std::string, int64_t>> meanings;  // the operations, by what they say
  std::vector<std::string> conventions;                        // such as "values are compared as text"
  int64_t broken_off = 0;  // the number of the last line, if it was incomplete and is ignored
};

std::string note_on_missing_field(const std::string& path);  // which --ignore names
bool matches(std::string_view pattern, std::string_view text);
bool matches_field(std::string_view pattern, const Value& field);  // only an empty pattern matches an empty field
int64_t nanos_in(std::string_view unit);  // of "ms", "micros" and the like; 0 for any other word

struct ReadingDoubt {
  enum class Effect {
    kStricter,  // the other reading can only show more violations
    kSuccess,   // likewise, but it excludes the stricter readings of the same word
    kLaxer,     // it can only show fewer
    kRescue,    // nothing speaks for it, unless it makes an invalid history valid
    kEither,
  };
  Effect effect = Effect::kEither;
  std::string why;
  ReadingFlags as_read, other;
};

}  // namespace checkers
