// The output of --json, described in docs/reference/files.md. With that flag, text for people goes to standard error.
#pragma once

#include <iostream>

#include "harness/base/program.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/session/results/artifacts.h"

namespace harness {

inline void print_json(const checkers::Value& results) { std::cout << pretty_json(results) << std::flush; }

// Prints an object, with the version of the harness in it.
inline void print_results(checkers::Value results) {
  results.set("harness", program_version());
  print_json(results);
}

inline checkers::Value to_value(const Smallest& smallest) {
  checkers::Value value;
  value.set("lines_before", static_cast<int64_t>(smallest.lines_before));
  value.set("lines_after", static_cast<int64_t>(smallest.lines_after));
  value.set("runs", smallest.runs);
  value.set("seconds", std::chrono::duration<double>(smallest.time).count());
  value.set("unfinished", smallest.unfinished);
  value.set("schedule", nemesis::to_text(smallest.schedule));
  return value;
}

}  // namespace harness
