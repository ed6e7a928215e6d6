// The settings of a run that concern the store.
#pragma once

#include <any>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace harness {

struct ClusterSettings {
  // These fields say what the checkers may expect of the store, and are recorded in the history (docs/files.md). The
  // user chooses them for the built-in store. For other stores they are derived from what the store promises.
  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  // "sloppy", "strict" or "lin". The mode "lin" uses majorities, whatever quorums are set.
  std::string mode = "sloppy";
  // If true, a register has one value instead of siblings. In mode lin, a register always has one value.
  bool plain = false;
  std::string merge = "observed-remove";
  // "object" keeps a cart under one key; "segregated" uses one key for each item of a cart.
  std::string cart_layout = "object";
  std::string storage = "lmdb";  // "memory" means that a killed node loses its data
  std::string isolation;         // the model promised to transactions; empty: strict-serializable

  std::vector<std::string> program;  // the user's node and its arguments, for stores that run one
  int spares = 0;                    // the number of hosts, at the end of the list, whose nodes join later
  uint64_t seed = 0;
  std::chrono::milliseconds request_timeout{1000};
  std::any own;  // settings that only one store understands, such as DynamoSettings

  bool one_value() const { return plain || mode == "lin"; }
};

inline int majority(int replicas) { return replicas / 2 + 1; }

}  // namespace harness
