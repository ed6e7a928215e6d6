#include "checkers/linear/key_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/explain.h"
#include "checkers/linear/fields.h"
#include "checkers/linear/key_value_call.h"

namespace checkers {
namespace {

using KeyValueCalls = std::vector<KeyValueCall>;

// Stores differ in these things, and a history shows them only by example.
struct Conventions {
  enum class Append { kNothing, kOldValue, kNewValue, kLength } append_returns = Append::kNothing;
  bool versions = false;      // each write adds 1 to the key's version
  bool delete_tells = false;  // "true" means that the key existed, and not only that it is gone
};

// A state is [value, version]. An operation is its position in `calls`.
class KeyValueModel : public StepModel {
 public:
  KeyValueModel(const KeyValueCalls& calls, Conventions conventions) : calls_(calls), conventions_(conventions) {}

  std::optional<List> call(std::string_view function, const List& arguments) override {
    List results;
    for (const Value& each : arguments) {
      const List& state = each.list().front().list();
      const KeyValueCall& call = calls_[static_cast<size_t>(each.list().back().integer())];
      if (function == "step") {
        List next = allows(call, state[0], state[1].integer()) ? after(call, state[0], state[1].integer()) : List();
        if (call.maybe) next.push_back(state);
        results.push_back(std::move(next));
      } else if (function == "describe_state") {
        results.push_back((state[0].is_null() ? "nothing" : to_json(state[0])) +
                          (conventions_.versions ? " at version " + to_json(state[1]) : ""));
      } else {
        results.push_back(function == "key" ? call.key : function == "effect" ? effect_of(call) : Value());
      }
    }
    return results;
  }

 private:
  using enum KeyValueVerb;

  // Many stores show a missing key as "".
  static bool shows(const Value& held, const Value& shown) {
    return held == shown || (held.is_null() && linear::is_blank(shown));
  }

  Value effect_of(const KeyValueCall& call) const {
    if (call.verb == kGet || call.refused) return call.unknown ? Value() : "read";
    const bool overwrites = call.verb == kPut || (call.verb == kDelete && !conventions_.delete_tells);
    return overwrites && !conventions_.versions ? "write" : Value();
  }

  // In bytes, or in characters.
  static bool is_length_of(const std::string& text, const std::string& number) {
    return number == std::to_string(text.size()) ||
           number == std::to_string(std::ranges::count_if(text, [](char byte) { return (byte & 0xC0) != 0x80; }));
  }

  bool allows_append(const KeyValueCall& call, const std::string& old) const {
    if (call.answer.is_int()) return is_length_of(old + call.value.string(), to_json(call.answer));
    if (call.unknown || conventions_.append_returns == Conventions::Append::kNothing) return true;
    if (conventions_.append_returns == Conventions::Append::kLength)
      return is_length_of(old + call.value.string(), call.answer.string());
    return call.answer.string() ==
           (conventions_.append_returns == Conventions::Append::kOldValue ? old : old + call.value.string());
  }

  bool allows(const KeyValueCall& call, const Value& held, int64_t version) const {
    if (call.held && !shows(held, *call.held)) return false;
    const bool right_version = call.version.value_or(version) == version;
    switch (call.verb) {
      case kGet:
        return shows(held, call.value) && right_version;
      case kPut:
        if (call.no_key && !held.is_null()) return false;
        return right_version != call.refused && (call.answer.is_null() || call.answer.integer() == version + 1);
      case kDelete:
        return !conventions_.delete_tells || !(call.answer.is_bool() || call.answer.is_int()) ||
               held.is_null() == call.refused;
      case kAppend:
        return allows_append(call, held.string());
      case kCas:
        return call.refused ? held != call.expected : shows(held, call.expected);
      case kPutIfAbsent:
        return held.is_null() != call.refused;
    }
    return false;
  }

  List after(const KeyValueCall& call, const Value& held, int64_t version) const {
    if (call.verb == kGet || call.refused) return List(1, List{held, version});
    const int64_t next = version + conventions_.versions;
    if (call.verb == kDelete) return {List{Value(), 0}, List{Value(), version}, List{Value(), next}};  // stores differ
    return List(1, List{call.verb == kAppend ? Value(held.string() + call.value.string()) : call.value, next});
  }

