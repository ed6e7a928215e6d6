// Shows each step of the nodes to the program of --invariants, and records the first violation that it reports.
#pragma once

#include <string>

#include "harness/run/base/recorder.h"
#include "harness/session/monitor_program.h"
#include "harness/settings/settings.h"

namespace harness {

class Invariants {
 public:
  Invariants(const RunSettings& settings, maelstrom::Cluster& cluster, Recorder& recorder);

  void check(const maelstrom::Step& step, const std::string& as_json);
  void finish();  // records which invariants were checked, and why the others were not
  bool is_violated() const { return is_violated_; }

 private:
  MonitorProgram program_;
  Recorder& recorder_;
  bool is_violated_ = false;
};

}  // namespace harness
