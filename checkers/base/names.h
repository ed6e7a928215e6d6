// Compares names in other people's histories, however they are spelt.
#pragma once

#include <string>
#include <string_view>

namespace checkers {

// Drops case, spaces and punctuation: "putIfAbsent", "PUT_IF_ABSENT" and "put-if-absent" become "putifabsent".
// Characters beyond ASCII stay.
inline std::string folded(std::string_view name) {
  std::string out;
  for (char c : name) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c & 0x80) != 0) out += c;
  }
  return out;
}

// `list` has a space on both sides of each word.
inline size_t find_word(const std::string& word, std::string_view list) { return list.find(" " + word + " "); }
inline bool is_word_of(const std::string& word, std::string_view list) {
  return find_word(word, list) != std::string_view::npos;
}

// Fields in which people record whether an operation succeeded.
inline constexpr std::string_view kOutcomeFields = " ok success succeeded status statuscode httpstatus ";

// Words in the names of fields that say by whom, where or when an operation was made.
inline constexpr std::string_view kBookkeepingWords =
    " acks addr address ahead around attempt attempts blind client comment conn connection coordinator debug "
    "description "
    "duration elapsed endpoint error exception final goroutine hints host hostname index ip latency leader level line "
    "logger metadata mode node note notes parents peer phase pid port process r region replica request req retries "
    "retry seq server session span step test thread tid time timestamp trace ts unnamed uuid w worker zone ";

// Words in the names of fields that surely matter: conditions, lifetimes and answers.
inline constexpr std::string_view kConditionWords =
    " version ver rev revision etag expect expected if prev previous old ttl live match lease expire expires expiry "
    "fence token nx xx found exists swapped applied result output ";

// True for a folded word by which programs print that they have no value.
inline bool says_null(const std::string& word) { return is_word_of(word, " nil null none "); }

// True for a folded error by which a store says that it has no such key.
inline bool says_not_found(const std::string& error) {
  return is_word_of(error,
                    " notfound keynotfound errnokey errnotfound errkeynotfound nosuchkey keydoesnotexist keyerror ");
}

}  // namespace checkers
