// Asks the nodes, while members come and go, which routing table each has, and puts every one that a node had not told
// of before into the history: nodes must not have two different ones of one epoch.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/recorder.h"
#include "harness/systems/connection.h"
#include "harness/systems/system.h"

namespace harness {

class Tables {
 public:
  Tables(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, Recorder& recorder);
  ~Tables() { stop(); }
  Tables(const Tables&) = delete;
  Tables& operator=(const Tables&) = delete;

  void start();  // from now on, all the time
  void stop();

 private:
  struct Look {  // at one node
    Look(Tables& tables, const Host& host)
        : node(host.name),
          client(tables.connector_.connect(host, {}, 0)),
          again(tables.loop_, [this, &tables] { tables.ask(*this); }) {}
    const std::string node;
    const std::unique_ptr<Connection> client;
    Timer again;
    std::string told;  // last
  };
  void ask(Look& look);
  void note(Look& look, const Reply& reply);

  Loop& loop_;
  Connector& connector_;
  const System& system_;
  const std::vector<Host>& hosts_;
  Recorder& recorder_;
  std::vector<std::unique_ptr<Look>> looks_;
};

}  // namespace harness
