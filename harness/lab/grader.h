// Grades what was handed in: each folder in a sandbox of its own, some side by side, all by the same seeds.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/lab/attempt.h"

namespace harness::lab {

struct StepGrade {
  std::string promise;
  int points = 0;  // that can be had
  Attempt attempt;
  int earned() const { return attempt.kept ? points : 0; }
};

struct Grade {
  std::string name;     // of the folder or archive; with its path where others have the same
  std::string problem;  // why not all could be tried: it does not compile, …
  std::string student;  // whose task it solves, if the exercise is personal
  std::string prediction;
  std::vector<StepGrade> steps;  // those that were tried, or ran out of time
  int earned() const;
};

constexpr uint64_t kPublicSeed = 1;  // students practise with it

struct GradeSettings {
  uint64_t seed = kPublicSeed;
  bool practice = false;              // few runs, and no further than the first step that fails
  int jobs = 1;                       // processors to be used
  std::chrono::milliseconds time{0};  // for each submission, by the clock
  Harness harness;
};

// What has happened since the last call: a step of a folder was tried, or (null) nothing.
using GradeProgress = std::function<void(const Grade& grade, const StepGrade* step)>;

// In the order of `submissions` (submission.h), which must exist. Whatever is wrong with one costs its own points
// alone. Error: there can be no sandbox.
tl::expected<std::vector<Grade>, std::string> grade(const Exercise& exercise,
                                                    const std::vector<std::filesystem::path>& submissions,
                                                    const GradeSettings& settings, const GradeProgress& progress);

// A sentence for each protection that the sandbox lacks on this machine, and what follows from that.
std::vector<std::string> sandbox_warnings();

}  // namespace harness::lab
