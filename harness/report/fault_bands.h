// The faults of a history as pictures show them: a band for each node and period in which a fault affected it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"

namespace harness {

struct FaultBand {
  std::string node;  // the affected node; empty: no particular node
  std::string kind;  // the name of the effect ("cut", "down", "paused" …), or "fault" if it is unknown
  const checkers::Event* from = nullptr;
  const checkers::Event* to = nullptr;  // the event that ends the band; null: the band lasts until the end
  std::string text;                     // for people: "in touch with n2"
  // The number of the node's side in a partition; sides are numbered from the largest. Empty if the cuts do not divide
  // the nodes into sides.
  std::optional<int> side = {};
};

// The nodes of the test record, then any others that faults name.
std::vector<std::string> nodes_of(const checkers::History& history);

// The bands of a history, in order of their beginning. A band lasts from the command that begins the fault until the
// command that ends it has finished.
std::vector<FaultBand> fault_bands(const checkers::History& history);

}  // namespace harness
