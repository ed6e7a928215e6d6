// Parses the fields of a Jepsen operation for all file formats, and converts between Jepsen's form and the harness's.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history.h"

namespace checkers {

// The process number for a string of digits or "nemesis". nullopt for any other name.
std::optional<int64_t> process_number(std::string_view name);

// Each set_…() function stores one field of an operation, or returns why the written value is invalid.

// `:process` is a non-negative integer, :nemesis, or a name. A name stays in Event::fields until HistoryBuilder assigns
// it a numeric id (see HistoryBuilder::kNamedProcess).
std::expected<void, std::string> set_process(Event& event, Value&& written);
std::expected<void, std::string> set_type(Event& event, Value&& written);
// `:f` is usually a keyword. Any other value is stored as its EDN text, and nil as an empty string.
std::expected<void, std::string> set_f(Event& event, Value&& written);
std::expected<void, std::string> set_value(Event& event, Value&& written);

inline Value edn_keyword(const std::string& name) { return Notation{Notation::Kind::kKeyword, {}, Value(name), {}}; }

// Removes one of Event::fields, and returns it.
Value take_field(Event& event, std::string_view name);

// True for a transaction in Elle's form: a list of [f key value]. An invoked read may omit its value.
bool is_list_of_steps(const Value& value);

// Creates an invocation for `completion`. This is for Elle's histories, which may have only completions. The created
// invocation goes right before the completion and has the same index, so it does not say when the transaction really
// began. It is left out when the history is written to a file.
Event supplied_invocation(const Event& completion);
bool is_supplied(const Event& event);

// Converts an operation of a run to the form that Jepsen's checkers, Knossos and Elle expect (the table is in
// docs/reference/jepsen-formats.md). `workload` is TestInfo::workload. If `workload` is empty, only the steps of
// transactions change.
Event in_jepsen_form(Event event, std::string_view workload);
// The inverse of in_jepsen_form(). An operation that is already in the harness's form, as in older exports, is returned
// unchanged.
Event in_own_form(Event event, std::string_view workload);

// Undoes the conversion of a value from JSON to EDN: keywords become strings again, also as map keys.
Value as_in_json(const Value& value);

}  // namespace checkers