  const KeyValueCalls& calls_;
  const Conventions conventions_;
};

Conventions conventions_of(const KeyValueCalls& calls) {
  Conventions found;
  for (const KeyValueCall& call : calls) {
    found.versions |= call.version.has_value();
    found.delete_tells |= call.verb == KeyValueVerb::kDelete && (call.refused || call.answer.is_int());
  }
  return found;
}

// What the answers of appends may be, the most likely first. If the same text is appended again, the old value ends
// with it too. In CSV, a length cannot be told from a text of digits.
std::vector<Conventions::Append> meanings_of_appends(const KeyValueCalls& calls) {
  using enum Conventions::Append;
  int64_t answers = 0, new_values = 0, numbers = 0;
  for (const KeyValueCall& call : calls) {
    if (call.verb != KeyValueVerb::kAppend || linear::only_acknowledges(call.value, call.answer) ||
        call.answer.is_int())
      continue;
    ++answers;
    new_values += call.answer.string().ends_with(call.value.string());
    numbers += call.answer.string().find_first_not_of("0123456789") == std::string::npos;
  }
  if (answers == 0) return {kNothing};
  std::vector meanings{kOldValue};
  if (numbers == answers) meanings.insert(meanings.begin(), kLength);
  if (2 * new_values > answers) meanings.insert(meanings.begin(), kNewValue);
  return meanings;
}

enum class VersionsAre { kCountWrites, kPartOfValue, kUnclear };

// Compares the versions of puts with those that gets show for the same values.
VersionsAre meaning_of_versions(const KeyValueCalls& calls) {
  std::map<std::string, std::set<int64_t>> by_value, by_key;
  bool from_zero = false, only_zero = true;
  for (const KeyValueCall& put : calls) {
    if (put.verb != KeyValueVerb::kPut || !put.version || put.refused) continue;
    by_value[to_json(List{put.key, put.value})].insert(*put.version);
    by_key[put.key.string()].insert(*put.version);
    from_zero |= put.version == 0;
    only_zero &= put.version == 0;
  }
  int64_t counted = 0, same = 0, other = 0;
  bool leaps = false;  // a put expects a version that a get has shown, but that counting cannot have made
  for (const KeyValueCall& get : calls) {
    other += get.verb == KeyValueVerb::kGet && !get.version && !linear::is_blank(get.value);
    if (get.verb != KeyValueVerb::kGet || !get.version || *get.version < 0) continue;
    const auto puts = by_value.find(to_json(List{get.key, get.value}));
    if (puts == by_value.end()) continue;
    ++(puts->second.contains(*get.version - 1) ? counted : puts->second.contains(*get.version) ? same : other);
    const std::set<int64_t>& expected = by_key[get.key.string()];
    leaps |= *get.version > 0 && expected.contains(*get.version) && !expected.contains(*get.version - 1);
  }
  // If no answer speaks of versions, a gap between them may be that of documents with such a field.
  const bool answered = std::ranges::any_of(calls, [](const KeyValueCall& call) {
    return call.version && (call.verb == KeyValueVerb::kGet || call.refused || call.maybe || call.answer.is_int());
  });
  for (const auto& [key, named] : by_key) leaps |= !answered && *named.rbegin() >= std::ssize(named);
  // A store that forgets to count also shows the versions that were put: its clients never get beyond 0.
  if (same > counted) return only_zero ? VersionsAre::kUnclear : VersionsAre::kPartOfValue;
  return from_zero && !leaps && counted >= other ? VersionsAre::kCountWrites : VersionsAre::kUnclear;
}

// Returns why the gets cannot be compared with the writes, or "".
std::string why_values_are_unlike(const KeyValueCalls& calls) {
  const auto shape_of = [](const Value& value) { return value.is_map() ? 2 : value.is_list() ? 1 : 0; };
  bool written[3] = {true, false, false}, appends = false, only_strings = true;
  for (const KeyValueCall& call : calls) {
    written[shape_of(call.value)] |= call.verb != KeyValueVerb::kGet;
    appends |= call.verb == KeyValueVerb::kAppend;
    only_strings &= call.verb == KeyValueVerb::kGet || call.value.is_string() || call.value.is_null();
  }
  for (const KeyValueCall& call : calls) {
    if (!written[shape_of(call.value)] && !linear::is_blank(call.value))
      return fmt::format("a get returns a different type of value than was written, {}", excerpt(to_json(call.value)));
  }
  return appends && !only_strings ? "the history has appends, but also a value that is not a string" : "";
}

// How many calls of this kind were answered, if all with this number; else 0. It may be a status or a count of rows.
int64_t all_answering(const KeyValueCalls& calls, KeyValueVerb verb, int64_t number) {
  int64_t answered = 0;
  for (const KeyValueCall& call : calls) {
    if (call.verb != verb || call.unknown) continue;
    if (call.answer != Value(number) && call.answer.string() != std::to_string(number)) return 0;
    ++answered;
  }
  return answered;
}

// Redis refuses with nil in place of OK or true. Java's put-if-absent refuses with the value in place of null.
void find_refusals(KeyValueCalls& calls, KeyValueVerb verb) {
  const auto counts = [verb](const KeyValueCall& call) { return call.verb == verb && !call.unknown && !call.held; };
  bool redis = false, java = false;
  for (const KeyValueCall& call : calls) {
    redis |= counts(call) && (call.answer.boolean() || folded(call.answer.string()) == "ok");
    java |= counts(call) && verb == KeyValueVerb::kPutIfAbsent && call.answer.is_null();
  }
  for (KeyValueCall& call : calls)
    call.refused |= counts(call) && (redis ? call.answer.is_null() : java && call.answer == call.value);
}

// SQL answers a versioned put with the rows that it has changed, 1 or 0, in place of the new version.
void find_row_counts(KeyValueCalls& calls) {
  const auto counts = [](const KeyValueCall& call) { return call.verb == KeyValueVerb::kPut && call.answer.is_int(); };
  if (std::ranges::any_of(calls, [&](const auto& call) { return counts(call) && (call.answer.integer() & ~1) != 0; }))
    return;
  for (KeyValueCall& call : calls) {
    if (counts(call)) call.refused = std::exchange(call.answer, Value()).integer() == 0;
  }
}

std::expected<KeyValueCalls, Obstacle> calls_in(const List& operations, bool with_versions) {
  KeyValueCalls calls;
  for (const Value& operation : operations) {
    auto call = key_value_call(operation, with_versions);
    if (!call) return std::unexpected(call.error());
    calls.push_back(std::move(*call));
  }
  using enum KeyValueVerb;
  find_refusals(calls, kPutIfAbsent);
  find_refusals(calls, kCas);
  find_row_counts(calls);
  if (all_answering(calls, kAppend, 0) > 0 || all_answering(calls, kAppend, 1) > 1 ||
      all_answering(calls, kAppend, 200) > 1 || all_answering(calls, kDelete, 0) > 0)
    return std::unexpected(Obstacle{
        Unknown::kOtherData,
        "every append or every delete returns the same number (output value), which may be a status or a count"});
  if (std::string why = why_values_are_unlike(calls); !why.empty())
    return std::unexpected(Obstacle{Unknown::kOtherData, why});
  const VersionsAre versions = conventions_of(calls).versions ? meaning_of_versions(calls) : VersionsAre::kCountWrites;
  if (versions == VersionsAre::kUnclear)
    return std::unexpected(
        Obstacle{Unknown::kOtherData, "the field \"version\" does not seem to count the puts of a key from 0"});
  return versions == VersionsAre::kPartOfValue ? calls_in(operations, false) : calls;
}

}  // namespace

Result check_key_value(const CheckerInput& input, linear::StepHistory history) {
  const auto calls = calls_in(history.operations, true);
  if (!calls) {
    Result result = result_of("linearizable", input.promises.linearizable.text);
    return result.refuse({calls.error().kind, calls.error().why + "; to use your own model, pass --model ./PROGRAM",
                          calls.error().field});
  }
  history.operations.clear();
  history.tries_likely_orders = false;  // the model declares what each operation does
  for (int64_t i = 0; i < std::ssize(*calls); ++i) history.operations.push_back(i);
  for (linear::Item& item : history.items) {
    if ((*calls)[static_cast<size_t>(item.needs)].unknown) item.returned = linear::kOpen;
  }
  constexpr const char* kAppendWords[] = {"", "; assuming that append returns the old value",
                                          "; assuming that append returns the new value",
                                          "; assuming that append returns the length"};
  Conventions conventions = conventions_of(*calls);
  std::vector<Result> refuted;
  for (const Conventions::Append meaning : meanings_of_appends(*calls)) {
    conventions.append_returns = meaning;
    KeyValueModel model(*calls, conventions);
    Result result = check_by_steps(input, history, model, List{input.options.initial.value_or(Value()), 0});
    result.summary += kAppendWords[static_cast<size_t>(meaning)];
    if (conventions.versions)
      result.summary +=
          "; assuming that a put succeeds only if it names the key's current version, which it then increments";
    if (std::ranges::any_of(*calls, has_version, &KeyValueCall::value))
      result.summary += "; versions are treated as part of the value";
    if (result.verdict != Verdict::kInvalid) return result;
    refuted.push_back(std::move(result));
  }
  return refuted.front();
}

}  // namespace checkers
