#include "checkers/text.h"

#include "checkers/explain.h"

namespace checkers {

Text::Text(const char* pattern) { expand(pattern, {}); }
Text::Text(std::string_view words) : Text(Kind::kWords, std::string(words)) {}
Text::Text(const Value& value) : Text(Kind::kValue, excerpt(to_json(value))) {}
Text::Text(Kind kind, std::string text, int64_t event) {
  if (!text.empty()) parts.push_back({kind, std::move(text), event});
}

void Text::expand(std::string_view pattern, std::initializer_list<Text> arguments) {
  size_t next = 0;
  for (size_t at = 0; (at = pattern.find_first_of("{\n")) != std::string_view::npos;) {
    *this += pattern.substr(0, at);
    pattern.remove_prefix(at);
    const size_t length = pattern.substr(0, 3).find('}') + 1;  // 0 if this is no placeholder
    const size_t number = length == 3 ? pattern[1] - '0' : next;
    if (pattern[0] == '\n' || length == 0) {
      *this += pattern[0] == '\n' ? Text(Kind::kBreak, " ") : Text(Kind::kWords, "{");
      pattern.remove_prefix(1);
      continue;
    }
    *this += number < arguments.size() ? arguments.begin()[number] : Text(Kind::kName, std::string(1, pattern[1]));
    next += length == 2;
    pattern.remove_prefix(length);
  }
  *this += pattern;
}

Text& Text::operator+=(const Text& more) {
  for (const Part& part : more.parts) {
    if (part.kind == Kind::kWords && !empty() && parts.back().kind == Kind::kWords) {
      parts.back().text += part.text;
    } else {
      parts.push_back(part);
    }
  }
  return *this;
}

std::string Text::str() const {
  std::string text;
  for (const Part& part : parts) text += part.text;
  return text;
}

Text moment(int64_t event) { return {Text::Kind::kMoment, "event " + std::to_string(event), event}; }

Text letter(size_t number) {
  return {Text::Kind::kName,
          number < 26 ? std::string(1, static_cast<char>('A' + number)) : "T" + std::to_string(number + 1)};
}

Text joined(const std::vector<Text>& texts, const Text& separator) {
  Text all;
  for (const Text& text : texts) all += all.empty() ? text : separator + text;
  return all;
}

}  // namespace checkers
