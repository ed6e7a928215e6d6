// The subreaper is a supervising process. It sits between the process that owns a Subprocess (subprocess.h) and the
// started program.
//
//   owner ── subreaper ─┬─ program ── its children …
//                       └─ orphans of the program's descendants
//
// The subreaper adopts orphans (PR_SET_CHILD_SUBREAPER), so no descendant of the program can leave its tree, not by a
// new session and not by a double fork. It kills the whole tree when the owner shuts down the socket between them, when
// the owner dies, and when the tree uses too much memory. It ends when the tree is empty.
//
// The subreaper is forked from a process that may have threads, so it neither allocates memory nor takes locks, except
// to confine a program (confinement.h). It blocks all signals and has its own process group, so that it survives a
// signal to the owner's group and can clean up.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <cstdint>
#include <functional>

#include "harness/base/subprocess.h"

namespace harness {

// A message from the subreaper to its parent. It is sent:
// 1. when the program has started or failed to start;
// 2. when the program has ended;
// 3. if the program's leftover children are later killed for using too much memory. This overrides message 2.
struct SubreaperReport {
  enum class Step : int32_t { kFork, kNamespace, kExec };
  pid_t program = 0;
  int32_t error = 0;  // errno of the step that failed; 0: the program has started
  Step step = Step::kFork;
  int32_t status = 0;        // the status of the ended program, as waitpid(2) reports it
  uint64_t killed = 0;       // 1 if the subreaper killed the program, or (over the memory limit) its children
  uint64_t used_bytes = 0;   // the memory in use, if the processes were killed for using too much
  uint64_t limit_bytes = 0;  // 0: no limit
};

// The arguments for the subreaper. They are prepared before the fork.
struct SubreaperOrders {
  const Subprocess::Options& options;
  char* const* argv = nullptr;  // the arguments of the program to execute
  char* const* environment = nullptr;
  const std::function<int()>* function = nullptr;  // if set, this is called instead of executing a program
  sigset_t signal_mask = {};                       // the mask under which `function` runs
  pid_t owner = 0;
  int socket = -1;
};

// Turns this process into the subreaper, which supervises a program. Call it right after fork(), with all signals
// blocked. The subreaper exits with 0 if none of its descendants is left, else with 1.
[[noreturn]] void run_subreaper(const SubreaperOrders& orders) noexcept;

}  // namespace harness
