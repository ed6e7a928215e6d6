// Handles ctrl-C, `kill` and a closed terminal. The first signal asks the run to heal, stop, and report what it saw.
// The second ends this process at once; the hosts notice that and end every node.
#pragma once

#include <string>

namespace harness {

// While an object exists, it handles SIGINT, SIGTERM and SIGHUP, and SIGPIPE is ignored. Only one may exist at a time.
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
