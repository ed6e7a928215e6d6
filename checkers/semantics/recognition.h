// How a kind of data recognises an imported history: by the names of its operations, and by samples of their values.
// The names alone can mislead; a semaphore, for example, has the same operations as a lock.
#pragma once

#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"

namespace checkers {

struct Recognition {
  // If several kinds recognise a history, the strongest evidence wins.
  enum Evidence : uint8_t { kSimilarNames, kNames, kValues, kSteps, kRequests } evidence;
  std::string_view model;            // the name of an ImportedModel
  std::string misfit = {};           // how the values contradict that model, and which option overrides the guess
  std::string_view remark = {};      // continues the sentence that lists the names of the operations
  bool reads_have_argument = false;  // this is the misfit
};

// Within a history all values of an operation have the same shape, so the first one stands for the others.
class Samples {
 public:
  Samples(const History& whole, const std::vector<std::string_view>& seen)
      : history(whole), names(seen.begin(), seen.end()) {}

  bool has(std::string_view f) const { return names.contains(f); }
  bool has_only(std::initializer_list<std::string_view> allowed) const;

  // These return null if there is no such value.
  const Value& asked(std::string_view f) const;     // of the first invocation
  const Value& argument(std::string_view f) const;  // of the first invocation that has a value
  const Value& answered(std::string_view f) const;  // of the first successful completion that has a value

  const History& history;
  const std::set<std::string_view> names;  // of the clients' operations
};

// A recognition that fails because reads have an argument. `advice` continues the sentence.
Recognition with_unexpected_argument(Recognition recognition, std::string_view advice);

inline bool is_of_client(const Event& event) { return event.process != kNemesisProcess; }
// True if the invocation of a read has a real argument. Some programs pass 0, "" or [] as a mere placeholder.
bool asks_for_something(const Value& asked);
// True if both are lists, both are maps, both are strings, or both are none of these.
bool is_like(const Value& a, const Value& b);
std::string in_words(const Value& value);  // as JSON, shortened

}  // namespace checkers
