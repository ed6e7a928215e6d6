#include "checkers/judge/shapes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/spelling.h"
#include "checkers/explain.h"
#include "checkers/linear/fields.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {
namespace shapes {

using linear::is_blank;

Text named(const Operation& operation) { return Text("the {} at {}", operation.f(), moment(operation.invoked)); }

Misfit wrong_form(const Operation& operation, std::string_view part, const Value& value, const ValueForm& form) {
  return {Text("{} has the {} {}, but the checker needs {}", named(operation), part, value, form.words),
          fmt::format("record it in that form, or name the field that has it with --field {}=NAME", part)};
}

Misfit unread_field(const Operation& operation, const std::string& name) {
  return {
      Text("{} has the field \"{}\", which the checker does not read", named(operation), name),
      fmt::format("pass --ignore {0} if that field does not matter, or give it a role, as in --field output={0}", name),
      true, name};
}

// False, or a text, may say that the write had no effect.
Misfit unread_answer(const Operation& write) {
  const Value& answer = write.result();
  return {Text("{} returned {}, which the checker does not read", named(write), answer),
          "pass --ignore output-of-writes to leave such answers unchecked, --failed TEXT if one means that the "
          "operation had no effect, or --model ./PROGRAM to check them with your own model",
          !answer.is_bool() && !answer.is_string()};
}

// A field that only writes have may be their answer.
std::optional<Misfit> field_of_writes(const Operations& operations, const std::vector<const OperationShape*>& shapes) {
  linear::FieldNames names;
  std::map<std::string, const Operation*> of_writes;
  std::set<std::string> of_others;
  for (const Operation& each : operations.all()) {
    const OperationShape& shape = *shapes[each.name_number];
    for (const auto& [name, value] : names.telling_fields(each)) {
      if (shape.output) of_others.insert(name);
      const bool is_read = name == shape.number_field && value.is_int();
      if (!shape.output && each.ok() && !is_read) of_writes.try_emplace(name, &each);
    }
  }
  for (const auto& [name, write] : of_writes) {
    if (!of_others.contains(name)) return unread_field(*write, name);
  }
  return std::nullopt;
}

// Checkers that read shapes know no other operations.
std::optional<Misfit> by_shapes(std::string_view checker, const KindRules& rules, const Operations& operations) {
  if (rules.shapes.empty()) return std::nullopt;
  std::vector<const OperationShape*> shapes;  // by the number of the name
  for (const std::string_view f : operations.names()) {
    const auto shape = std::ranges::find_if(rules.shapes, [f](const OperationShape& each) {
      return each.names.empty() || is_word_of(std::string(f), each.names);
    });
    if (shape == rules.shapes.end())
      return Misfit{fmt::format("this checker does not apply to operations named \"{}\"", f),
                    "choose another checker with --checker, rename them with --operation NAME=F, or leave them out "
                    "with --skip NAME"};
    shapes.push_back(&*shape);
  }
  std::optional<Misfit> unread;
  for (const Operation& each : operations.all()) {
    const OperationShape& shape = *shapes[each.name_number];
    const Value &input = each.argument(), &output = each.result();
    if (!each.failed() && !shape.input.fits(input)) return wrong_form(each, "input", input, shape.input);
    if (!each.ok()) continue;
    if (shape.output && !shape.output->fits(output)) return wrong_form(each, "output", output, *shape.output);
    if (shape.output || linear::only_acknowledges(input, output) || (checker == "set" && names_item(input))) continue;
    if (!unread || !output.is_int()) unread = unread_answer(each);
    if (!unread->only_unread) break;
  }
  return unread ? unread : field_of_writes(operations, shapes);
}

bool takes_value(std::optional<KeyValueVerb> verb) {
  return verb && verb != KeyValueVerb::kGet && verb != KeyValueVerb::kDelete;
}
bool has_value(const Value& input, bool is_cas) {
  return is_cas && input.is_list() ? !std::ranges::all_of(input.list(), is_blank) : !is_blank(input);
}

// One write of null deletes its key. If all are like that, their values stand somewhere else, unless they only reset
// keys whose values come from a cas.
std::optional<Misfit> writes_without_values(const Operations& operations) {
  struct Kind {
    std::string_view name;
    bool has_value = false;
  } writes, swaps, others;
  std::vector<Kind*> kinds;  // by the number of the name
  for (const std::string_view f : operations.names()) {
    const auto verb = key_value_verb(f);
    kinds.emplace_back(verb == KeyValueVerb::kCas ? &swaps : takes_value(verb) ? &writes : &others)->name = f;
  }
  for (const Operation& each : operations.all()) {
    Kind* kind = kinds[each.name_number];
    if (!kind->has_value)
      kind->has_value = kind == &others ? !each.result().is_null() : has_value(each.argument(), kind == &swaps);
  }
  writes.has_value |= swaps.has_value && others.has_value;
  for (const Kind* kind : {&writes, &swaps}) {
    if (!kind->name.empty() && !kind->has_value)
      return Misfit{fmt::format("no {} has a value in its invocation", kind->name),
                    kind == &swaps ? "name its fields with --field expected=NAME and --field new=NAME"
                                   : "name the field that holds the values with --field value=NAME"};
  }
  return std::nullopt;
}

std::optional<Misfit> steps_without_values(const Operations& operations) {
  bool writes = false;
  for (const Operation& each : operations.all()) {
    for (const Value& step : (each.ok() ? each.result() : each.argument()).list()) {
      if (step.list().size() != 3 || is_word_of(step.list()[0].string(), " r read ")) continue;
      if (!is_blank(step.list()[2])) return std::nullopt;
      writes = true;
    }
  }
  if (!writes) return std::nullopt;
  return Misfit{"no step of a transaction writes a value", "record each step as [f, key, value]"};
}

// No model looks at an operation that failed, but a compare-and-set may then report what its key held. Returns the
// field that has such a value, or "" if it is the completion's own value.
std::optional<std::string> answer_of_failed_cas(const Event& call, const Event& end, linear::FieldNames& names) {
  if (end.type != EventType::kFail || call.value.list().size() != 2) return std::nullopt;
  const auto is_value = [&written = call.value.list()[1]](const Value& value) {
    return value.is_int() ? written.is_int()
                          : written.is_string() && !value.string().empty() && value.notation() == nullptr;
  };
  if (is_value(end.value)) return "";
  for (const Event* event : {&call, &end}) {
    for (const auto& [name, value] : event->fields.map()) {
      if (is_value(value) && names.kind_of(name) != linear::FieldNames::Kind::kBookkeeping) return name;
    }
  }
  return std::nullopt;
}

std::optional<Misfit> failures_with_answers(const Operations& operations) {
  linear::FieldNames names;
  for (const Operation& each : operations.all()) {
    if (!each.failed() || each.completion == nullptr) continue;
    const auto field = answer_of_failed_cas(*each.invocation, *each.completion, names);
    if (!field || key_value_verb(each.f()) != KeyValueVerb::kCas) continue;
    if (!field->empty()) return unread_field(each, *field);
    return Misfit{Text("{} failed and returned {}", named(each), each.completion->value),
                  "pass --cas-output exact if that is the value that the key held, or else --cas-output ignored", true};
  }
  return std::nullopt;
}

}  // namespace shapes
}  // namespace

