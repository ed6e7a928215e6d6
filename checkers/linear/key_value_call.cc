#include "checkers/linear/key_value_call.h"

#include "checkers/explain.h"
#include "checkers/linear/fields.h"

namespace checkers {
namespace {

const Value* part_named(const Value& map, std::string_view names) {
  for (const auto& [name, value] : map.map()) {
    if (is_word_of(folded(name), names)) return &value;
  }
  return nullptr;
}

// Returns false if the answer to a write says something that is not understood.
bool read_answer(const Value& input, const Value& output, KeyValueCall& call) {
  using enum KeyValueVerb;
  const bool acknowledges = linear::only_acknowledges(input, output);
  const std::string word = folded(output.string());
  if (call.verb == kDelete && (output == Value("0") || output == Value("1")))  // a column of texts in CSV
    return read_answer(input, Value(word == "1" ? 1 : 0), call);
  if (call.verb == kAppend) {
    if (!output.is_bool()) call.answer = output;
    return acknowledges || output.is_string() || output.is_int();
  }
  if (call.verb == kPut) {
    if (!call.version || acknowledges) return acknowledges;
    call.unknown = word == "maybe";
    call.maybe = word == "errmaybe";
    call.no_key = word == "errnokey";
    call.refused = output.is_bool() || is_word_of(word, " errversion errnokey conflict ");
    const Value* version = has_version(output) || output.map().size() == 1 ? part_named(output, " version ") : &output;
    if (version != nullptr && version->is_int()) call.answer = *version;
    return call.unknown || call.maybe || call.refused || call.answer.is_int();
  }
  if (call.verb != kDelete && output.map().size() == 1 && output.map()[0].first == "held" && output != input) {
    call.refused = true;
    call.held = output["held"];
    return true;
  }
  // Where values are numbers, 0 and 1 might be the value that was found.
  const bool says_whether = output.is_bool() || (!call.value.is_int() && (output == Value(0) || output == Value(1)));
  if (says_whether) {
    call.refused = !output.boolean() && output.integer() == 0;
  }
  call.answer = output;
  return says_whether || (acknowledges && output != Value(0));
}

}  // namespace

bool read_cas(const Value& input, KeyValueCall& call) {
  const bool pair = input.list().size() == 2;
  const Value* from = pair ? &input.list().front() : part_named(input, " from old expected expect ");
  const Value* to = pair ? &input.list().back() : part_named(input, " to new value ");
  if (from == nullptr || to == nullptr || input.map().size() > 2) return false;
  call.expected = *from;
  call.value = *to;
  return true;
}

bool has_version(const Value& value) {
  const Value* version = value.map().size() == 2 ? part_named(value, " version ") : nullptr;
  return version != nullptr && version->is_int() && part_named(value, " value ") != nullptr;
}

std::expected<KeyValueCall, Obstacle> key_value_call(const Value& operation, bool with_versions) {
  using enum KeyValueVerb;
  const Value &input = operation["input"], &output = operation["output"];
  const std::string& f = operation["f"].string();
  const auto ignored = [&f](Unknown kind, const std::string& part, const Value& value, const std::string& field = "") {
    return std::unexpected(
        Obstacle{kind, Text("the built-in model would ignore the {} of {} (for example {})", part, f, value), field});
  };
  const auto verb = key_value_verb(f);
  if (!verb) return std::unexpected(Obstacle{Unknown::kOtherData, "the model has no operation " + f});
  KeyValueCall call{.verb = *verb,
                    .key = operation["key"],
                    .value = verb == kGet ? output : input,
                    .unknown = operation["unknown"].boolean()};
  if (verb == kGet && output.string() == "ErrNoKey") call.value = Value();
  const bool takes_version = with_versions && (verb == kGet || verb == kPut);
  if (takes_version && has_version(call.value)) {
    call.version = part_named(call.value, " version ")->integer();
    call.value = Value(*part_named(call.value, " value "));
  }
  for (const auto& [name, value] : operation.map()) {
    if (is_word_of(name, " f key input output unknown ")) continue;
    // A struct in Go has the field in its input and its output, and leaves 0 in the one that says nothing.
    const bool answered = folded(name) == "outputversion" && (verb == kGet || value == Value(0));
    if (!takes_version || (folded(name) != "version" && !answered) || !value.is_int())
      return ignored(Unknown::kUnreadField, "field \"" + name + "\"", value, name);
    if (verb == kGet || !answered) call.version = value.integer();
  }
  const bool no_argument = linear::is_blank(input) || (verb == kGet && input == Value(0)) || input == call.key;
  const bool understood = verb == kGet      ? no_argument || input == output
                          : verb == kDelete ? no_argument
                          : verb == kAppend ? input.is_string()
                                            : verb != kCas || read_cas(input, call);
  if (!understood) return ignored(Unknown::kOtherData, "input value", input);
  if (verb != kGet && !call.unknown && !read_answer(input, output, call))
    return ignored(Unknown::kUnreadAnswer, "answer (output value)", output);
  return call;
}

}  // namespace checkers
