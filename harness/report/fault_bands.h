// Computes the fault bands that pictures of a history show. A band is a period in which one fault affected one node.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/injector/file_effect.h"
#include "harness/hosts/thread_stalls.h"

namespace harness {

struct FaultBand {
  std::string node;  // the affected node; empty: no particular node
  std::string kind;  // the name of the effect ("cut", "down", "paused" …), or "fault" if it is unknown
  const checkers::Event* from = nullptr;
  const checkers::Event* to = nullptr;  // the event that ends the band; null: the band lasts until the end
  std::string text;                     // for people: "reaches n2"
  // Which side of a partition the node is on; the largest side has the lowest number. Empty if the partition has no
  // separate sides, as with a bridge.
  std::optional<int> side = {};
  const checkers::Event* restarted = nullptr;  // if the node was down: when its restart began; `to` is when that ended
  std::vector<FileEffect> effects = {};        // on the node's files, as far as they were recorded
};

// A clause for each kind of them: "the power cut undid the rename of new to log on n1".
std::vector<std::string> effects_in_words(const FaultBand& band);

inline constexpr size_t kMaxShownStalls = 4;
// The recorded stalls of the band's node that began by `end`, each with its time.
std::vector<std::pair<checkers::Nanos, ThreadStall>> stalls_during(const FaultBand& band, checkers::Nanos end);

// Returns the nodes listed in the history's test record, followed by any other nodes that its faults mention.
std::vector<std::string> nodes_of(const checkers::History& history);

// Returns the history's fault intervals (bands), sorted by start. An interval runs from the start of the command that
// injects the fault to the end of the command that heals it.
std::vector<FaultBand> fault_bands(const checkers::History& history);

}  // namespace harness
