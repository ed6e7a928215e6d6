#include "checkers/formats/events/jepsen_operation.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers {
namespace {

std::string shown_as_edn(const Value& value) {
  std::string text;
  append_edn(text, value);
  return text;
}

// The name of the field that marks an invocation as synthesized by the reader, not read from the file. The name cannot
// clash with a field from a file, because readers never copy a field "type" into Event::fields.
constexpr std::string_view kSuppliedMark = "type";

// Turns "17" into 17, because Jepsen uses integers for accounts and set elements. Other strings are unchanged.
Value numeral_as_integer(const Value& text) {
  const auto number = process_number(text.string());
  return number && *number >= 0 ? Value(*number) : text;
}

bool is_answered_read(const Event& event) { return event.f == "read" && event.type == EventType::kOk; }

void steps_to_jepsen(Event& event) {
  // If the steps were read from EDN, they have keywords already and need no conversion.
  if (event.value.list()[0].list()[0].notation() != nullptr) return;
  List steps;
  for (const Value& step : event.value.list()) {
    const List& words = step.list();
    List written = {is_edn_name(words[0].string()) ? edn_keyword(words[0].string()) : words[0]};
    for (size_t i = 1; i < words.size(); ++i) written.push_back(words[i]);
    steps.push_back(std::move(written));
  }
  event.value = std::move(steps);
}

// Replaces a read's list of siblings with its only value, or with nil if the list is empty. A list of several siblings
// is left as it is. Knossos rejects such a read, which is correct, because a register holds only one value.
void register_to_jepsen(Event& event) {
  if (!is_answered_read(event) || !event.value.is_list()) return;
  const List& siblings = event.value.list();
  if (siblings.empty()) {
    event.value = Value();
  } else if (siblings.size() == 1 && !siblings[0].is_list() && !siblings[0].is_null()) {
    event.value = siblings[0];
  }
}

void register_to_own(Event& event) {
  if (is_answered_read(event) && !event.value.is_list())
    event.value = event.value.is_null() ? List{} : List{event.value};
}

// Converts a set operation to Jepsen's form. The value keeps only the members; the tags (ids of additions) move to the
// event's fields. For a read, the tags become a list in the same order as the members.
void set_to_jepsen(Event& event) {
  const Value own = event.value;
  if (own.is_map()) {
    event.value = numeral_as_integer(own["member"]);
    for (const auto& [name, field] : own.map()) {
      if (name != "member") event.fields.set(name, field);
    }
  } else if (!own.list().empty() && own.list()[0].is_map()) {
    List members, tags;
    for (const Value& entry : own.list()) {
      members.push_back(numeral_as_integer(entry["member"]));
      tags.push_back(entry["tags"]);
    }
    event.value = std::move(members);
    if (std::any_of(tags.cbegin(), tags.cend(), [](const Value& of_one) { return !of_one.is_null(); }))
      event.fields.set("tags", std::move(tags));
  }
}

Value entry_of_member(const Value& member) {
  return Map{{"member", member.is_int() ? Value(std::to_string(member.integer())) : member}};
}

void set_to_own(Event& event) {
  if (is_answered_read(event) && event.value.is_list()) {
    const Value members = event.value, tags = take_field(event, "tags");
    const bool tagged = tags.list().size() == members.list().size();
    List entries;
    for (size_t i = 0; i < members.list().size(); ++i) {
      const Value& member = members.list()[i];
      Value entry = member.is_map() ? member : entry_of_member(member);
      if (tagged && !tags.list()[i].is_null()) entry.set("tags", tags.list()[i]);
      entries.push_back(std::move(entry));
    }
    event.value = std::move(entries);
  } else if (event.f != "read" && !event.value.is_null() && !event.value.is_map()) {
    event.value = entry_of_member(event.value);
    for (const char* name : {"tag", "removed"}) {
      if (Value field = take_field(event, name); !field.is_null()) event.value.set(name, std::move(field));
    }
  }
}

// Turns a dequeue that found the queue empty into a failed operation, as Jepsen expects. If it stayed a success,
// Jepsen's checkers would take its nil result for an element.
void queue_to_jepsen(Event& event) {
  if (event.f != "dequeue" || event.type != EventType::kOk || !event.value.is_null()) return;
  event.type = EventType::kFail;
  event.fields.set("error", edn_keyword("empty"));
}

void queue_to_own(Event& event) {
  if (event.f != "dequeue" || event.type != EventType::kFail || !(event.fields["error"] == edn_keyword("empty")))
    return;
  event.type = EventType::kOk;
  take_field(event, "error");
}

// Converts the account names in a read to integers, which is how transfers name accounts.
void bank_to_jepsen(Event& event) {
  if (!is_answered_read(event) || !event.value.is_map() || event.value.notation() != nullptr) return;
  List accounts;
  for (const auto& entry : event.value.map()) accounts.push_back(numeral_as_integer(entry.first));
  event.value = Notation{Notation::Kind::kMap, {}, event.value, std::move(accounts)};
}

// The kinds of data whose operations Jepsen records in another form than the harness does.
struct JepsenForm {
  std::string_view workload;
  void (*to_jepsen)(Event&);
  void (*to_own)(Event&);
};
constexpr JepsenForm kJepsenForms[] = {{"register", register_to_jepsen, register_to_own},
                                       {"set", set_to_jepsen, set_to_own},
                                       {"queue", queue_to_jepsen, queue_to_own},
                                       {"bank", bank_to_jepsen, [](Event&) {}}};

const JepsenForm* jepsen_form_of(const Event& event, std::string_view workload) {
  const auto* form = std::ranges::find(kJepsenForms, workload, &JepsenForm::workload);
  return form == std::end(kJepsenForms) || event.process == kNemesisProcess ? nullptr : form;
}

}  // namespace

