// Picks from the checkers' results the anomalies that the report explains step by step. Such an explanation is a
// "story".
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/story.h"

namespace harness {

// The violations that the checkers found, in the order of findings_of(). Without any, the losses that the run's
// settings allow come first. The report and `harness story` both begin with the first of these.
std::vector<Subject> subjects_of(const checkers::Judgement& judgement, const StoredRun& run);

struct WitnessStory {
  Subject subject;
  Story story;
};
// A story for each of subjects_of(), but only for the first of the allowed losses. If that story has a reason, it
// becomes the example of such losses in `judgement`, so that both name the same write.
std::vector<WitnessStory> tell_witnesses(const checkers::History& history, checkers::Judgement& judgement,
                                         const StoredRun& run);
// The sentence and the circumstances of the first story, a line each; "" if they would only repeat its proof.
std::string leading_sentence(const std::vector<WitnessStory>& stories);
// Appends each story's conclusions to the checker's explanation of the same violation.
void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories);

// The content of results.json in a run's folder; null if there is none.
checkers::Value recorded_results(const std::filesystem::path& run);

StoredRun stored_run(const std::filesystem::path& run);  // as its results.json describes it

}  // namespace harness
