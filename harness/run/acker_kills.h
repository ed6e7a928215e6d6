// The actions kill-ackers and restart-ackers: some of the nodes that acknowledge the next write are killed at once. The
// history records the two actions as an ordinary kill and an ordinary restart.
#pragma once

#include <string>
#include <vector>

#include "harness/run/faults.h"

namespace harness {

class AckerKills : public FaultHandler {
 public:
  explicit AckerKills(Faults& faults) : faults_(faults) {}

  bool take(const nemesis::FaultEvent& fault) override;
  void acknowledged(const checkers::List& nodes, int64_t event) override;
  void stop() override { wanted_ = 0; }

 private:
  Faults& faults_;
  int wanted_ = 0;  // nodes to kill at the next acknowledgement
  std::vector<std::string> killed_;
};

}  // namespace harness
