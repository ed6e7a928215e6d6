#include "harness/base/json_program.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace harness {

using nlohmann::json;

namespace {

constexpr int kDeepestAnswer = 1000;  // the deepest nesting allowed, because copying and printing JSON are recursive

bool is_nested_too_deep(const std::string& text) {
  int depth = 0;
  bool in_string = false;
  for (size_t i = 0; i < text.size() && depth <= kDeepestAnswer; ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') in_string = !in_string;
    if (!in_string) depth += (c == '[' || c == '{') - (c == ']' || c == '}');
  }
  return depth > kDeepestAnswer;
}

}  // namespace

std::string complaint(const LineProgram& program, const json& answer, const json& request, const std::string& why) {
  return fmt::format("{} answered {} to {}: {}", program.name(), abbreviated(answer.dump()),
                     abbreviated(request.dump()), why);
}

tl::expected<json, std::string> ask_json(LineProgram& program, const std::string& request, bool last) {
  const auto text = program.exchange(request, last);
  if (!text) return tl::unexpected(text.error());
  const auto refused = [&](const std::string& why) {
    return tl::unexpected(
        fmt::format("{} answered \"{}\" to {}: {}", program.name(), abbreviated(*text), abbreviated(request), why));
  };
  if (is_nested_too_deep(*text))
    return refused(fmt::format("the JSON is nested more than {} levels deep", kDeepestAnswer));
  try {
    if (json answer = json::parse(*text); answer.is_object()) return answer;
  } catch (const json::exception& error) {
    // An answer may look correct, and hold half of a surrogate pair.
    const std::string what = error.what();  // "[json.exception.NAME] reason"
    if (text->starts_with('{'))
      return refused("that is not a JSON object: " + abbreviated(what.substr(what.find("] ") + 2)));
  }
  return refused("that is not a JSON object");
}

}  // namespace harness
