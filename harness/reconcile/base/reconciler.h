// The interface to the CRDT under test: the code that updates, merges and reads the state of one key. It answers the
// requests of docs/guides/reconcile.md. It is implemented by the node's own code, or by any program that reads and
// writes lines of JSON.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness::reconcile {

using Json = nlohmann::json;

class Reconciler {
 public:
  struct NoAnswer {
    std::string reason;  // names the program and the request
    bool timed_out = false;
  };

  virtual ~Reconciler() = default;
  // `request` is JSON text; the answer is an object. After an error the next request goes to a new process.
  virtual tl::expected<Json, NoAnswer> ask(const std::string& request) = 0;
  // The answer to {"op":"describe"}, or null from a program that does not know this request.
  virtual Json describe() = 0;
  // True if describe() is null only because the answer did not come in time.
  virtual bool description_is_late() const { return false; }
  // Call this with true while many failures are expected, as in shrinking. A program's standard error is then
  // discarded, and the timeout is cut to a few times the slowest answer so far.
  virtual void expect_failures(bool /*expected*/) {}
};

std::unique_ptr<Reconciler> make_node_reconciler();

struct ProgramOptions {
  std::chrono::milliseconds timeout = std::chrono::seconds(10);  // how long to wait for the answer to one request
  // Checks that the program keeps no hidden state: requests are spread over two processes, which are restarted now and
  // then.
  bool pure = false;
  bool describes = true;                 // false: the program is not asked for its description
  std::function<bool()> cancelled = {};  // polled while waiting for an answer
};
// argv[0] is searched on PATH. The error says why the program cannot be started.
tl::expected<std::unique_ptr<Reconciler>, std::string> make_program_reconciler(const std::vector<std::string>& argv,
                                                                               const ProgramOptions& options = {});

}  // namespace harness::reconcile
