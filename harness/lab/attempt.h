// How a step of an exercise is tried: by commands of this program, on the work that was handed in.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/lab/exercise.h"
#include "harness/lab/run_apart.h"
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
  std::filesystem::path store;  // for runs; out of the work's reach
  Deadline deadline;            // of the step
};

struct Attempt {
  bool kept = false;
  std::string why;           // not: in the words of the checker, or of whatever went wrong
  std::string schedule;      // the smallest that shows it
  std::string story;         // what happened, for the terminal …
  std::string picture;       // … and as a page
  bool unfinished = false;   // the schedule may get smaller: the time for that was up
  std::string cost = {};     // what was counted, if it is within its limit: "12 ms until …"
  std::string checker = {};  // that found it, if a run of the schedule does not ask that one by itself
};

// Runs in a sandbox (sandbox.h), and returns by the trial's deadline with the smallest failure found until then.
Attempt attempt(const Trial& trial, const Step& step);

// Builds the work in its folder. Empty, or what the compiler says, or why a part does not fit the exercise.
std::string build(const Exercise& exercise, const Work& work);

// A part that does nothing breaks few promises, and earns nothing by that. So in the scene of the exercise's cost it
// must get at least half of the way from an empty part to the limit. Kept: it does, or this is no exercise with a cost.
Attempt check_effect(const Trial& trial);

}  // namespace harness::lab
