#include "harness/session/assertion_sources.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <utility>

#include "checkers/base/utf8.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"

namespace harness {
namespace {

using AssertionState = checkers::Assertion::State;
using RawFields = std::map<std::string_view, std::string_view>;  // the text of each value, by its name without quotes

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

bool take_character(std::string_view& text, char wanted) {
  text = without_blanks(text);
  if (!text.starts_with(wanted)) return false;
  text.remove_prefix(1);
  return true;
}

// Removes one value from the front of `text`, and returns it. Returns "" if there is none, or if it does not end.
std::string_view take_raw_value(std::string_view& text) {
  text = without_blanks(text);
  int depth = 0;
  bool is_quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (is_quoted) {
      at += c == '\\' ? 1 : 0;
      is_quoted = c != '"';
    } else if (depth == 0 && (c == ',' || c == ':' || c == '}' || c == ']')) {
      return without_blanks(std::exchange(text, text.substr(at)).substr(0, at));
    } else {
      is_quoted = c == '"';
      depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
    }
  }
  return {};
}

// Removes one object from the front of `text`. Of a repeated name the last value counts, as in Python and JavaScript.
std::optional<RawFields> take_raw_object(std::string_view& text) {
  RawFields fields;
  if (!take_character(text, '{')) return std::nullopt;
  if (take_character(text, '}')) return fields;
  do {
    const std::string_view name = take_raw_value(text);
    if (name.size() < 2 || !name.starts_with('"') || !take_character(text, ':')) return std::nullopt;
    if ((fields[name.substr(1, name.size() - 2)] = take_raw_value(text)).empty()) return std::nullopt;
  } while (take_character(text, ','));
  return take_character(text, '}') ? std::optional(fields) : std::nullopt;
}

RawFields raw_fields_of(std::string_view object) { return take_raw_object(object).value_or(RawFields()); }

// Follows Python, whose SDK passes on any value, and counts it as true or false by these rules.
std::optional<bool> truth_of(std::string_view raw) {
  if (raw.empty()) return std::nullopt;
  if (raw == "true" || raw == "false" || raw == "null") return raw == "true";
  if (raw.starts_with('"')) return raw.size() > 2;
  if (raw.starts_with('[') || raw.starts_with('{')) return !without_blanks(raw.substr(1, raw.size() - 2)).empty();
  const std::string digits(raw);
  char* end = nullptr;
  const double number = std::strtod(digits.c_str(), &end);  // it also reads NaN and Infinity
  return *end == '\0' ? std::optional(number != 0) : std::nullopt;
}

std::string printable_bytes(std::string_view raw) {
  return checkers::find_no_utf8(raw) == std::string_view::npos ? on_one_line(raw) : escaped(raw);
}

// What is not valid JSON is shown as it was written.
std::string printable_value(std::string_view raw) {
  const std::optional<checkers::Value> value = checkers::parse_json(raw.empty() ? "null" : raw);
  return value ? on_one_line(checkers::to_json(*value)) : singly_spaced(printable_bytes(raw));
}

std::string printable_string(std::string_view raw) {
  if (raw.size() < 2 || !raw.starts_with('"')) return raw.empty() ? "" : printable_value(raw);
  const std::optional<checkers::Value> value = checkers::parse_json(raw);
  return value ? on_one_line(value->string()) : printable_bytes(raw.substr(1, raw.size() - 2));
}

// An SDK first declares an assertion, with `hit` false, and then reports when its condition is first true or false.
// Returns false if a field that decides is missing. `state` stays empty for what need not be reached, until it is.
bool read_sdk_state(RawFields& report, std::optional<AssertionState>& state) {
  using enum AssertionState;
  const std::string type = printable_string(report["assert_type"]);
  const std::optional<bool> hit = truth_of(report["hit"]), must_hit = truth_of(report["must_hit"]),
                            holds = truth_of(report["condition"]);
  if (hit == false) {
    if (must_hit == true) state = kAwaited;
    return true;
  }
  if (hit && type == "reachability" && must_hit) state = *must_hit ? kReached : kFailed;
  if (hit && type == "always" && holds) state = *holds ? kReached : kFailed;
  if (hit && type == "sometimes" && holds) state = *holds ? kReached : kAwaited;
  return state.has_value();
}

std::string details_of_report(RawFields& report) {
  RawFields place = raw_fields_of(report["location"]);
  return fmt::format("{} at {}:{}", checkers::excerpt(printable_value(report["details"])),
                     printable_string(place["file"]),
                     place["begin_line"].empty() ? "0" : printable_value(place["begin_line"]));
}

}  // namespace

std::vector<checkers::Assertion> SdkOutput::read(const std::string& line) {
  if (!indented_.empty() && line.starts_with(' ')) {
    indented_ += line;
    return {};
  }
  std::string whole = std::exchange(indented_, "") + line;
  if (line.ends_with('{')) {
    indented_ = "{";
    whole.pop_back();
  }
  std::vector<checkers::Assertion> assertions;
  for (std::string_view rest = without_blanks(whole); !rest.empty(); rest = without_blanks(rest)) {
    const std::string_view from = rest;
    const std::optional<RawFields> object = take_raw_object(rest);
    if (!object) {  // a whole object may follow a torn one
      const size_t next = std::min(from.find("{\"antithesis_", 1), from.size());
      note_unreadable(from.substr(0, next));
      rest = from.substr(next);
    } else if (const auto found = object->find("antithesis_assert"); found != object->end()) {
      RawFields report = raw_fields_of(found->second);
      std::optional<AssertionState> state;
      if (!read_sdk_state(report, state)) note_unreadable(from);
      if (state)
        assertions.push_back({printable_string(report["message"]), *state, process_, details_of_report(report)});
    }
  }
  return assertions;
}

void SdkOutput::note_unreadable(std::string_view text) {
  if (first_unreadable_.empty()) first_unreadable_ = checkers::excerpt(printable_bytes(text));
}

LogPatterns::Pattern::Pattern(const std::string& text, bool forbidden)
    : compiled(text),
      is_forbidden(forbidden),
      name(on_one_line(fmt::format("{} log line matches {}", forbidden ? "no" : "a", text))) {}

LogPatterns::LogPatterns(const Traits& traits) {
  for (const std::string& text : traits.never_logged) patterns_.emplace_back(text, true);
  for (const std::string& text : traits.sometimes_logged) patterns_.emplace_back(text, false);
}

std::vector<checkers::Assertion> LogPatterns::read(const std::string& process, const std::string& line) const {
  std::vector<checkers::Assertion> assertions;
  for (const Pattern& pattern : patterns_) {
    if (pattern.compiled.matches(line))
      assertions.push_back({pattern.name, pattern.is_forbidden ? AssertionState::kFailed : AssertionState::kReached,
                            process, on_one_line(checkers::excerpt(line))});
  }
  return assertions;
}

std::vector<checkers::Assertion> LogPatterns::awaited() const {
  std::vector<checkers::Assertion> assertions;
  for (const Pattern& pattern : patterns_) {
    if (!pattern.is_forbidden) assertions.push_back({pattern.name});
  }
  return assertions;
}

std::string without_padding(std::string line) {
  std::erase_if(line, [](char c) { return c == '\0' || c == '\r'; });
  return line;
}

}  // namespace harness
