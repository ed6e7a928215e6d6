// The program of --invariants or --scenario, which answers each line with one JSON object. Virtual time stands still
// meanwhile.
#pragma once

#include <memory>
#include <string>

#include "checkers/value.h"
#include "harness/base/line_program.h"
#include "harness/simulation/maelstrom/cluster.h"

namespace harness {

class MonitorProgram {
 public:
  // Starts `command`, which is the value of `flag`.
  MonitorProgram(std::string flag, const std::string& command, maelstrom::Cluster& cluster);

  // Returns null if the program has failed. The run then ends without a verdict.
  checkers::Value ask(const std::string& line);
  void reject(const std::string& why);  // ends the run likewise
  // The first line for either kind of program.
  std::string greeting(int clients) const;

 private:
  const std::string flag_;
  maelstrom::Cluster& cluster_;
  std::unique_ptr<LineProgram> program_;  // null after a failure
};

}  // namespace harness
