// Reads the nodes' change logs (node/change_log.h): what each node held for a key, change by change.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "node/causality/record.h"
#include "node/wire/effects.h"

namespace harness {

struct Change {
  checkers::Nanos time{0};  // when the change happened, on the history's clock
  std::string node;
  std::string home;  // for a hint, the node that it is meant for; empty for the node's own copy
  node::Cause cause;
  bool restart = false;         // the node found this state on its disk when it started
  checkers::Versions versions;  // the live versions after the change, in the format of a replica dump
  node::Record record;          // the state after the change, as the node stores it
};

// The nodes that are the key's replicas, starting at a given time.
struct Homes {
  checkers::Nanos from{0};
  std::vector<std::string> nodes;
};

struct KeyLife {
  std::vector<Change> changes;  // in order of time
  std::vector<Homes> homes;
  // Of the whole run: how many records anti-entropy changed, and the widest range of slots around this key's in which
  // it changed none.
  int64_t repairs_of_all_keys = 0;
  unsigned unrepaired_begin = 0, unrepaired_end = 0;
};

std::vector<std::string> homes_at(const KeyLife& life, checkers::Nanos time);

using Lives = std::map<std::string, KeyLife>;  // by key of the store

// Reads the change logs in a run's folder; the result is empty if there are none. `zero` is the nodes' clock value at
// the start of the history (clock_zero_ns in results.json). An error names the file and what is wrong with it.
std::expected<Lives, std::string> read_lives(const std::filesystem::path& run, const std::set<std::string>& keys,
                                             checkers::Nanos zero);

}  // namespace harness
