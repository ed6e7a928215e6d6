// Owns the environment of a session: real processes (real_testbed.h) or a simulated world (simulated_testbed.h).
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/run/environment.h"

namespace harness {

class Testbed {
 public:
  using OnExit = std::function<void(const ProcessEnd&)>;  // called on the loop for every process that ends

  virtual ~Testbed() = default;

  virtual Environment environment() = 0;
  // The log file of each process that has one, by the name that ProcessEnd uses.
  const std::map<std::string, std::filesystem::path>& logs() const { return logs_; }
  // Why a node crashed, if the testbed knows more than its log says.
  virtual std::optional<std::string> last_words(const std::string& /*node*/) { return std::nullopt; }

  // True if the run has used up its budget of work (harness/sim/budget.h). The run then ends, and is judged as far as
  // it came.
  virtual bool over_budget() const { return false; }
  // Why the nodes cannot run on this testbed at all, or empty. If there is a reason, the run ends without a verdict.
  virtual std::string refusal() const { return ""; }

  // Called after the last phase, while the nodes still run.
  virtual void after_phases() {}
  // Reports the processes that have already ended, calls `stopping`, and ends all others.
  virtual void stop_nodes(std::chrono::milliseconds grace, const std::function<void()>& stopping) = 0;
  // broken_rules() and closing_events() return records for the end of the history: rules that nodes broke, and counts
  // of messages.
  virtual std::vector<checkers::NodeExit> broken_rules() const { return {}; }
  virtual std::vector<checkers::Event> closing_events() { return {}; }

 protected:
  std::map<std::string, std::filesystem::path> logs_;
};

}  // namespace harness