std::optional<Misfit> find_misfit(std::string_view checker, const CheckerInput& input) {
  if (!input.history.test.workload.empty() || input.options.step_model) return std::nullopt;
  const std::optional<DataKind> of_model = kind_of_model(input.data_type.name);
  // These translate every operation into their model, and refuse what they cannot translate.
  if (is_word_of(std::string(checker), " linearizable rw-register list-append ")) {
    if (of_model && rules_of(*of_model).transactions) return shapes::steps_without_values(input.operations);
    const std::optional<Misfit> misfit = shapes::writes_without_values(input.operations);
    return misfit ? misfit : shapes::failures_with_answers(input.operations);
  }
  const ImportedModel* model = find_model(input.data_type.name);
  const bool follows_model = checker == "quorum-reads" && model != nullptr && model->quorum_reads;
  const std::optional<DataKind> kind = follows_model ? of_model : kind_read_by(checker);
  if (!kind) return std::nullopt;
  const KindRules& rules = rules_of(*kind);
  const std::optional<Misfit> misfit =
      rules.overwrites ? shapes::writes_without_values(input.operations) : std::nullopt;
  return misfit ? misfit : shapes::by_shapes(checker, rules, input.operations);
}

std::vector<int64_t> samples_for_shapes(const PackedOperations& operations) {
  struct Sought {
    bool seen = false, is_cas = false, value = true, answer = true;
  };
  std::vector<Sought> by_name(operations.names());
  std::vector<int64_t> indices;
  linear::FieldNames names;
  EventPair pair;
  for (size_t position = 0, open = by_name.size(); position < operations.size() && open > 0; ++position) {
    Sought& sought = by_name[operations.get(position, pair).name];
    if (!sought.value && !sought.answer) continue;
    if (!sought.seen) {
      const auto verb = key_value_verb(pair.invocation.f);
      sought = {true, verb == KeyValueVerb::kCas, shapes::takes_value(verb), verb == KeyValueVerb::kCas};
    }
    const bool value = sought.value && shapes::has_value(pair.invocation.value, sought.is_cas);
    const bool answer =
        sought.answer && pair.completed() && shapes::answer_of_failed_cas(pair.invocation, pair.completion, names);
    if (value || answer) indices.push_back(pair.invocation.index);
    sought.value &= !value;
    sought.answer &= !answer;
    open -= !sought.value && !sought.answer;
  }
  return indices;
}

}  // namespace checkers
