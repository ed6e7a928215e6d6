// Finds the subjects for stories in the results of the checkers.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/story.h"

namespace harness {

// Returns the violations that the checkers found, in the order of the checkers. If there is no violation, returns the
// losses that the settings allow. `results` is the content of results.json.
std::vector<Subject> subjects_of(const checkers::Value& results);

struct WitnessStory {
  std::string checker;
  size_t witness = 0;  // the index of the witness in the checker's result
  Story story;
};
// Returns a story for each witness that names events. `run` is the run's folder. `zero` is the nodes' time at which the
// history's clock was 0.
std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero);
// Appends the conclusions of each story to the explanation of its witness.
void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);

// The content of results.json in a run's folder; null if there is none.
checkers::Value recorded_results(const std::filesystem::path& run);
checkers::Nanos clock_zero(const checkers::Value& results);

}  // namespace harness
