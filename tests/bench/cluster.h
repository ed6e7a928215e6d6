// Starts the servers that `bin/bench node` measures, and prints that benchmark's results.
#pragma once

#include <sched.h>

#include <chrono>
#include <expected>
#include <map>
#include <string>
#include <vector>

#include "harness/base/command.h"
#include "harness/base/scratch.h"
#include "harness/report/terminal.h"
#include "tests/bench/load.h"

namespace harness::bench {

template <typename T>
using Result = std::expected<T, std::string>;
using Clock = std::chrono::steady_clock;

constexpr int kNodes = 3;
constexpr int kConnections = 50;

struct Server {
  Subprocess process;
  pid_t pid = 0;
  std::vector<std::string> argv;
};
Result<Server> start_server(const std::vector<std::string>& argv, const std::filesystem::path& log);

// One server, or several that belong together, on ports of 127.0.0.1.
struct Servers {
  std::vector<int> ports;
  std::vector<Server> processes;  // the nodes' processes, or the one redis-server
  std::vector<Server> beneath;    // the Redis servers in which the nodes store their data, if any

  double cpu() const;     // seconds of processor time that all these servers have used
  double memory() const;  // the resident memory of `processes`, in bytes
};

Result<Servers> redis(const Scratch& scratch, bool synced);

enum class Storage { kMemory, kLmdb, kRedis };
// Starts nodes with N=3 R=2 W=2, and returns when each node sees all others as up. `data` is their data folder; by
// default it is in the scratch directory. `sheds` turns on load shedding. Leave it off for redis-benchmark, which exits
// at the first -BUSY reply. `program`, if given, is run instead of this build's dynamo-node. Every node gets `flags`.
Result<Servers> nodes(const Scratch& scratch, Storage storage, int count = kNodes, const std::string& data = "",
                      bool sheds = false, const std::string& program = "", const std::vector<std::string>& flags = {});

struct Rates {
  double set = 0;
  double get = 0;
};
// Runs one redis-benchmark per port, with the clients divided among them, and returns the total rates.
Result<Rates> redis_benchmark(const Scratch& scratch, const Servers& servers, int pipeline, int requests,
                              int keys = 100'000);

// The counters that a node reports in DEBUG STATS, by name.
std::map<std::string, double> stats_of(int port);
// The sum of one counter of DEBUG STATS over all nodes.
double sum_of(const Servers& nodes, const std::string& counter);

// Pins the nodes to one half of the processors and the clients to the other half, so that generating load does not slow
// the nodes.
class Apart {
 public:
  Apart();
  ~Apart();
  Apart(const Apart&) = delete;
  Apart& operator=(const Apart&) = delete;

  // Moves this thread, and the processes that it starts from now on, to the processors of the nodes or of the clients.
  void on_nodes_side() const;
  void on_clients_side() const;
  std::string describe() const;

 private:
  cpu_set_t all_{};
  cpu_set_t halves_[2] = {};
};

// Writes each key that the load `plan` uses once, so that the measurement does not begin on an empty store.
Result<void> fill(LoadPlan plan);

double median(std::vector<double> values);

class Table {
 public:
  explicit Table(Terminal& terminal) : terminal_(terminal) {}
  void line(const std::string& what, const std::string& figure, const std::string& remark = "");
  void goal(const std::string& what, double ratio, double least);
  void text(const std::string& line);

 private:
  Terminal& terminal_;
};

// ---- Benchmarks that are implemented in other files

// Measures how the operations per CPU second change as nodes are added. It also reports how many concurrent requests
// each node needs to stay efficient.
Result<void> efficiency(const Scratch& scratch, Table& table, Terminal& progress, int rounds);
// Compares this build's node with another version of it.
Result<void> versions(const Scratch& scratch, Table& table, Terminal& progress, const std::string& other, int rounds);
// Measures the bytes that nodes exchange to refill a lost disk, and to catch up after an outage.
Result<void> repair(const Scratch& scratch, Table& table, Terminal& progress, uint64_t keys);
// Measures short requests that concern much data or many timers, on nodes with a cap on their memory.
Result<void> costs(const Scratch& scratch, Table& table);
// Sends three times the load that the nodes can handle, from clients that do not wait for answers.
Result<void> overload(const Scratch& scratch, Table& table, Terminal& progress, std::chrono::milliseconds length);

}  // namespace harness::bench
