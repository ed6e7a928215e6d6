#include "nemesis/crash_point.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>

namespace nemesis {
namespace {

struct CallWords {
  std::string_view name, present, past;
};
// In the order of CrashPoint::Call.
constexpr CallWords kCallWords[] = {{"write", "write to", "wrote to"}, {"sync", "sync", "synced"},
                                    {"rename", "rename", "renamed"},   {"unlink", "remove", "removed"},
                                    {"answer", "answer", "answered"},  {"send", "send to", "sent to"}};

std::string ordinal(int number) {
  const int last = number % 100 / 10 == 1 ? 0 : number % 10;
  return std::to_string(number) + (last == 1 ? "st" : last == 2 ? "nd" : last == 3 ? "rd" : "th");
}

}  // namespace

bool CrashPoint::matches(const CrashPoint& reached) const {
  return is_after == reached.is_after && call == reached.call &&
         (file.empty() || ::fnmatch(file.c_str(), reached.file.c_str(), 0) == 0);
}

std::expected<std::optional<CrashPoint>, std::string> take_crash_point(std::vector<std::string>& words) {
  const auto first = std::ranges::find_if(words, [](const auto& word) { return word == "before" || word == "after"; });
  if (first == words.end()) return std::nullopt;
  CrashPoint point{.is_after = *first == "after"};
  auto word = first + 1;
  if (word != words.end()) {
    std::from_chars(word->data(), word->data() + word->size(), point.nth);
    if (point.nth > 0 && *word == ordinal(point.nth)) ++word;
  }
  const auto* call = std::ranges::find(kCallWords, word == words.end() ? "" : *word++, &CallWords::name);
  if (call == std::end(kCallWords)) {
    return std::unexpected(fmt::format(
        "{0}: expected write, sync, rename, unlink, answer or send, as in \"{0} sync\" or \"{0} 3rd write wal/*\"",
        *first));
  }
  point.call = static_cast<CrashPoint::Call>(call - kCallWords);
  if (word != words.end() && !point.is_message()) point.file = *word++;
  if (word != words.end())
    return std::unexpected(
        fmt::format("expected the end of the line after \"{}\", but got \"{}\"", to_words(point), *word));
  if (point.file.starts_with('/') || point.file.starts_with("{data}"))
    return std::unexpected(fmt::format("\"{}\": name the file relative to the node's {{data}}", point.file));
  words.erase(first, words.end());
  return point;
}

std::string to_words(const CrashPoint& point) {
  return fmt::format("{} {}{}", point.is_after ? "after" : "before", point.nth > 1 ? ordinal(point.nth) + " " : "",
                     call_of(point));
}

std::string call_of(const CrashPoint& point) {
  return fmt::format("{}{}{}", kCallWords[static_cast<int>(point.call)].name, point.file.empty() ? "" : " ",
                     point.file);
}

std::string CrashSite::name() const {
  constexpr const char* kStages[] = {"", " during recovery", " during the first start"};
  return to_words({point.is_after, point.call, point.file}) + kStages[static_cast<int>(stage)];
}

std::string describe(const CrashPoint& point, const std::string& node) {
  const CallWords& words = kCallWords[static_cast<int>(point.call)];
  const std::string object = point.call == CrashPoint::Call::kAnswer ? "a client"
                             : point.call == CrashPoint::Call::kSend ? "another node"
                             : point.file.empty()                    ? "its disk"
                             : point.file == "."                     ? "its data folder"
                                                                     : point.file;
  return point.is_after ? fmt::format("just after {} {} {}", node, words.past, object)
                        : fmt::format("just before {} could {} {}", node, words.present, object);
}

std::string pattern_of_file(std::string_view file) {
  const auto is_letter = [](unsigned char each) { return std::isalpha(each) != 0; };
  std::string pattern;
  while (!file.empty()) {
    const size_t length = file.find_first_of("/.-_:");
    const std::string_view part = file.substr(0, std::max<size_t>(1, length));
    pattern += length == 0 || std::ranges::all_of(part, is_letter) ? part : "*";
    file.remove_prefix(part.size());
  }
  return pattern;
}

}  // namespace nemesis
