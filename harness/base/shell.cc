#include "harness/base/shell.h"

#include <cerrno>
#include <utility>

namespace harness {

std::string shell_quoted(const std::string& word) {
  bool plain = !word.empty() && word.find_first_not_of(
                                    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                    "-_./:,=+@%") == std::string::npos;
  if (plain) return word;
  std::string out = "'";
  for (char c : word) {
    if (c == '\'') {
      out += "'\\''";
    } else {
      out += c;
    }
  }
  return out + "'";
}

std::vector<std::string> words_of(std::string_view command) {
  constexpr std::string_view kSpace = " \t\r\n";
  std::vector<std::string> words;
  std::string word;
  bool begun = false;
  char quote = 0;  // the quote character that is open, or 0
  const auto can_be_escaped = [&quote](char c) {
    return quote == 0 || (quote == '"' && std::string_view(R"("\$`)").find(c) != std::string_view::npos);
  };
  for (size_t i = 0; i < command.size(); ++i) {
    const char c = command[i];
    if (quote == 0 && kSpace.find(c) != std::string_view::npos) {
      if (begun) words.push_back(std::exchange(word, {}));
      begun = false;
      continue;
    }
    begun = true;
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else if (c == '\\' && i + 1 < command.size() && can_be_escaped(command[i + 1])) {
      word += command[++i];
    } else {
      word += c;
    }
  }
  if (begun) words.push_back(std::move(word));
  return words;
}

std::string command_of(const std::vector<std::string>& words) {
  std::string command;
  for (const std::string& word : words) command += (command.empty() ? "" : " ") + shell_quoted(word);
  return command;
}

std::string program_name() { return shell_quoted(program_invocation_name); }

}  // namespace harness
