// What the clients of a run do, and when: drawn from a workload at a given rate, or listed in a schedule. A client has
// one operation open at a time, so an operation that falls due while another is open is delayed.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/pacing.h"
#include "nemesis/schedule.h"
#include "workloads/workload.h"

namespace harness {

class Operations {
 public:
  virtual ~Operations() = default;
  // Called once, before all other methods. Times count from `start`.
  virtual void begin(SteadyClock::time_point start) = 0;
  // When the next operation of this client is due, or nothing if it has no more.
  virtual std::optional<SteadyClock::time_point> due(int client, SteadyClock::time_point now) = 0;
  // The next operation of a client, and the node to send it to first.
  struct Next {
    workloads::Operation operation;
    size_t node = 0;
    bool named = false;  // a schedule names the node, so routing must not override it
  };
  virtual Next next(int client, int64_t process) = 0;
  // Returns a read to send right behind the operation `sent`, without waiting for the answer to `sent`. Returns nothing
  // if there is no such read.
  virtual std::optional<workloads::Operation> behind(int client, int64_t process, const workloads::Operation& sent) = 0;
};

// Client i talks to node i mod nodes, as a user in one data centre would, at random moments (pacing.h). The first
// client begins at once, which shows that the cluster answers.
class DrawnOperations : public Operations {
 public:
  struct Options {
    int clients = 10;
    size_t nodes = 5;
    double rate = 200;  // operations a second of all clients together; 0: as fast as they are answered
    uint64_t seed = 0;
    // Moments are rounded up to whole milliseconds: a schedule can then tell exactly when each operation was sent.
    bool whole_milliseconds = false;
    int send_ahead = 0;  // percent of the additions that are followed by a pipelined read of their key
  };
  DrawnOperations(workloads::Workload& workload, const Options& options);
  void begin(SteadyClock::time_point start) override;
  std::optional<SteadyClock::time_point> due(int client, SteadyClock::time_point now) override;
  Next next(int client, int64_t process) override;
  std::optional<workloads::Operation> behind(int client, int64_t process, const workloads::Operation& sent) override;

 private:
  struct Client {
    workloads::Random random;
    SteadyClock::time_point due;  // when the client's newest operation was due
    bool began = false;
  };
  workloads::Workload& workload_;
  const Options options_;
  const Pacer pacer_;
  SteadyClock::time_point start_;
  std::vector<Client> clients_;
};

// The operations that a schedule lists. A line of process pN belongs to client N mod clients.
class ListedOperations : public Operations {
 public:
  // `nodes` are the names of all nodes. A line that names no node goes to its client's own node.
  ListedOperations(workloads::Workload& workload, const std::vector<nemesis::OperationEvent>& lines, int clients,
                   std::vector<std::string> nodes);
  void begin(SteadyClock::time_point start) override { start_ = start; }
  std::optional<SteadyClock::time_point> due(int client, SteadyClock::time_point now) override;
  Next next(int client, int64_t process) override;
  std::optional<workloads::Operation> behind(int client, int64_t process, const workloads::Operation& sent) override;

 private:
  workloads::Workload& workload_;
  const std::vector<std::string> nodes_;
  SteadyClock::time_point start_;
  std::vector<std::deque<nemesis::OperationEvent>> left_;  // for each client, the lines that it has not sent yet
};

}  // namespace harness
