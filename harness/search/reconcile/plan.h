// Which kinds are searched, and under which rules: from the command line, and from what the program says about itself.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/search/reconcile/history.h"

namespace harness::reconcile {

// What is not set here is as the program describes it, or else as is usual for the kind.
struct Wishes {
  std::vector<std::string> kinds = {};  // empty: all that the program has
  int replicas = 3;
  std::optional<bool> local = {};
  std::optional<Deltas> deltas = {};
  std::vector<int64_t> amounts = {};
  size_t state_limit = 0;
};

struct Plan {
  std::vector<Rules> searches;
  std::vector<std::string> lacking;  // kinds that a program without a description turned out not to have
};

// The error says what is wrong with the wishes or with the description.
tl::expected<Plan, std::string> make_plan(Reconciler& reconciler, const Wishes& wishes);

}  // namespace harness::reconcile
