// Finds the subjects for stories in the results of the checkers.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/story.h"

namespace harness {

// The violations that the checkers found, in their order. If there are none: the losses that the settings allow.
// `results` is the content of results.json.
std::vector<Subject> subjects_of(const checkers::Value& results);

struct WitnessStory {
  std::string checker;
  size_t witness = 0;  // its index in the checker's result
  Story story;
};
// A story for each witness that names events. `run` is the run's folder; for `zero` see read_lives().
std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero);
// Appends the conclusions of each story to the explanation of its witness.
void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);

// The content of results.json in a run's folder; null if there is none.
checkers::Value recorded_results(const std::filesystem::path& run);
checkers::Nanos clock_zero(const checkers::Value& results);

}  // namespace harness
