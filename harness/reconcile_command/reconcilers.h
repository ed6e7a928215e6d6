// The reconcilers that the command tests: the node's own merges, and programs.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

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
std::expected<std::unique_ptr<Reconciler>, std::string> make_program_reconciler(const std::vector<std::string>& argv,
                                                                                const ProgramOptions& options = {});

}  // namespace harness::reconcile
