#include "harness/base/json_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace harness {

using nlohmann::json;

namespace {

constexpr int kDeepestAnswer = 1000;  // the deepest nesting allowed, because copying and printing JSON are recursive

bool is_deeper_than(const json& value, int levels) {
  const auto is_too_deep = [levels](const json& part) { return is_deeper_than(part, levels - 1); };
  return value.is_structured() && (levels == 0 || std::any_of(value.begin(), value.end(), is_too_deep));
}

}  // namespace

std::string complaint(const LineProgram& program, const json& answer, const json& request, const std::string& why) {
  return fmt::format("{} answered {} to {}: {}", program.name(), abbreviated(answer.dump()),
                     abbreviated(request.dump()), why);
}

std::expected<json, std::string> ask_json(LineProgram& program, const std::string& request, bool last) {
  const auto text = program.exchange(request, last);
  if (!text) return std::unexpected(text.error());
  const auto refused = [&](const std::string& why) {
    return std::unexpected(
        fmt::format("{} answered \"{}\" to {}: {}", program.name(), abbreviated(*text), abbreviated(request), why));
  };
  try {
    json answer = json::parse(*text);  // parsing and destruction are not recursive
    if (is_deeper_than(answer, kDeepestAnswer))
      return refused(fmt::format("the JSON is nested more than {} levels deep", kDeepestAnswer));
    if (answer.is_object()) return answer;
  } catch (const json::exception& error) {
    // An answer may look correct, and hold half of a surrogate pair.
    const std::string what = error.what();  // "[json.exception.NAME] reason"
    if (text->starts_with('{'))
      return refused("that is not a JSON object: " + abbreviated(what.substr(what.find("] ") + 2)));
  }
  return refused("that is not a JSON object");
}

}  // namespace harness
