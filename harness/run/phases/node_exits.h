// Records the end of each node's process, in whichever phase it comes, and decides whether it was a crash.
#pragma once

#include <map>
#include <string>

#include <optional>
#include "harness/run/base/last_words.h"
#include "harness/run/context.h"
#include "harness/run/phases/startup.h"

namespace harness {

class NodeExits {
 public:
  NodeExits(RunContext& run, Startup& startup) : run_(run), startup_(startup) {}

  void record(const ProcessEnd& end, LastWords words);
  // A node that exits after `kill-at-start` is a finding, and no error of the set-up. If one has, the run goes on just
  // far enough to record it, and this returns true.
  bool take_crash_at_start();
  void record_crash_at_start();
  void expect_all() { stopping_ = true; }               // the harness is about to stop the nodes
  int late_restarts() const { return late_restarts_; }  // how many crashes after the heal led to a restart

 private:
  void crashed(const ProcessEnd& end, const std::string& report);
  bool is_supervised(const ProcessEnd& end) const;
  void restart_soon(const std::string& node);
  bool settles_anew(const std::string& node, int max_times);

  RunContext& run_;
  Startup& startup_;
  bool stopping_ = false;
  std::optional<checkers::NodeExit> crash_at_start_;
  std::map<std::string, int> late_crashes_;  // by node
  int late_restarts_ = 0;
  std::map<std::string, Timer> supervisors_;  // by node
  std::map<std::string, SteadyClock::time_point> exit_times_;
};

}  // namespace harness
