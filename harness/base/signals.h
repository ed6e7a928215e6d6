// Handles ctrl-C, `kill` and a closed terminal. The first signal asks the run to heal its faults, stop, and report what
// it saw. A second signal ends this process at once; the hosts notice that and end every node.
#pragma once

#include <string>

namespace harness {

// While a Signals object exists, it handles SIGINT, SIGTERM and SIGHUP, and SIGPIPE is ignored. Only one such object
// may exist at a time.
class Signals {
 public:
  Signals();
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  static bool interrupted();
  static std::string name();  // the name of the first signal that came, such as "SIGINT"; empty if none came
};

}  // namespace harness
