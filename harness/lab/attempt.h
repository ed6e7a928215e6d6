// How a step of an exercise is tried: by commands of this program, on the work that was handed in.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/lab/exercise.h"
#include "harness/lab/work.h"

namespace harness::lab {

// Carries out a command of `harness`; returns its exit code.
using Harness = std::function<int(const std::vector<std::string>& arguments)>;

struct Trial {
  const Exercise& exercise;
  const Work& work;
  Harness harness;
  uint64_t seed = 1;      // the first of each step
  bool practice = false;  // fewer runs: an answer within seconds
  int jobs = 1;
  std::chrono::steady_clock::time_point began;  // before the work was built
};

struct Attempt {
  bool kept = false;
  std::string why;          // not: in the words of the checker, or of whatever went wrong
  std::string schedule;     // the smallest that shows it
  std::string story;        // what happened, for the terminal …
  std::string picture;      // … and as a page
  bool unfinished = false;  // the schedule may get smaller: the time for that was up
  std::string cost = {};    // what was counted, if it is within its limit: "12 ms until …"
};

// Runs in a process that may be ended by what it tries (sandbox.h), and writes to its working directory.
Attempt attempt(const Trial& trial, const Step& step);

// Builds the work in its folder. Empty, or what the compiler says.
std::string build(const Work& work);

}  // namespace harness::lab
