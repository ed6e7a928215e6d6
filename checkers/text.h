// Words that keep their references to the history, so that each output can present those in its own way.
//
//   Text("{A} returned {} at {}.\nNobody wrote that.", read.result(), moment(read.returned))
//
// A `const char*` is a pattern: {} or {0} is an argument, {A} is the operation that a proof calls A, and a line break
// ends a step of the proof. Anything else is data, and is never interpreted.
#pragma once

#include <concepts>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/value.h"

namespace checkers {

class Text {
 public:
  enum class Kind : uint8_t {
    kWords,
    kValue,   // as JSON, shortened
    kName,    // "A"
    kOwner,   // "process 3's", for the operation that begins at `event`
    kPeriod,  // "events 4 and 7, 0.100 s to 0.200 s", for the operation that begins at `event`
    kMoment,  // "event 7"
    kFault,   // "kill of n1 at 0.300 s (event 9)"
    kBreak,   // between two steps
  };
  struct Part {
    Kind kind = Kind::kWords;
    std::string text;
    int64_t event = -1;
  };

  template <size_t kArguments>
  struct Pattern {
    consteval Pattern(const char* pattern) : text(pattern) {
      size_t next = 0, used = 0;  // a bit for each argument
      for (; *pattern != '\0'; ++pattern) {
        if (*pattern == '{' && (pattern[1] < 'A' || pattern[1] > 'Z'))
          used |= size_t{1} << (pattern[1] == '}' ? next++ : pattern[1] - '0');
      }
      if (used + 1 != size_t{1} << kArguments) pattern_and_arguments_differ();
    }
    static void pattern_and_arguments_differ() {}  // not constexpr, so the compiler reports a call
    const char* text;
  };

  Text() = default;
  Text(const char* pattern);
  Text(std::string_view words);
  Text(const std::string& words) : Text(std::string_view(words)) {}
  Text(const Value& value);
  Text(std::integral auto number) : Text(std::to_string(number)) {}
  Text(Kind kind, std::string text, int64_t event = -1);
  template <typename First, typename... More>
  Text(Pattern<1 + sizeof...(More)> pattern, const First& first, const More&... more) {
    expand(pattern.text, {Text(first), Text(more)...});
  }

  Text& operator+=(const Text& more);
  friend Text operator+(Text text, const Text& more) { return text += more; }
  bool empty() const { return parts.empty(); }
  std::string str() const;

  std::vector<Part> parts;

 private:
  void expand(std::string_view pattern, std::initializer_list<Text> arguments);
};

Text moment(int64_t event);
Text letter(size_t number);  // the name of an operation of a proof, counted from 0
Text joined(const std::vector<Text>& texts, const Text& separator = ", ");

}  // namespace checkers
