#include "lab/program/answers.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <sstream>

#include "lab/program/limited_run.h"

namespace harness::lab {

using checkers::Value;

namespace {

constexpr const char* kAnswers = "answers.toml";

// Removes spaces and quotes at both ends.
std::string trimmed(const std::string& text) {
  const size_t begin = text.find_first_not_of(" \t\r\""), end = text.find_last_not_of(" \t\r\"");
  return begin == std::string::npos ? "" : text.substr(begin, end - begin + 1);
}

std::string answer_to(const std::string& question) {
  std::istringstream lines(text_of(kAnswers));
  for (std::string line; std::getline(lines, line);) {
    line.erase(std::min(line.find('#'), line.size()));
    const size_t equals = line.find('=');
    if (equals != std::string::npos && trimmed(line.substr(0, equals)) == question) {
      return trimmed(line.substr(equals + 1));
    }
  }
  return "";
}

// Runs the simulation with the student's own seed, and returns the cart items that were lost, each with the event that
// added it. Returns nothing if the simulation could not be run.
std::optional<checkers::List> lost_items(const StepContext& context, const std::vector<std::string>& flags) {
  std::vector<std::string> words{"run",     "--sim",       "--seed", std::to_string(seed_of(context.work.student)),
                                 "--store", context.store, "--json"};
  words.insert(words.end(), flags.begin(), flags.end());
  const ChildResult finished = run_with_limits([&] { return context.harness(words); });
  if (finished.end != ChildResult::End::kVerdict) return std::nullopt;
  for (const Value& result : finished.results["results"].list()) {
    if (result["checker"].string() == "cart") return result["details"]["lost"].list();
  }
  return std::nullopt;
}

// Returns the last entry of this `kind` in `moments`, the timeline that explains a failure. Returns null if there is
// none.
const Value* last_of(const checkers::List& moments, std::string_view kind) {
  const Value* last = nullptr;
  for (const Value& moment : moments) {
    if (moment["kind"].string() == kind) last = &moment;
  }
  return last;
}

// Checks the student's answer to a follow-up question about a lost item: which node had it last, or what replaced it.
Attempt check_fate(const StepContext& context, const std::string& question, const std::string& answer,
                   const Value& item) {
  const std::string event = std::to_string(item["event"].integer());
  const ChildResult story = run_with_limits([&] {
    return context.harness({"story", context.store / "latest", "--op", event, "--json"});
  });
  const checkers::List& moments = story.results["moments"].list();
  const Value* gone = last_of(moments, "lost");
  if (gone == nullptr) return {false, "`harness story` does not show that this item was lost", "", "", ""};
  if (question == "last_on") {
    const bool right = (*gone)["node"].string() == answer;
    return {right, right ? "" : fmt::format("{} was not the last node that had the item", answer), "", "", ""};
  }
  // Checks the student's answer against the timeline's sentence about the lost item. An example: "n4 gets process 1's 1
  // x soap, and process 0's 1 x bread is no longer there". If a removal replaced the item, the sentence has "gets
  // another version" instead.
  const std::string& text = (*gone)["text"].string();
  const std::string came = text.substr(0, text.find(", and ")) + " ";
  const std::string sought = answer == "removal" ? " another version " : fmt::format(" x {} ", answer);
  const bool right = came.find(sought) != std::string::npos;
  return {right, right ? "" : fmt::format("the item was not overwritten by a write of {}", answer), "", "", ""};
}

}  // namespace

uint64_t seed_of(const std::string& student) {
  constexpr uint64_t kFnvOffset = 14695981039346656037u, kFnvPrime = 1099511628211u, kSeeds = 100'000;
  uint64_t hash = kFnvOffset;
  for (const char c : student) hash = (hash ^ static_cast<unsigned char>(c)) * kFnvPrime;
  return hash % kSeeds;
}

Attempt check_answer(const StepContext& context, const Step& step) {
  const std::string& question = step.flags.front();
  const std::string answer = answer_to(question);
  if (answer.empty()) return {false, fmt::format("{} has no line \"{} = …\" yet", kAnswers, question), "", "", ""};
  const auto lost = lost_items(context, {step.flags.begin() + 1, step.flags.end()});
  if (!lost) return {false, "the run of this exercise failed", "", "", ""};
  if (question == "without_cut") {
    const bool right = answer == std::to_string(lost->size());
    return {right, right ? "" : fmt::format("{} is not the number of lost items", answer), "", "", ""};
  }
  const std::string named = answer_to("lost");
  const auto item = std::find_if(lost->begin(), lost->end(), [&named](const Value& each) {
    return fmt::format("{} {}", each["key"].string(), each["item"].string()) == named;
  });
  if (item == lost->end()) return {false, fmt::format("\"{}\" was not lost in your run", named), "", "", ""};
  return question == "lost" ? Attempt{true, "", "", "", ""} : check_fate(context, question, answer, *item);
}

}  // namespace harness::lab
