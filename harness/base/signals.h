// Handles ctrl-C, `kill` and a closed terminal. The first signal asks the run to undo its faults, stop, and report its
// results so far. A second signal ends this process at once; the processes that supervise the nodes notice that, and
// kill the nodes.
#pragma once

#include <string>

namespace harness {

// While a Signals object exists, it handles SIGINT, SIGTERM and, except under nohup, SIGHUP, and SIGPIPE is ignored.
// Only one such object may exist at a time.
class Signals {
 public:
  Signals();
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  // While such an object exists, a signal that has come already is set aside, so that short last work can be done. A
  // second signal still ends the process.
  struct LastWork {
    LastWork();
    ~LastWork();
    LastWork(const LastWork&) = delete;
    LastWork& operator=(const LastWork&) = delete;
  };

  static bool interrupted();
  static std::string name();  // the name of the first signal that came, such as "SIGINT"; empty if none came
};

// The name of a signal, for example "SIGABRT".
std::string signal_name(int signal);

}  // namespace harness
