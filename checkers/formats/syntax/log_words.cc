#include "checkers/formats/syntax/log_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

// Removes NAME= from the start of `line`, and returns the name or "". While a column is still empty, a word that only
// ends in = belongs to that column, because base64 ends so.
std::string take_log_name(std::string_view& line, bool columns_full) {
  const std::string_view word = line.substr(0, line.find(' ')), name = word.substr(0, word.find('='));
  const auto in_name = [](char c) { return is_letter(c) || is_digit(c) || c == '_'; };
  if (name == word || !is_letter(word[0]) || !std::ranges::all_of(name, in_name)) return "";
  if (!columns_full && word.find_first_not_of('=', name.size()) == std::string_view::npos) return "";
  line.remove_prefix(name.size() + 1);
  return std::string(name);
}

// Removes a word or a quoted string from the start of `line`. Returns nothing if the string is malformed.
std::optional<std::string> take_log_word(std::string_view& line) {
  const bool quoted = line.starts_with('"');
  size_t end = quoted ? 1 : 0;
  while (quoted && end < line.size() && line[end] != '"') end += line[end] == '\\' ? 2U : 1U;
  const std::string_view word = line.substr(0, line.find(' ', end));
  line.remove_prefix(word.size());
  if (!quoted) return std::string(word);
  const auto text = parse_json(word);
  return text ? std::optional(text->string()) : std::nullopt;
}

}  // namespace

std::expected<LineWords, std::string> split_log_words(std::string_view line, size_t columns) {
  LineWords words;
  if (line.starts_with("# ")) return words;
  line = line.substr(0, line.find_last_not_of(" \r") + 1);
  while (!line.empty()) {
    line.remove_prefix(line.find_first_not_of(' '));
    std::string name = take_log_name(line, words.plain.size() == columns);
    auto word = take_log_word(line);
    if (!word) return std::unexpected(std::string("a word that begins with a quote must be a string as in JSON"));
    if (!name.empty()) {
      words.named.emplace_back(std::move(name), std::move(*word));
    } else if (words.plain.size() == columns) {
      return std::unexpected(
          fmt::format("--columns names {} columns, but this row goes on with \"{}\"", columns, *word));
    } else if (!words.named.empty()) {
      return std::unexpected(fmt::format("expected another NAME=VALUE, found \"{}\"", *word));
    } else {
      words.plain.push_back(std::move(*word));
    }
  }
  return words;
}

}  // namespace checkers
