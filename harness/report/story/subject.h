// What a reader may want the story of.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/story.h"

namespace harness {

// What checkers found of a key, in their order: the violations, then losses that the settings make one expect.
// `results`: as in results.json.
std::vector<Subject> subjects_of(const checkers::Value& results);

// One for each witness that is about a key, told to the end.
struct WitnessStory {
  std::string checker;
  size_t witness = 0;  // of the checker's result
  Story story;
};
// `run`: the run's folder; `zero`: of replica_life.h.
std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero);
// Says in the explanations, too, where the nodes' own logs show that it went wrong.
void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);

// results.json of a run's folder; null if there is none.
checkers::Value recorded_results(const std::filesystem::path& run);
checkers::Nanos clock_zero(const checkers::Value& results);

}  // namespace harness
