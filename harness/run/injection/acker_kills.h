// Implements the fault kill-ackers, which waits for the next acknowledged write and at once kills some of the nodes
// that acknowledged it. restart-ackers restarts those nodes. The history records an ordinary kill and an ordinary
// restart.
#pragma once

#include <string>
#include <vector>

#include "harness/run/injection/faults.h"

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
