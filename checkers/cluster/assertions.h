// The checker `assertions`, for what a store says about itself: its assertions, lines in its log, and its integrity
// check. It also reports what the invariants and the scenario of a run have found.
#pragma once

#include <string>

#include "checkers/history.h"

namespace checkers {

struct CheckerInput;
struct Result;

// The value of a record kAssertionRecord (docs/reference/files.md).
struct Assertion {
  enum class State {
    kAwaited,  // it should be reached in some run, but not in each
    kReached,
    kFailed,
    kUndecided,  // it could not be evaluated
    // These two are about a file of an SDK, which `name` names.
    kEmptyFile,
    kUnreadableFile,  // `details` has the first text that could not be read
  };
  enum class Source { kStore, kInvariant, kScenario };
  std::string name;
  State state = State::kAwaited;
  std::string process = {};  // a node, a sidecar, or "client"
  std::string details = {};
  Source source = Source::kStore;
  std::string message = {};  // if one name stands for several checks: which failed, in words that every run has

  std::string signature() const { return message.empty() ? name : name + ": " + message; }
  Value to_value() const;
  static Assertion in(const Value& value);
};

// "n1 fails the assertion …" if the event says so, and otherwise "".
std::string failed_assertion_in(const Event& event);

bool has_assertions(const CheckerInput& input);
Result check_assertions(const CheckerInput& input);

}  // namespace checkers
