// All that the checkers know of one kind of data. Each kind has a file in checkers/kinds/, and code outside that folder
// asks these rules instead of asking which kind it has. Only `name` is required.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/data_kind.h"
#include "checkers/promises.h"
#include "checkers/semantics/entries.h"
#include "checkers/semantics/recognition.h"

namespace checkers {

struct CheckerInput;
struct DurabilityTally;
struct Operation;
struct QuorumTally;
class Semantics;

struct ValueForm {
  std::string_view words = {};  // for an error, such as "a 64-bit integer"
  bool (*fits)(const Value&) = [](const Value&) { return true; };
};
inline constexpr ValueForm kAnything = {};
inline constexpr ValueForm kSomething = {"a value", [](const Value& value) { return !value.is_null(); }};
inline constexpr std::optional<ValueForm> kUnread = std::nullopt;  // the answer may only acknowledge the operation

// The form that some operations must have in an imported history.
struct OperationShape {
  std::string_view names;  // a list for is_word_of(); if it is empty, the shape is for all other operations
  ValueForm input = kAnything;
  std::optional<ValueForm> output = kAnything;
  std::string_view number_field = {};  // a field in which the answer may have an integer that the checkers read
};

// What becomes of a value that a key holds before the history begins (judge/first_values.h).
enum class FirstValue : uint8_t { kNone, kReplaced, kAppendedTo, kAddedTo, kKeepsElements };

// When every store must satisfy a model, whatever its settings are (judge/exports.h).
enum class Holds : uint8_t { kIfLinearizable, kWithoutFaults, kAlways };

// A variety of the kind that imported histories have. Its name is that of DataType and of --model.
struct ImportedModel {
  std::string_view name;
  std::vector<std::string_view> checkers;
  FirstValue first_value = FirstValue::kNone;
  Holds holds = Holds::kIfLinearizable;
  bool packs = false;         // a few operations suffice to recognise it, so it can be checked in packed form
  bool quorum_reads = false;  // the checker `quorum-reads` understands it
};

// The clauses with which the faults and settings of a run limit its guarantees. The first two may be empty.
struct PromiseLimits {
  std::string of_writes;   // ", until a node is killed, which loses its data"
  std::string of_history;  // ", as long as no node loses its disk"
  std::string lag;         // why final reads may be stale, if Promises::finals_complete is false
};

// What the checker `durability` demands of the final reads.
struct DurabilityRule {
  std::string_view promise;
  void (*check)(DurabilityTally&);
};

struct KindRules {
  std::string_view name;
  std::string_view model = name;  // DataType::name of its runs, which is also the model of the checker `linearizable`

  // How an operation is put into words, and what a read shows of it. Without this, the words are generic.
  const Semantics& (*describe)(const Operation&) = nullptr;

  // The checkers of its runs, besides those that check every run. The first one checks the values that reads return.
  std::vector<std::string_view> checkers = {};
  void (*check_stale_reads)(const CheckerInput&, QuorumTally&) = nullptr;  // for the checker `quorum-reads`
  std::optional<DurabilityRule> durability = {};                           // empty if its own checkers look for losses
  // The keys that an operation writes, or reads at the end, if they stand inside its value.
  std::vector<std::string> (*keys_in_value)(const Operation&) = nullptr;

  // Its rows of the promise table. Without this, each of its checkers promises what the table of checkers says.
  std::vector<Promise> (*promises)(const TestInfo&, const Promises&, const PromiseLimits&) = nullptr;
  // Fills in the members of Promises that concern it. Any checker can be chosen by name, so this runs for all
  // histories.
  void (*define_promises)(const TestInfo&, const PromiseLimits&, Promises&) = nullptr;
  // Then changes, for its own runs only, the members that it shares with other kinds.
  void (*adapt_promises)(const TestInfo&, const PromiseLimits&, Promises&) = nullptr;
  // True if a correct store with these guarantees may undo an acknowledged write because of another write.
  bool (*may_undo_writes)(const Promises&) = nullptr;

  // Returns nothing if an imported history does not look like this kind.
  std::optional<Recognition> (*recognise)(const Samples&) = nullptr;
  std::vector<ImportedModel> imported = {};
  // The checkers that understand only `shapes`. If one is chosen by name, an imported history counts as this kind.
  std::vector<std::string_view> readers = {};
  std::vector<OperationShape> shapes = {};

  std::optional<Collection> collection = {};
  bool replicated = false;    // its keys can be read back through every node, and their replicas compared
  bool overwrites = false;    // a write replaces the value of its key
  bool siblings = false;      // in a run, a read returns the list of the key's concurrent values
  bool transactions = false;  // an operation is a list of steps [f, key, value]
  bool exclusive = false;     // a final "read" takes its key, so only the first node that is asked can grant it
  bool opaque = false;        // it is not known which operations write
};

const KindRules& rules_of(DataKind kind);
// The kind of a run; kOther for an imported history.
DataKind kind_of(const TestInfo& test);
inline const KindRules& rules_of(const TestInfo& test) { return rules_of(kind_of(test)); }

std::optional<DataKind> kind_of_model(std::string_view model);
const ImportedModel* find_model(std::string_view model);  // null if there is none
std::optional<DataKind> kind_read_by(std::string_view checker);

// The checkers of carts and sets take any other history for one of carts.
inline Collection collection_of(const TestInfo& test) { return rules_of(test).collection.value_or(Collection::kCart); }

}  // namespace checkers
