// Finds the writes in which the nodes differ at the end of a run.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"
#include "harness/dynamo/story/replica_life.h"

namespace harness {

// A write that some nodes have and others lack. Of the writes that the same nodes have, only the last is listed.
struct Rival {
  const checkers::Operation* write = nullptr;
  std::vector<std::string> having, lacking;
};

// Both return a few rivals at most. The first compares what `homes` held at `time`, the second what final reads show.
std::vector<Rival> rivals_on(const std::vector<std::string>& homes, const KeyLife& life, checkers::Nanos time,
                             const std::vector<const checkers::Operation*>& writes);
std::vector<Rival> rivals_in(const std::vector<const checkers::Operation*>& reads,
                             const std::vector<const checkers::Operation*>& writes);

// `loss` is a change by which a node lost the addition `add` to a whole cart. Of the carts that this change knows of
// and that were written without knowledge of `add`, returns the change that made the latest one. Returns null if there
// is none.
const Change* birth_of_winner(const KeyLife& life, const checkers::Operation& add, const Change& loss);

}  // namespace harness
