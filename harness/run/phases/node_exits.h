// Records the end of each node's process, in whichever phase it comes, and decides whether it was a crash.
#pragma once

#include <map>
#include <string>

#include "harness/run/context.h"
#include "harness/run/phases/startup.h"

namespace harness {

class NodeExits {
 public:
  NodeExits(RunContext& run, Startup& startup) : run_(run), startup_(startup) {}

  void record(const ProcessEnd& end, std::string report);  // `report` is the node's crash report, or empty
  void expect_all() { stopping_ = true; }                  // the harness is about to stop the nodes
  int late_restarts() const { return late_restarts_; }     // how many crashes after the heal led to a restart

 private:
  void crashed(const ProcessEnd& end, const std::string& report);

  RunContext& run_;
  Startup& startup_;
  bool stopping_ = false;
  std::map<std::string, int> late_crashes_;  // by node
  int late_restarts_ = 0;
};

}  // namespace harness