std::optional<int64_t> process_number(std::string_view name) {
  if (name == "nemesis") return kNemesisProcess;
  int64_t number = 0;
  const bool digits =
      !name.empty() && std::all_of(name.begin(), name.end(), is_digit) && (name.size() == 1 || !name.starts_with('0'));
  const auto parsed = std::from_chars(name.data(), name.data() + name.size(), number);
  return digits && parsed.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::expected<void, std::string> set_process(Event& event, Value&& written) {
  // Knossos takes any value for a process, and some recorders set up their data as process -1.
  const bool is_negative = written.is_int() && written.integer() < 0;
  const std::string name = is_negative ? std::to_string(written.integer()) : written.string();
  const auto number = written.is_int() && !is_negative ? std::optional(written.integer()) : process_number(name);
  if (name.empty() && !number)
    return std::unexpected(
        fmt::format(":process must be an integer, :nemesis or a name, found {}", shown_as_edn(written)));
  event.process = number.value_or(HistoryBuilder::kNamedProcess);
  if (!number) event.fields.set("process", name);
  return {};
}

std::expected<void, std::string> set_type(Event& event, Value&& written) {
  const auto type = event_type(written.string());
  if (!type)
    return std::unexpected(fmt::format(":type must be :invoke, :ok, :fail or :info, found {}", shown_as_edn(written)));
  event.type = *type;
  return {};
}

std::expected<void, std::string> set_f(Event& event, Value&& written) {
  event.f = written.is_string() ? written.string() : written.is_null() ? "" : shown_as_edn(written);
  return {};
}

std::expected<void, std::string> set_value(Event& event, Value&& written) {
  event.value = std::move(written);
  return {};
}

Value take_field(Event& event, std::string_view name) {
  Value taken = event.fields[name];
  Map rest = event.fields.map();
  std::erase_if(rest, [name](const auto& field) { return field.first == name; });
  event.fields = rest.empty() ? Value() : Value(std::move(rest));
  return taken;
}

bool is_list_of_steps(const Value& value) {
  const List& list = value.list();
  return !list.empty() && std::all_of(list.begin(), list.end(), [](const Value& step) {
    const List& words = step.list();
    if (words.size() != 2 && words.size() != 3) return false;
    const std::string& f = words[0].string();
    return words.size() == 3 ? !f.empty() : f == "r" || f == "read";
  });
}

Event supplied_invocation(const Event& completion) {
  Event invocation = completion;
  invocation.type = EventType::kInvoke;
  invocation.fields = Map{{std::string(kSuppliedMark), "supplied"}};
  // A failed transaction may have its error in place of its steps.
  if (completion.type != EventType::kOk && !completion.value.is_list()) invocation.value = List{};
  return invocation;
}

bool is_supplied(const Event& event) {
  return event.type == EventType::kInvoke && !event.fields[kSuppliedMark].is_null();
}

Event in_jepsen_form(Event event, std::string_view workload) {
  if (event.process == kNemesisProcess) return event;
  if (event.f == "txn" && is_list_of_steps(event.value)) steps_to_jepsen(event);
  if (const JepsenForm* form = jepsen_form_of(event, workload)) form->to_jepsen(event);
  return event;
}

Event in_own_form(Event event, std::string_view workload) {
  if (const JepsenForm* form = jepsen_form_of(event, workload)) form->to_own(event);
  event.value = as_in_json(event.value);
  event.fields = as_in_json(event.fields);
  return event;
}

Value as_in_json(const Value& value) {
  if (value.is_list()) {
    List list;
    list.reserve(value.list().size());
    for (const Value& element : value.list()) list.push_back(as_in_json(element));
    return list;
  }
  if (value.is_map()) {
    Map map = value.map();
    for (auto& entry : map) entry.second = as_in_json(entry.second);
    return map;
  }
  return value.is_string() && value.notation() != nullptr ? Value(value.string()) : value;
}

}  // namespace checkers
