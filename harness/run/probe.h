// After the last fault: does every node carry out a write, and a read, of whatever key? Clients' own operations do not
// tell: during faults much may be refused, and final reads alone miss a node that refuses writes for ever.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/recorder.h"
#include "harness/run/roster.h"
#include "harness/systems/connection.h"
#include "harness/systems/system.h"

namespace harness {

class Probe {
 public:
  Probe(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, const Roster& roster,
        Recorder& recorder);
  ~Probe();
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;

  // Pumps the loop until every node of the roster has answered, or had its chances, or `stop` says so. Records how it
  // went, one record a node.
  void run(const std::function<bool()>& stop);

 private:
  struct Look {  // at one node
    Look(Loop& loop, Loop::Call next) : again(loop, std::move(next)) {}
    std::string node;
    std::unique_ptr<Connection> client;
    std::vector<Request> left;  // the next one last
    int tries = 0;              // of that
    int answered = 0;
    int asked = 0;
    std::string error;  // the last
    Timer again;
    bool done = false;
  };
  void next(Look& look);
  void record(const Look& look);

  Loop& loop_;
  Connector& connector_;
  const System& system_;
  const std::vector<Host>& hosts_;
  const Roster& roster_;
  Recorder& recorder_;
  std::vector<std::unique_ptr<Look>> looks_;
};

}  // namespace harness
