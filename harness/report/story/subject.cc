#include "harness/report/story/subject.h"

#include <algorithm>
#include <set>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/read_file.h"
#include "harness/report/findings.h"
#include "harness/report/terminal.h"
#include "harness/report/wording.h"

namespace harness {

using checkers::Value;

namespace {

// A crash or a failed assertion often names the cause of what clients saw.
std::string node_failure_in(const checkers::Judgement& judgement) {
  const auto crashes = std::ranges::find(judgement.results, "crashes", &checkers::Result::checker);
  if (crashes == judgement.results.end() || crashes->witnesses.empty()) return "";
  const std::string& text = crashes->witnesses.front().explanation;
  constexpr int kMaxLength = 300;
  return "Also in this run: " + clip(text.substr(0, text.find('\n')), kMaxLength);
}

Subject subject_of_witness(const checkers::Result& result, const checkers::Witness& witness) {
  return {.key = witness.key, .events = witness.events, .found = witness, .checker = result.checker};
}

// A checker lists the additions that were lost, or has an example of each kind of anomaly that it allowed.
std::vector<Subject> allowed_losses_in(const checkers::Result& result) {
  std::vector<Subject> losses;
  for (const Value& lost : result.details["lost"].list()) {
    if (!lost["event"].is_int()) continue;
    const checkers::Particulars particulars{.key = lost["key"].string(), .events = {lost["event"].integer()}};
    losses.push_back(subject_of_witness(result, prove(Anomaly::kLostAddition, {}, "", particulars)));
  }
  for (const auto& [count, assumed, witness] : result.exemptions) {
    if (witness.family() == Family::kLoss || witness.family() == Family::kRevival)
      losses.push_back(subject_of_witness(result, witness));
  }
  for (Subject& loss : losses) loss.allowed = true;
  return losses;
}

}  // namespace

std::vector<Subject> subjects_of(const checkers::Judgement& judgement, const StoredRun& run) {
  std::vector<Subject> subjects;
  if (!std::ranges::contains(judgement.results, checkers::Verdict::kInvalid, &checkers::Result::verdict)) {
    for (const checkers::Result& result : judgement.results) subjects.append_range(allowed_losses_in(result));
  }
  for (Finding& finding : findings_of(judgement, run.checker)) {
    finding.others.insert(finding.others.begin(), finding.lead);
    for (const checkers::Result* result : finding.others) {
      for (size_t i = 0; i < result->witnesses.size(); ++i) {
        Subject& subject = subjects.emplace_back(subject_of_witness(*result, result->witnesses[i]));
        subject.witness = i;
        if (!subject.is(Family::kNodeFailure)) subject.node_failure = node_failure_in(judgement);
      }
    }
  }
  for (const checkers::Result& result : judgement.results) {
    if (result.verdict == checkers::Verdict::kInvalid && result.witnesses.empty())
      subjects.push_back(subject_of_witness(result, checkers::with_proof({"violation", "", {}, {}, result.summary})));
  }
  return subjects;
}

std::vector<WitnessStory> tell_witnesses(const checkers::History& history, checkers::Judgement& judgement,
                                         const StoredRun& run) {
  std::vector<WitnessStory> stories;
  for (Subject& subject : subjects_of(judgement, run)) {
    if (!subject.allowed || stories.empty()) stories.push_back({std::move(subject), {}});
  }
  if (stories.empty()) return stories;
  const Background background(history, judgement, run);
  std::set<std::string> keys;
  for (const WitnessStory& each : stories) keys.merge(stored_keys(background, each.subject.key));
  const auto lives = read_lives(run.folder, keys, run.zero);
  for (auto& [subject, story] : stories)
    story = tell(background, subject, lives && !lives->empty() ? &*lives : nullptr);
  if (const auto& [subject, story] = stories.front(); subject.allowed && story.has_reason)
    replace_example(judgement, subject.found->anomaly, story.sentence);
  return stories;
}

std::string leading_sentence(const std::vector<WitnessStory>& stories) {
  if (stories.empty()) return "";
  const auto& [subject, story] = stories.front();
  if (subject.events.empty() && (!subject.is(Anomaly::kFailedAssertion) || story.stepper.is_null())) return "";
  std::string lead = story.sentence;
  for (const std::string& each : story.circumstances) lead += "\n" + each;
  return lead;
}

void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories) {
  for (const auto& [subject, story] : stories) {
    auto& witnesses = std::ranges::find(judgement.results, subject.checker, &checkers::Result::checker)->witnesses;
    if (subject.allowed || witnesses.empty()) continue;
    for (const std::string& conclusion : story.conclusions) witnesses[subject.witness].add_steps(conclusion);
  }
}

Value recorded_results(const std::filesystem::path& run) {
  const Value results = checkers::parse_json(read_file(run / "results.json").value_or("")).value_or(Value());
  return results.is_map() ? results : Value();
}

StoredRun stored_run(const std::filesystem::path& run) {
  const Value facts = recorded_results(run)["run"];
  StoredRun stored{run, checkers::Nanos(facts["clock_zero_ns"].integer()), facts["checker"].string()};
  for (const Value& event : facts["needed_faults"].list()) stored.needed_faults.push_back(event.integer());
  return stored;
}

}  // namespace harness
