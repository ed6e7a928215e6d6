// Stops nodes as a service manager does: by SIGTERM, and by SIGKILL if they take too long.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/base/environment.h"
#include "harness/run/injection/faults.h"

namespace harness {

class Shutdown {
 public:
  // `done` is called when all nodes are gone, with the result of SIGTERM and the number of nodes that SIGKILL missed.
  // This object must live until then.
  using Done = std::function<void(const nemesis::Applied&)>;
  Shutdown(const Environment& environment, std::vector<std::string> nodes, std::chrono::milliseconds grace, Done done);

 private:
  void look();
  void kill(Hosts& hosts);

  const Environment& environment_;
  const std::vector<std::string> nodes_;
  const SteadyClock::time_point deadline_;
  Done done_;
  nemesis::Applied signalled_;
  bool any_runs_ = true;
  Timer timer_;
};

// Handles the action `terminate`. Later faults wait until its nodes are gone.
class Terminations : public FaultHandler {
 public:
  Terminations(Faults& faults, const Environment& environment, std::chrono::milliseconds grace)
      : faults_(faults), environment_(environment), grace_(grace) {}

  bool take(const nemesis::FaultEvent& fault) override;
  void stop() override {}
  bool idle() const override { return under_way_ == 0; }

 private:
  void finish(const nemesis::FaultEvent& fault, const nemesis::Applied& signalled);

  Faults& faults_;
  const Environment& environment_;
  const std::chrono::milliseconds grace_;
  int under_way_ = 0;
  std::optional<Shutdown> shutdown_;
};

}  // namespace harness
