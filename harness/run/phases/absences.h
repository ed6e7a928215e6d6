// The stops of a tour (tour.h): cuts one node off from the others and from the clients, and writes until the store
// accepts that. The writes are ordinary operations of the history. They go to new keys, so that they overwrite no
// evidence.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/run/context.h"

namespace harness {

class Absences {
 public:
  struct Stop {
    std::optional<size_t> away;         // nodes are positions among the hosts
    std::optional<size_t> accepted_by;  // the node that acknowledged a write, after any redirects
    checkers::Map errors = {};          // by node: why its last write failed
  };

  explicit Absences(RunContext& run);

  // Writes while all nodes are connected, for as long as the store may take to start.
  Stop without_nobody();
  // The node stays away until the next call. A stop fails only if the whole cluster has first had its time to start,
  // and the other nodes have then had that time again.
  Stop without(size_t node);
  void bring_back();

  // The node that leads after this successful stop, if the target file can tell.
  std::optional<size_t> leader_after(const Stop& stop);
  // `allowed` says why a failed stop is no violation.
  void record(const Stop& stop, const std::string& allowed = "");

  const std::vector<size_t>& members() const { return members_; }
  const std::string& name_of(size_t node) const { return run_.environment.hosts.hosts()[node].name; }

 private:
  void take_away(size_t node);
  Stop write_within(Millis time, std::optional<size_t> away);
  void write_through_each(Stop& stop);

  RunContext& run_;
  const Millis limit_ = run_.system.traits().starts_within;
  Millis patience_;  // for a first try; it grows with the longest stop so far
  std::vector<size_t> members_;
  int rounds_ = 0;  // of writes
  workloads::Random random_{1};
};

}  // namespace harness
