// In a run with membership changes, polls each node for its routing table and records every new table in the history. A
// checker then verifies that no two nodes had different tables in the same epoch.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/base/recorder.h"
#include "harness/systems/connection.h"
#include "harness/systems/system.h"

namespace harness {

class Tables {
 public:
  // `changing` tells whether the harness is making a node join or leave.
  Tables(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, Recorder& recorder,
         std::function<bool(const std::string& node)> changing);
  ~Tables() { stop(); }
  Tables(const Tables&) = delete;
  Tables& operator=(const Tables&) = delete;

  void start();  // polls until stop()
  void stop();

 private:
  struct Look {  // the state kept for one node
    std::string node;
    std::unique_ptr<Connection> client;
    bool awaited = false;
    std::string told = {};  // the epoch and digest that the node last reported
  };
  void poll();
  void ask(Look& look);
  void note(Look& look, const Reply& reply);

  Loop& loop_;
  Connector& connector_;
  const System& system_;
  const std::vector<Host>& hosts_;
  Recorder& recorder_;
  const std::function<bool(const std::string&)> changing_;
  std::vector<Look> looks_;
  Timer timer_;
  SteadyClock::time_point asked_;  // the time of the last poll
  SteadyClock::time_point busy_;   // the last time that members were changing, or that a node had a new table
};

}  // namespace harness
