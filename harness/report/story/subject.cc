#include "harness/report/story/subject.h"

#include <algorithm>

#include "checkers/formats/json.h"
#include "harness/base/read_file.h"

namespace harness {

using checkers::Value;

std::vector<Subject> subjects_of(const Value& results) {
  std::vector<Subject> subjects, expected;
  for (const Value& result : results["results"].list()) {
    for (const Value& witness : result["witnesses"].list()) {
      if (witness["events"].list().empty()) continue;
      Subject subject{witness["key"].string()};
      for (const Value& event : witness["events"].list()) subject.events.push_back(event.integer());
      subject.found = witness["anomaly"].string();
      subject.of_replicas = !witness["replicas"].list().empty();
      for (const Value& each : witness["cycle"].list()) {
        subject.cycle.push_back({each["name"].string(), each["event"].integer(), each["edge"].string()});
      }
      subjects.push_back(std::move(subject));
    }
    for (const Value& lost : result["details"]["lost"].list()) {
      if (!lost["event"].is_int()) continue;
      expected.push_back(
          {lost["key"].string(), "", {lost["event"].integer()}, "lost, which the settings of this run allow"});
    }
  }
  if (subjects.empty()) subjects = std::move(expected);
  return subjects;
}

std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero) {
  std::set<std::string> witness_keys, keys;
  for (const checkers::Result& result : judgement.results) {
    for (const checkers::Witness& witness : result.witnesses) {
      if (!witness.events.empty()) witness_keys.insert(witness.key);
    }
  }
  std::vector<WitnessStory> stories;
  if (witness_keys.empty()) return stories;
  const Background background(history, run);
  for (const std::string& key : witness_keys) keys.merge(stored_keys(background, key));
  const auto lives = read_lives(run, keys, zero);
  for (const checkers::Result& result : judgement.results) {
    for (size_t i = 0; i < result.witnesses.size(); ++i) {
      const checkers::Witness& witness = result.witnesses[i];
      if (witness.events.empty()) continue;
      const Subject subject{witness.key, "", witness.events, witness.anomaly, !witness.replicas.empty(), witness.cycle};
      stories.push_back({result.checker, i, tell(background, subject, lives && !lives->empty() ? &*lives : nullptr)});
    }
  }
  return stories;
}

void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories) {
  for (const WitnessStory& each : stories) {
    for (checkers::Result& result : judgement.results) {
      if (result.checker != each.checker) continue;
      for (const std::string& conclusion : each.story.conclusions) {
        result.witnesses[each.witness].explanation += " " + conclusion;
      }
    }
  }
}

Value recorded_results(const std::filesystem::path& run) {
  const Value results = checkers::parse_json(read_file(run / "results.json").value_or("")).value_or(Value());
  return results.is_map() ? results : Value();
}

checkers::Nanos clock_zero(const Value& results) { return checkers::Nanos(results["run"]["clock_zero_ns"].integer()); }

}  // namespace harness
