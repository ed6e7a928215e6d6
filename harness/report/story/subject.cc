#include "harness/report/story/subject.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "checkers/cluster/signatures.h"
#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"
#include "harness/report/findings.h"
#include "harness/report/story/phrases.h"
#include "harness/report/terminal.h"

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

bool has_story(const checkers::Witness& witness, bool with_turns) {
  return !witness.events.empty() || (with_turns && witness.kind() == Anomaly::kFailedAssertion);
}

Subject subject_of_witness(const checkers::Witness& witness, const checkers::Judgement& judgement) {
  return {.key = witness.key, .events = witness.events, .found = witness, .node_failure = node_failure_in(judgement)};
}

// The exit that the witness reports, or null.
const checkers::NodeExit* crash_of(const Background& background, const checkers::Witness& witness) {
  const std::vector<checkers::NodeExit>& exits = background.history.exits;
  const auto crash = std::ranges::find_if(exits, [&witness](const checkers::NodeExit& each) {
    return !each.expected && witness.replicas == std::vector{each.node} && is_witness_of(witness, each);
  });
  return crash == exits.end() ? nullptr : &*crash;
}

// The first fault of each kind, as a list, or "". Those that came after the crash cannot have caused it.
std::string first_faults(const Background& background, const checkers::NodeExit* crash) {
  std::string text;
  std::set<std::string> kinds;
  for (const FaultBand& band : background.bands) {
    if ((crash != nullptr && band.from->time > crash->time) || !kinds.insert(band.from->f).second) continue;
    text += "\n  " + on_one_line(past_of_fault(*band.from, background.nodes.size())) + " at " +
            checkers::seconds(band.from->time);
  }
  return text.empty() ? "" : "The first injected fault of each kind:" + text;
}

// What the last faults before a crash did to the files of that node, or "".
std::string last_effects(const Background& background, const checkers::NodeExit* crash) {
  if (crash == nullptr) return "";
  std::map<std::string, const FaultBand*> last;  // by kind
  for (const FaultBand& band : background.bands) {
    if (band.node == crash->node && band.from->time <= crash->time && !band.effects.empty()) last[band.kind] = &band;
  }
  std::string text;
  for (const auto& [kind, band] : last) {
    text += fmt::format("\n  at {}, {}", checkers::seconds(band->from->time),
                        on_one_line(past_of_fault(*band->from, background.nodes.size())));
    for (const std::string& effect : effects_in_words(*band)) text += "\n    " + effect;
  }
  return text.empty() ? "" : "The last faults that reached its files:" + text;
}

// The last stalls of a node's threads before its crash, or "".
std::string stalls_before(const Background& background, const checkers::NodeExit* crash) {
  std::string text;
  for (const FaultBand& band : background.bands) {
    if (crash == nullptr || band.node != crash->node) continue;
    auto stalls = stalls_during(band, crash->time);
    if (stalls.size() > kMaxShownStalls) stalls.erase(stalls.begin(), stalls.end() - kMaxShownStalls);
    if (!stalls.empty()) text = "The last recorded stalls of its threads:";
    for (const auto& [time, stall] : stalls)
      text += fmt::format("\n  at {}, {}", checkers::seconds(time), in_words(stall));
  }
  return text;
}

}  // namespace

std::vector<Subject> subjects_of(const Background& background, const Value& results, const std::string& checker) {
  checkers::Judgement judgement = checkers::stored_judgement(results);
  std::erase_if(judgement.results, [&](const auto& each) { return !checker.empty() && each.checker != checker; });
  std::vector<Subject> subjects, allowed;
  for (const Value& result : results["results"].list()) {
    if (!checker.empty() && result["checker"].string() != checker) continue;
    for (const Value& lost : result["details"]["lost"].list()) {
      if (!lost["event"].is_int()) continue;
      allowed.push_back(
          {lost["key"].string(), "", {lost["event"].integer()}, prove(Anomaly::kLostAddition, {}, ""), true});
    }
  }
  for (Finding& finding : findings_of(judgement)) {
    finding.others.insert(finding.others.begin(), finding.lead);
    for (const checkers::Result* result : finding.others) {
      for (const checkers::Witness& witness : result->witnesses) {
        if (has_story(witness, !background.turns.all.empty()))
          subjects.push_back(subject_of_witness(witness, judgement));
      }
    }
  }
  return subjects.empty() ? allowed : subjects;
}

Story story_without_operations(const Background& background, const checkers::Judgement& judgement,
                               const checkers::Witness& witness) {
  const checkers::NodeExit* crash = crash_of(background, witness);
  Story story;
  story.title = "this violation";
  story.sentence = witness.explanation;
  story.circumstances = {witness.family() == Family::kNodeFailure ? "" : node_failure_in(judgement),
                         last_effects(background, crash), stalls_before(background, crash),
                         "This violation involves no client operation, so it has no timeline.",
                         first_faults(background, crash)};
  std::erase(story.circumstances, "");
  return story;
}

std::optional<Story> story_without_operations(const Background& background, const Value& results) {
  const checkers::Judgement judgement = checkers::stored_judgement(results);
  const auto result = std::ranges::find(judgement.results, checkers::Verdict::kInvalid, &checkers::Result::verdict);
  if (result == judgement.results.end()) return std::nullopt;
  return story_without_operations(
      background, judgement,
      result->witnesses.empty() ? checkers::Witness{"", "", {}, {}, result->summary} : result->witnesses.front());
}

std::vector<WitnessStory> tell_witnesses(const checkers::History& history, const checkers::Judgement& judgement,
                                         const std::filesystem::path& run, checkers::Nanos zero,
                                         const std::vector<int64_t>& needed_faults) {
  std::set<std::string> witness_keys, keys;
  for (const checkers::Result& result : judgement.results) {
    for (const checkers::Witness& witness : result.witnesses) {
      if (has_story(witness, true)) witness_keys.insert(witness.key);
    }
  }
  std::vector<WitnessStory> stories;
  if (witness_keys.empty()) return stories;
  checkers::CheckOptions how;
  for (const checkers::Result& result : judgement.results) how.only.push_back(result.checker);
  Background background(history, run, zero, how);
  background.needed_faults = needed_faults;
  for (const std::string& key : witness_keys) keys.merge(stored_keys(background, key));
  const auto lives = read_lives(run, keys, zero);
  for (const checkers::Result& result : judgement.results) {
    for (size_t i = 0; i < result.witnesses.size(); ++i) {
      const checkers::Witness& witness = result.witnesses[i];
      if (!has_story(witness, !background.turns.all.empty())) continue;
      const Subject subject = subject_of_witness(witness, judgement);
      stories.push_back({result.checker, i, tell(background, subject, lives && !lives->empty() ? &*lives : nullptr)});
    }
  }
  return stories;
}

std::string leading_sentence(const checkers::Judgement& judgement, const std::vector<WitnessStory>& stories) {
  const std::vector<Finding> findings = findings_of(judgement);
  const auto first = std::ranges::find_if(stories, [&](const WitnessStory& each) {
    return !findings.empty() && each.checker == findings.front().lead->checker && each.witness == 0;
  });
  if (first == stories.end()) return "";
  std::string lead = first->story.sentence;
  for (const std::string& each : first->story.circumstances) lead += "\n" + each;
  return lead;
}

void add_conclusions(checkers::Judgement& judgement, const std::vector<WitnessStory>& stories) {
  for (const WitnessStory& each : stories) {
    for (checkers::Result& result : judgement.results) {
      if (result.checker != each.checker) continue;
      for (const std::string& conclusion : each.story.conclusions) {
        result.witnesses[each.witness].add_steps(conclusion);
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
