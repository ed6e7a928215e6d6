#include "checkers/base/spelling.h"

#include <algorithm>

namespace checkers {

std::vector<std::string> words_in_name(std::string_view name) {
  std::vector<std::string> words(1);
  bool after_small = false;
  for (const char c : name) {
    const bool capital = c >= 'A' && c <= 'Z', gap = std::string_view(" -_.:/?").find(c) != std::string_view::npos;
    if (gap || (capital && after_small)) words.emplace_back();
    if (!gap) words.back() += capital ? static_cast<char>(c - 'A' + 'a') : c;
    after_small = c >= 'a' && c <= 'z';
  }
  std::erase(words, "");
  return words;
}

bool has_word_of(std::string_view name, std::string_view list) {
  return std::ranges::any_of(words_in_name(name), [list](const std::string& word) { return is_word_of(word, list); });
}

std::optional<KeyValueVerb> key_value_verb(std::string_view f) {
  constexpr std::string_view kVerbs[] = {" get read ",
                                         " put write set ",
                                         " delete del remove ",
                                         " append ",
                                         " cas compareandset compareandswap ",
                                         " putifabsent setifabsent setnx "};
  const std::string name = folded(f);
  for (size_t verb = 0; verb < std::size(kVerbs); ++verb) {
    if (is_word_of(name, kVerbs[verb])) return static_cast<KeyValueVerb>(verb);
  }
  return std::nullopt;
}

}  // namespace checkers
