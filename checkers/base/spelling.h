// What the names of operations and fields in other people's histories mean.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/names.h"

namespace checkers {

// "putIfAbsent", "PUT_IF_ABSENT" and "put-if-absent" have the words put, if, absent.
std::vector<std::string> words_in_name(std::string_view name);
// True if one of the words in `name` is in `list` (see is_word_of).
bool has_word_of(std::string_view name, std::string_view list);

enum class KeyValueVerb { kGet, kPut, kDelete, kAppend, kCas, kPutIfAbsent };
std::optional<KeyValueVerb> key_value_verb(std::string_view f);

}  // namespace checkers
