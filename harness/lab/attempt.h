// Tests a submission against one step of an exercise, by running commands of the harness on it.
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

// What is needed to test one step.
struct StepContext {
  const Exercise& exercise;
  const Work& work;
  Harness harness;
  uint64_t seed = 1;      // the first seed of each step
  bool practice = false;  // fewer runs, so that the student gets an answer within seconds
  int jobs = 1;
  std::filesystem::path store;  // where runs are stored; the submission cannot write there
  Deadline deadline;            // when the time for this step is up
};

struct Attempt {
  bool kept = false;         // the submission keeps the promise of the step
  std::string why;           // why the step failed: the checker's explanation, or another error
  std::string schedule;      // the smallest schedule that shows the failure
  std::string story;         // what happened in the run of `schedule`, as text
  std::string picture;       // what happened in the run of `schedule`, as an HTML page
  bool unfinished = false;   // shrinking ran out of time, so a smaller schedule may exist
  std::string cost = {};     // the measured cost, if it is within its limit: "12 ms until …"
  std::string checker = {};  // the checker that found the failure, unless `harness run` uses it by default
};

// Tests one step. Call it inside a sandbox (sandbox.h). It returns by the deadline, with the smallest failure found
// until then.
Attempt attempt(const StepContext& context, const Step& step);

// Builds the work in its folder. Returns "", or the compiler's errors, or why a part does not fit the exercise.
std::string build(const Exercise& exercise, const Work& work);

// Checks that a student's part does something, because an empty part breaks few promises but must not earn points. The
// part's cost (costs.h) must be at least halfway from an empty part's cost to the exercise's limit. An exercise without
// a cost always passes.
Attempt check_effect(const StepContext& context);

}  // namespace harness::lab
