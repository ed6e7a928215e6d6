// A node's parsed reply to a client, or the absence of a reply.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace node::sim {

struct Answer {
  // The type of the reply. kNone means that the connection broke, or the time ran out, before a reply came.
  enum class Kind { kNone, kStatus, kError, kInteger, kBulk, kNull, kArray };
  Kind kind = Kind::kNone;
  std::string text;  // the text of a status, error or bulk reply
  int64_t number = 0;
  std::vector<Answer> elements;

  bool none() const { return kind == Kind::kNone; }
  bool error() const { return kind == Kind::kError; }
  bool ok() const { return !none() && !error(); }
  bool null() const { return kind == Kind::kNull; }
  // Whether the answer is an error with the given prefix, such as "UNAVAIL".
  bool is(std::string_view prefix) const;
  // Whether the outcome of the request is unknown.
  bool unknown() const { return none() || is("TIMEOUT"); }
  // The texts of an array's elements, from index `first` on.
  std::vector<std::string> texts(size_t first = 0) const;

  friend bool operator==(const Answer&, const Answer&) = default;
  friend bool operator==(const Answer& answer, std::string_view expected) {
    return (answer.kind == Kind::kBulk || answer.kind == Kind::kStatus) && answer.text == expected;
  }
  friend bool operator==(const Answer& answer, int64_t expected) {
    return answer.kind == Kind::kInteger && answer.number == expected;
  }
};

// Parses exactly one RESP reply. Any other text gives an Answer of kind kNone.
Answer parse_answer(std::string_view resp);
// Prints the answer as redis-cli does.
std::ostream& operator<<(std::ostream& out, const Answer& answer);

}  // namespace node::sim
