// A cluster of real nodes that stays up in its own namespaces, with a local port that leads to each node.
#pragma once

#include <string>
#include <vector>

#include "tests/system/program.h"

namespace system_test {

class StandingCluster {
 public:
  // `more` has additional arguments for `harness run`.
  explicit StandingCluster(const std::vector<std::string>& more = {});
  ~StandingCluster();  // stops the cluster, and checks that no process is left
  StandingCluster(const StandingCluster&) = delete;
  StandingCluster& operator=(const StandingCluster&) = delete;

  const Workshop& workshop() const { return workshop_; }
  // The local ports of n1, n2, … Empty if the cluster did not start.
  const std::vector<std::string>& ports() const { return ports_; }
  // Sends a command to the node with redis-cli, and returns the output.
  std::string cli(size_t node, std::vector<std::string> words) const;
  int64_t stat(size_t node, const std::string& name) const;  // a counter from the node's INFO
  pid_t pid(size_t node) const;

 private:
  Workshop workshop_;
  Background run_;
  std::vector<std::string> ports_;
};

}  // namespace system_test
