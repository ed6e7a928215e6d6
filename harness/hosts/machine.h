// The basic operations that the harness performs on a machine. All faults on real hosts (faults/) are built from them,
// so a new kind of host only has to provide a Machine for each node. Wherever an agent (agent/agent.h) can be reached
// through two descriptors, that is:
//
//   auto link = std::make_shared<AgentLink>(Channel(in, out), std::nullopt, [](auto) { return "n1 is gone"; });
//   RealHosts hosts({{host, std::make_shared<AgentMachine>(link, host.name, folder)}}, "one container");
//
// All methods may be called from any thread. Paths refer to the machine's file system.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <utility>
#include <vector>

namespace harness {

struct ProcessEnd {
  std::string host;  // the process's name: the host's name for a node, storage_of(host) for a storage server
  int code = 0;
  int signal = 0;
  bool expected = false;  // the process was ended by a signal that the harness sent
  std::string why = {};   // an explanation for the history, if the process exceeded a limit or its machine was lost
  // True if the harness lost contact with the machine, or one of its own helper programs there died. Such an end is not
  // a failure of the store under test.
  bool lost = false;
  std::string function = {};  // in which it made a bad memory access or the like, if the hosts can see that
  int64_t log_size = -1;      // at its end, if the hosts know that; a new process may have added to the log since
};

class Machine {
 public:
  template <typename T>
  using Result = std::expected<T, std::string>;
  using Words = std::vector<std::string>;
  enum class Signal { kPause, kResume, kTerminate, kKill };
  // Who accepts connections at a node's address: nobody, the node, its storage server or sidecar, or a process that the
  // harness has not started.
  enum class Listener { kNone, kNode, kStorage, kOther };

  static constexpr std::chrono::seconds kRunLimit{120};
  static constexpr size_t kLargestPiece = 1 << 20;  // the most bytes that one fetch() returns

  virtual ~Machine() = default;

  // Returns the folder on this machine in which the run keeps its files.
  virtual std::string folder() const = 0;

  // ---- Long-lived processes. Each has a name that is unique in the run. Operations also affect its descendants.

  // Returns after exec. The process reads /dev/null, and its output is appended to NAME.log in folder(). An argv[0]
  // without a slash is searched on the machine's PATH.
  virtual Result<void> start(const std::string& process, const Words& argv) = 0;
  // Sends a signal, and returns how many processes received it (0 if none is running). With kPause, it waits until the
  // processes have stopped. With kTerminate and kKill it does not wait, so that the caller can kill processes on
  // several machines at the same time.
  virtual Result<uint64_t> signal(const std::string& process, Signal signal) = 0;
  // Waits up to `grace` for the process to end, then kills it and its descendants. Returns when all of them are gone.
  virtual Result<void> finish(const std::string& process, std::chrono::milliseconds grace) = 0;
  // 0 if the process does not run. After kTerminate it runs until its last descendant has ended.
  virtual Result<pid_t> pid(const std::string& process) = 0;
  // The processes that have ended since the last call.
  virtual std::vector<ProcessEnd> reap() = 0;

  // ---- Commands and files

  // Runs a command to its end, for at most kRunLimit, and returns its output. An exit code other than 0 is an error.
  virtual Result<std::string> run(const Words& argv, const std::string& input = "") = 0;
  // Replaces or creates a file, and the folders above it.
  virtual Result<void> put(const std::string& path, const std::string& content, bool executable = false) = 0;
  // Returns up to kLargestPiece bytes of a file, starting at `offset`. Returns "" at the end of the file, or if there
  // is no such file.
  virtual Result<std::string> fetch(const std::string& path, uint64_t offset) = 0;

  // ---- The network, as this machine's node sees it

  virtual Result<Listener> listener(const std::string& ip, uint16_t port) = 0;
  // As in agent/network.h.
  using Routes = std::vector<std::pair<std::string, std::string>>;
  virtual Result<std::vector<int>> try_routes(const Routes& routes, uint16_t port, std::chrono::milliseconds limit) = 0;
};

}  // namespace harness
