// Picks from the checkers' results the anomalies that the report explains step by step. Such an explanation is a
// "story".
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/story.h"

namespace harness {

// Returns the violations that the checkers found, in the order of findings_of(). If there are none, returns the cases
// of data loss that the run's settings allow. `results` is the content of results.json. If `checker` is given, only its
// results count.
std::vector<Subject> subjects_of(const Background& background, const checkers::Value& results,
                                 const std::string& checker);

// For a run that is invalid although it has no subject, as after a crash: a story of the first violation without rows.
std::optional<Story> story_without_operations(const Background& background, const checkers::Value& results);
Story story_without_operations(const Background& background, const checkers::Judgement& judgement,
                               const checkers::Witness& witness);

struct WitnessStory {
  std::string checker;
  size_t witness = 0;  // which of the checker's reported violations the story explains, as an index
  Story story;
};
// Returns a story (a step-by-step explanation) for each reported violation that refers to events of the history, and
// for failed assertions if the run has states or messages. `run` is the run's folder. `zero` is the start of the
// history, on the nodes' clock.
std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero,
                                         const std::vector<int64_t>& needed_faults = {});
// The sentence and the circumstances of the verdict's first violation, a line each; "" if that has no story.
std::string leading_sentence(const checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);
// Appends each story's conclusions to the checker's explanation of the same violation.
void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);

// The content of results.json in a run's folder; null if there is none.
checkers::Value recorded_results(const std::filesystem::path& run);

checkers::Nanos clock_zero(const checkers::Value& results);

}  // namespace harness
