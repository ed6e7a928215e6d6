// Grades submissions, several at a time. Each runs in its own sandbox, and all get the same seeds.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "lab/program/attempt.h"
#include "lab/program/fingerprint.h"

namespace harness::lab {

struct StepGrade {
  std::string promise;
  int points = 0;  // what the step is worth
  Attempt attempt;
  int earned() const { return attempt.kept ? points : 0; }
};

struct Grade {
  std::string name;     // the name of the folder or archive; the whole path if two submissions share a name
  std::string problem;  // why not all steps could be tested, for example a compiler error
  std::string student;  // the student's name in lab.toml
  std::string prediction;
  Fingerprint fingerprint;       // of its code; empty in practice
  std::string copy_of;           // the name of the lab's own program that it contains (copies.h), or ""
  std::vector<StepGrade> steps;  // the steps that were tried, or ran out of time
  int earned() const;
  int undecided() const;  // the points of the undecided steps, which earned() leaves out
};

constexpr uint64_t kPublicSeed = 1;  // the seed that students practise with

struct GradeSettings {
  uint64_t seed = kPublicSeed;
  bool practice = false;              // make few runs, and stop at the first step that fails
  int jobs = 1;                       // processors to be used
  std::chrono::milliseconds time{0};  // wall time for each submission
  Harness harness;
  int only_step = 0;  // counted from 1; 0: all steps
};

// Called after each step of a submission, and with a null `step` when the submission is finished.
using GradeProgress = std::function<void(const Grade& grade, const StepGrade* step)>;

// Returns the grades in the order of `submissions` (submission.h), which must exist. A broken submission affects only
// its own grade. The error says why no sandbox can be made.
std::expected<std::vector<Grade>, std::string> grade(const Exercise& exercise,
                                                     const std::vector<std::filesystem::path>& submissions,
                                                     const GradeSettings& settings, const GradeProgress& progress);

// Returns a warning for each sandbox protection that is unavailable on this machine. Each warning names the
// consequence.
std::vector<std::string> sandbox_warnings();

}  // namespace harness::lab
