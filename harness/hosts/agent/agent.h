// The agent executes the operations of a Machine (machine.h) for the harness, which is at the other end of a channel.
// All local hosts share one agent, the namespace host. Each host that is reached by ssh has its own agent.
//
// A request is a verb, the name of a machine, and arguments. The answer is {"ok", VALUE} or {"error", REASON}.
//
//   start  MACHINE PROCESS ARG…                      run    MACHINE INPUT ARG…              ok OUTPUT
//   signal MACHINE PROCESS SIGNAL         ok COUNT   put    MACHINE PATH OFFSET MODE BYTES
//   finish MACHINE PROCESS MILLISECONDS              fetch  MACHINE PATH OFFSET             ok BYTES
//   pid    MACHINE PROCESS                ok PID     clocks MACHINE                         ok "STEADY WALL" (ns)
//
// After this one, Landlock lets the machine's nodes write only in the agent's folder and in the given paths:
//
//   confine MACHINE PATH…
//
// These try the machine's network (network.h, listeners.h):
//
//   addresses MACHINE                                        ok "ADDRESS…"
//   listen    MACHINE ADDRESS PORT                           until: unlisten MACHINE
//   connect   MACHINE PORT MILLISECONDS (FROM TO)…           ok "ERRNO…"
//   listener  MACHINE ADDRESS PORT                           ok LISTENER
//
// Before or between answers, the agent reports process exits: {"ended", PROCESS, CODE, SIGNAL, EXPECTED, WHY}.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "harness/base/subprocess.h"
#include "harness/hosts/agent/channel.h"

namespace harness {

struct AgentSetup {
  struct Place {
    int network_namespace = -1;  // the machine's network namespace; -1: the agent's own
    int listen_fd = -1;          // a listening socket that the machine's node inherits
    int mount_namespace = -1;    // for the node and its storage server, but not for the harness's own programs
    // Subprocess::Options::before_exec for the same two; it gets their command.
    std::function<bool(const std::vector<std::string>&)> before_exec = [](const auto&) { return true; };
  };
  std::map<std::string, Place> machines;  // by name
  std::string folder;                     // for the logs of processes
  ProcessLimits limits = {};              // of each process with its descendants
  Channel::Timeout lease = {};            // the harness counts as gone after this much silence
  int stop_fd = -1;                       // the agent stops when this descriptor is readable
  // Translates a process id into the id that the harness sees.
  std::function<pid_t(pid_t)> outside_pid = [](pid_t pid) { return pid; };
};

// True for the command of a node that first mounts its faulty disk.
bool mounts_faulty_disk(const std::vector<std::string>& argv);

// Answers requests until the harness is gone. Returns when all processes that it started are gone too.
void serve_harness(const Channel& channel, const AgentSetup& setup);

}  // namespace harness
