// --test-count and --junit, which `harness run` and `harness test` share.
#pragma once

#include <string>

#include "harness/cli/command.h"

namespace harness {

struct Series {
  int count = 1;
  bool stop_at_failure = false;  // end after the first run that is not valid
  std::string junit = {};        // the file to write, or empty
};

// Runs `harness run` with these flags `count` times, with seeds that count up, and sums up if there is more than one
// run. Returns the exit code: that of an error if there was one, else 1 if a run was invalid, else 2 if one was
// unknown.
int run_series(const TypedFlags& flags, const Series& series, SteadyClock::time_point began);

// Adds --junit to a command.
void add_junit_flag(CLI::App& app, std::string& file);
// An error if `file` cannot be written, else empty. Commands ask before their work, which may take long.
std::string why_no_junit(const std::string& file);

}  // namespace harness
