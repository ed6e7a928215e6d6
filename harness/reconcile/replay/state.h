// One state of the type under test, with what the harness knows about it.
#pragma once

#include <string>
#include <vector>

#include "harness/reconcile/replay/outcome.h"

namespace harness::reconcile {

// The live replica, and its actor, into which a saved state is loaded for one request.
inline constexpr const char* kScratch = "r0";

// A state is a value, which requests leave as it is, unless it has an `object`. Then it stands for what a live replica
// holds at one moment: once a request has changed that replica, only what was read or saved before is still available.
struct State {
  std::string json = "null";  // empty: the live replica was not saved at this moment
  Updates known = {};
  std::string name = {};  // for messages: "r1", "merge(r1, r2)"
  std::vector<Origin> origins = {};
  std::string object = {};  // the program's name for the live replica
  size_t moment = 0;        // identifies a state that is read from a live replica; 0: it is read from `json`
  size_t version = 0;       // for three-way merges (ancestry.h)
};

}  // namespace harness::reconcile
