// Lists of strings in the Redis protocol. Requests, messages between nodes, snapshots and records all have this form.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raft_server {

using Words = std::vector<std::string>;

// Returns 0 if the text does not begin with a number.
inline int64_t to_number(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

inline std::string bulk(const std::string& word) { return "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n"; }

inline std::string encode(const Words& words) {
  std::string bytes = "*" + std::to_string(words.size()) + "\r\n";
  for (const auto& word : words) bytes += bulk(word);
  return bytes;
}

// Removes one list from the front of `bytes`, if a whole one is there.
inline std::optional<Words> take_words(std::string_view& bytes) {
  std::string_view rest = bytes;
  const auto take_length = [&rest](char mark) -> int64_t {
    const size_t end = rest.find("\r\n");
    if (!rest.starts_with(mark) || end == std::string_view::npos) return -1;
    const int64_t length = to_number(rest.substr(1));
    rest.remove_prefix(end + 2);
    return length;
  };
  const int64_t count = take_length('*');
  if (count < 0) return std::nullopt;
  Words words;
  while (std::ssize(words) < count) {
    const int64_t length = take_length('$');
    if (length < 0 || length > std::ssize(rest) - 2) return std::nullopt;
    words.emplace_back(rest.substr(0, length));
    rest.remove_prefix(length + 2);
  }
  bytes = rest;
  return words;
}

inline Words decode(std::string_view bytes) { return take_words(bytes).value_or(Words{}); }

}  // namespace raft_server
