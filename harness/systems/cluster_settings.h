// The settings of a run that concern the store.
#pragma once

#include <any>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace harness {

struct ClusterSettings {
  // For the built-in store, the user sets the following fields. For other stores they stand for what the store
  // declares, and the checkers get that declaration instead (settings/guarantees.cc).
  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  // "sloppy" or "strict" quorums, or "lin" (linearizable). The mode "lin" uses majorities, whatever quorums are set.
  std::string mode = "sloppy";
  // If true, a register has one value instead of siblings. In mode lin, a register always has one value.
  bool plain = false;
  std::string merge = "observed-remove";
  // "object" keeps a cart under one key; "segregated" uses one key for each item of a cart.
  std::string cart_layout = "object";
  std::string storage = "lmdb";  // "memory" means that a killed node loses its data
  std::string isolation;         // the isolation level that transactions must meet; empty: strict-serializable
  std::string conflicts;         // "last-write-wins" if another store declares that its clocks choose between writes
  std::optional<int> survives_lost_disks;  // as a target file declares it
  bool survives_power_loss = true;         // as a target file declares it
  // Where N, R and W of another store come from. Unless its target file names them, N is the number of nodes.
  enum class Quorums { kByMode, kMajorities, kNamed } quorums = Quorums::kByMode;

  std::vector<std::string> program;  // the command line of the user's own node program, if the store runs one
  int spares = 0;                    // how many hosts, at the end of the list, join the cluster only later
  uint64_t seed = 0;
  std::chrono::milliseconds request_timeout{1000};
  std::any own;  // settings that only one store understands, such as DynamoSettings

  bool one_value() const { return plain || mode == "lin"; }
};

inline int majority(int replicas) { return replicas / 2 + 1; }

}  // namespace harness
