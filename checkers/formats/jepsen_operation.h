// What an operation of Jepsen's consists of, whichever way it is written down, and how it differs from one of a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "checkers/history.h"

namespace checkers {

// What a process is called, where that is a number or "nemesis"; else it is a name.
std::optional<int64_t> process_number(std::string_view name);

// Each takes one field of an operation as it was written, or says why that is none.

// `:process`: an integer from 0, :nemesis, or a name. That one is kept in the fields until the whole history is read
// (HistoryBuilder::kNamedProcess).
tl::expected<void, std::string> set_process(Event& event, Value&& written);
tl::expected<void, std::string> set_type(Event& event, Value&& written);
// `:f`: a keyword mostly; whatever it is, as text. Nil is none.
tl::expected<void, std::string> set_f(Event& event, Value&& written);
tl::expected<void, std::string> set_value(Event& event, Value&& written);

inline Value edn_keyword(const std::string& name) { return Notation{Notation::Kind::kKeyword, {}, Value(name), {}}; }

// Removes one of Event::fields, and returns it.
Value take_field(Event& event, std::string_view name);

// A transaction as Elle reads it: a list of [f key value]. A read that is only asked for may leave out its value.
bool is_list_of_steps(const Value& value);

// Elle also takes histories of completions alone. Readers supply an invocation for each, right before it and with the
// same index. It says nothing about when the transaction began, and writers leave it out again.
Event supplied_invocation(const Event& completion);
bool is_supplied(const Event& event);

// An operation of a run whose keys hold `workload` (TestInfo::workload), as Jepsen's checkers, Knossos and Elle expect
// it; the table is in docs/jepsen-formats.md. Of a history from elsewhere, only the steps of transactions change.
Event in_jepsen_form(Event event, std::string_view workload);
// The way back. An operation that is in the harness's own form already, as earlier versions exported it, stays as it
// is.
Event in_own_form(Event event, std::string_view workload);

// A value that went from JSON to EDN, as it was before: keywords are strings, and the keys of maps are names.
Value as_in_json(const Value& value);

}  // namespace checkers
