// Why a run has no verdict.
#pragma once

#include <filesystem>
#include <string>

namespace harness {

// Exit codes of the program. checkers::exit_code gives the others: 0 valid, 1 invalid, 2 unknown.
inline constexpr int kBadArguments = 254;
inline constexpr int kHarnessFailed = 255;

struct RunError {
  int exit_code = kHarnessFailed;
  std::string message;
  bool needs_real_time = false;          // the nodes are programs that cannot run on virtual time
  std::filesystem::path directory = {};  // that of the run, if it has got so far
};

}  // namespace harness
