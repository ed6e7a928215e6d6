// What each node held of a key, change by change, as the nodes' change logs tell it (node/change_log.h).
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/history.h"
#include "node/causality/record.h"
#include "node/wire/effects.h"

namespace harness {

struct Change {
  checkers::Nanos time{0};  // of the history
  std::string node;
  std::string home;  // of a hint: the node that it is kept for; empty: the node's own copy
  node::Cause cause;
  bool restart = false;         // the node has just started, and found this
  checkers::Versions versions;  // all that is alive from now on, as in a dump …
  node::Record record;          // … and as the node holds it
};

// Who should keep the key, from that moment on.
struct Homes {
  checkers::Nanos from{0};
  std::vector<std::string> nodes;
};

struct KeyLife {
  std::vector<Change> changes;  // in order of time
  std::vector<Homes> homes;
};

using Lives = std::map<std::string, KeyLife>;  // by key of the store

// Of a run's folder. `zero`: when the history's clock was 0, by the nodes' clock (results.json: clock_zero_ns). Nothing
// if there are no logs: the store writes none, or the run is older than they are. The error names the file and what is
// wrong with it.
tl::expected<Lives, std::string> read_lives(const std::filesystem::path& run, const std::set<std::string>& keys,
                                            checkers::Nanos zero);

}  // namespace harness
