#include "checkers/linear/fields.h"

#include <algorithm>
#include <vector>

#include "checkers/base/spelling.h"

namespace checkers::linear {
namespace {

// Mostly bookkeeping too, but a user's model may need them.
constexpr std::string_view kAmbiguousNames =
    " addr address id index level mode phase region req request seq step zone ";

bool is_error_field(const std::string& name) {
  return name.find("rror") != std::string::npos || name.find("xception") != std::string::npos;
}

// "ok": true, "status": 200.
bool tells_of_success(const std::string& name, const checkers::Value& value) {
  return (value.boolean() || value.integer() / 100 == 2) && is_word_of(folded(name), kOutcomeFields);
}

}  // namespace

FieldNames::Kind FieldNames::kind_of(const std::string& name) {
  if (const auto known = kinds_.find(name); known != kinds_.end()) return known->second;
  const bool places_operations =
      words_in_name(name).empty() ||
      is_word_of(folded(name), " id opid operationid msgid t tns tus tms when date now nanos millis ");
  return kinds_[name] = has_word_of(name, kConditionWords)                          ? Kind::kCondition
                        : places_operations || has_word_of(name, kBookkeepingWords) ? Kind::kBookkeeping
                                                                                    : Kind::kOther;
}

bool FieldNames::is_more_than_it_seems(const checkers::Operation& operation, const std::string& name,
                                       const checkers::Value& value) {
  if (name == "mode") return is_word_of(folded(value.string()), " nx xx ");
  if (operation.ok() && is_error_field(name)) {
    const std::string word = folded(value.is_string() ? value.string() : to_json(value));
    return !is_word_of(word, " 0 false ok none nil ") && !says_not_found(word);
  }
  if (!operation.key().empty() || operation.is(Op::kTxn)) return false;
  // These may be the key: an id that several operations have, or an address that is none of a server.
  if (name == "id") return ids_.try_emplace(to_json(value), operation.invoked).first->second != operation.invoked;
  return (name == "address" || name == "addr") && value.string().find_first_of(".:") == std::string::npos;
}

bool FieldNames::tells(const checkers::Operation& operation, const std::string& name, const checkers::Value& value) {
  if (is_blank(value)) return false;
  if (kind_of(name) != Kind::kBookkeeping) return for_program_ || !tells_of_success(name, value);
  return (for_program_ && is_word_of(folded(name), kAmbiguousNames)) || is_more_than_it_seems(operation, name, value);
}

Map FieldNames::telling_fields(const checkers::Operation& operation) {
  Map fields;
  for (const Event* event : {operation.invocation, operation.ok() ? operation.completion : nullptr}) {
    if (event == nullptr) continue;
    for (const auto& [name, value] : event->fields.map()) {
      if (!tells(operation, name, value)) continue;
      const checkers::Value& asked = operation.invocation->fields[name];
      if (event == operation.invocation || is_blank(asked)) {
        fields.emplace_back(name, value);
      } else if (asked != value) {
        fields.emplace_back("output_" + name, value);
      }
    }
  }
  return fields;
}

bool is_blank(const checkers::Value& value) {
  return value.is_null() || (value.is_string() && value.string().empty()) || (value.is_map() && value.map().empty());
}

bool only_acknowledges(const checkers::Value& input, const checkers::Value& output) {
  return output == input || is_blank(output) || output.boolean() || folded(output.string()) == "ok";
}

}  // namespace checkers::linear
