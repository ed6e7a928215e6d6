// Starts `harness run` for a benchmark as a separate process, the way a user would.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <expected>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/base/command.h"
#include "harness/base/program.h"
#include "harness/base/scratch.h"

namespace harness {

struct OwnRun {
  nlohmann::json results;  // the output of --json
  int exit_code = 0;
  std::chrono::steady_clock::time_point began;
};

// Returns the folder in which a benchmark's `harness run` stores its output. The folder is removed by the next such
// run, or by forget_own_run().
inline std::filesystem::path own_store(const Scratch& scratch) { return scratch.path() / "store"; }
inline void forget_own_run(const Scratch& scratch) {
  std::error_code ignored;
  std::filesystem::remove_all(own_store(scratch), ignored);
}

inline std::expected<OwnRun, std::string> own_run(const Scratch& scratch, const std::vector<std::string>& flags) {
  std::vector<std::string> argv = {this_program().string(), "run", "--json", "--store", own_store(scratch).string()};
  argv.insert(argv.end(), flags.begin(), flags.end());
  auto finished = run_program(argv, scratch.path() / "log");
  if (!finished) return std::unexpected(finished.error());
  OwnRun run{nlohmann::json::parse(finished->output, nullptr, false), finished->exit_code, finished->began};
  if (run.results.is_object() && run.results.contains("run")) return run;
  return std::unexpected(
      fmt::format("harness run {} ended with {} and no results", fmt::join(flags, " "), run.exit_code));
}

}  // namespace harness
