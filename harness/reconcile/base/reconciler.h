// The interface to the CRDT under test: the code that updates, merges and reads the state of one key. It answers the
// requests of docs/reference/reconcilers.md. It is implemented by a C++ type (adapter.h), or by any program that reads
// and writes lines of JSON (reconcile_command/reconcilers.h).
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace harness::reconcile {

using Json = nlohmann::json;

// States and deltas are JSON texts from earlier answers, which only the reconciler understands. The state before the
// first write is "null".
struct Request {
  std::string_view op;
  std::string_view kind;
  const Json* fields = nullptr;    // "op" with the further fields, such as those of an update; null if there are none
  std::string_view state = {};     // empty if the request is for a live replica
  std::string_view replica = {};   // the name of that live replica
  std::string_view argument = {};  // the state to merge or to load, or the delta to apply
  std::string_view ancestor = {};  // of the two states of a three-way merge
  const Json* setting = nullptr;   // of the history; null if the type lists no settings
  std::string_view holder = {};    // the actor whose state it is; this is no part of the protocol
};
std::string to_text(const Request& request);        // the line that a program gets
std::string to_brief_text(const Request& request);  // for messages; it leaves out states

struct Answer {
  Json fields = {};
  std::string state = {};  // empty if the answer has none
  std::string delta = {};
  size_t bytes = 0;  // of the request and the answer together, if they were sent as text
};

// What a program left behind when it failed to answer.
struct Remains {
  std::string signal = {};  // that ended it, such as "SIGABRT"
  std::optional<int> exit_code = {};
  std::string errors = {};  // what it wrote to standard error after its last answer
};

struct NoAnswer {
  std::string reason;   // names the program and the request
  std::string symptom;  // as Failure::symptom
  bool timed_out = false;
  Remains remains = {};
};

class Reconciler {
 public:
  virtual ~Reconciler() = default;
  // After an error the next request goes to a new process.
  virtual std::expected<Answer, NoAnswer> ask(const Request& request) = 0;
  // The answer to {"op":"describe"}, or null from a program that does not know this request.
  virtual Json describe() = 0;
  // True if describe() is null only because the answer did not come before the timeout, or before a stop.
  virtual bool description_is_late() const { return false; }

  // No state or delta from before this call is used again.
  virtual void begin_history() {}
  // Follows the last request of a history, and the last call that shows one of its states.
  virtual std::expected<void, NoAnswer> end_history() { return {}; }
  // A state or a delta of the current history as JSON text for reports, or "" if it cannot be shown.
  virtual std::string show_state(const std::string& state) const { return state; }
  virtual std::string show_delta(const std::string& delta) const { return delta; }

  struct Manner {
    bool quiet = false;      // the program's standard error is not passed on
    bool impatient = false;  // the timeout is cut to a few times the slowest answer so far
  };
  // Sends the next request to a new process, if the reconciler has processes.
  virtual void restart(Manner /*manner*/) {}
  // What its running processes have used, plus the timeouts that it has waited for. Processes that have ended count as
  // children of this one.
  virtual std::chrono::nanoseconds processor_time() const { return {}; }
  // A reconciler that runs the code under test only in forked children (isolated.h) calls `work` in one, and returns
  // true. The caller must then repeat the last history of `work`, and gets the answers that the child got.
  virtual bool rehearse(const std::function<void()>& /*work*/) { return false; }
};

}  // namespace harness::reconcile
