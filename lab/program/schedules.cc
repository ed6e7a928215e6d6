#include "lab/program/schedules.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "harness/base/shell.h"
#include "harness/search/shrink/shrink.h"
#include "harness/settings/schedule_file.h"
#include "lab/program/run_stories.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// Converts the settings in the header of a student's schedule to flags, and drops the setting `bug`. Returns an error
// for a setting that would run another program or have effects outside the run.
std::expected<std::string, std::string> settings_in(const std::string& header) {
  std::vector<std::string> settings;
  for (const std::string& word : words_of(header)) {
    const std::string name = word.substr(0, word.find('='));
    if (name == "bug" || word == "target=dynamo") continue;
    for (const char* foreign : {"target", "bin", "mend", "upgrade-from", "trace", "dashboard", "keep-running"}) {
      if (name == foreign) return std::unexpected(word);
    }
    settings.push_back(word);
  }
  const auto is_seed = [](const std::string& word) { return word.starts_with("seed="); };
  if (std::none_of(settings.begin(), settings.end(), is_seed))
    settings.emplace_back("seed=1");  // else the seed would be random
  return command_of(settings);
}

}  // namespace

Attempt try_schedule(const StepContext& context, size_t number) {
  constexpr size_t kMostLines = 6;
  const std::string file = fmt::format("strange-{}.txt", number);
  std::error_code ignored;
  if (!fs::exists(file, ignored)) return not_kept(file + " does not exist yet.");
  auto schedule = read_schedule(file);
  if (!schedule) return not_kept(schedule.error());
  if (lines_of(*schedule) > kMostLines) {
    return not_kept(fmt::format("{} has {} lines, but at most {} are allowed.", file, lines_of(*schedule), kMostLines));
  }
  const auto settings = settings_in(schedule->header);
  if (!settings)
    return not_kept(fmt::format("{}: {} is not a valid setting for this exercise.", file, settings.error()));
  schedule->header = *settings;
  const fs::path played = context.store / file, run = context.store / "latest";
  std::ofstream(played) << nemesis::to_text(*schedule);
  std::vector<std::string> play{"run", "--sim", "--schedule", played, "--store", context.store, "--json"};
  const ChildResult right = run_harness(context, play);
  if (right.end != ChildResult::End::kVerdict) return without_verdict(right);
  if (right.verdict == checkers::Verdict::kInvalid) {
    Attempt attempt =
        not_kept("The schedule does not reveal the bug, because the correct node also fails this schedule.");
    if (context.practice) explain_with_story(context, run, {}, attempt);
    return attempt;
  }
  play.insert(play.end(), {"--bug", fmt::format("strange:{}:{}", context.work.student, number)});
  const ChildResult strange = run_harness(context, play);
  if (strange.end != ChildResult::End::kVerdict) return without_verdict(strange);
  if (strange.verdict == checkers::Verdict::kInvalid) return kept();
  Attempt attempt = not_kept("Your faulty node passes this run, so the schedule does not reveal its bug.");
  if (context.practice) explain_with_story(context, run, first_key_of(run), attempt);
  return attempt;
}

}  // namespace harness::lab
