// Decides which kinds of CRDT are searched and under which rules, from the command line and the program's own
// description.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

// What the command line asks for. A field that is not set comes from the program's description, or else from the
// default for the kind of CRDT that is searched.
struct Wishes {
  std::vector<std::string> kinds = {};  // the kinds of CRDT to search; empty: all that the program supports
  int replicas = 3;
  std::optional<bool> local = {};
  std::optional<Deltas> deltas = {};
  std::vector<int64_t> amounts = {};
  size_t state_limit = 0;
  bool rising_times = false;
  std::optional<Limits> limits = {};
};

struct Selection {
  std::vector<Rules> searches;
  // The kinds of CRDT that the program turned out not to support. Filled only if the program does not list its own
  // kinds.
  std::vector<std::string> lacking;
};

// Returns why the rules do not fit together, or "".
std::string check_rules(const Rules& rules);

// Reads the text of a saved history, and checks its rules.
std::expected<History, std::string> load_history(const std::string& text);

// Decides which kinds of CRDT to search. Returns an error if the command line or the program's self-description is
// invalid. Once `stop` returns true, requests may have been cancelled, so no kind counts as unsupported.
std::expected<Selection, std::string> select_searches(
    Reconciler& reconciler, const Wishes& wishes, const std::function<bool()>& stop = [] { return false; });

}  // namespace harness::reconcile
