#include "harness/search/fuzz/finding.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "checkers/findings/stored.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/report/page/html_report.h"
#include "harness/search/debug/post_mortem.h"
#include "harness/session/possible_faults.h"
#include "harness/session/protection.h"
#include "harness/session/report_facts.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"

namespace harness {

namespace {

// The report and the story of a finding begin with the first witness of its checker.
void put_witness_first(const FailureClass& failure, checkers::Judgement& judgement) {
  for (checkers::Result& result : judgement.results) {
    std::ranges::stable_partition(result.witnesses, [&](const checkers::Witness& each) {
      return FailureClass{result.checker, each.anomaly, each.signature} == failure.as_checked();
    });
  }
}

std::expected<void, std::string> write_story(const std::filesystem::path& path, const Story& story) {
  if (std::FILE* file = std::fopen(path.c_str(), "we")) {
    Terminal plain(file, false, false);
    print_story(plain, story);
    const bool failed = std::ferror(file) != 0;
    if (std::fclose(file) == 0 && !failed) return {};
  }
  return errno_error("cannot write " + path.string());
}

std::vector<const checkers::Event*> beginnings_of_faults(const checkers::History& history) {
  std::set<const checkers::Event*> events;
  for (const FaultBand& band : fault_bands(history)) events.insert(band.from);
  return {events.begin(), events.end()};
}

// Replays the schedule without each of its lines of faults. If the run is then valid, and lacks exactly one fault of
// `history`, that fault is needed. The shrinker knows only that such a run does not fail in the same way.
std::vector<int64_t> needed_faults(const RunSettings& settings, const System& system,
                                   const checkers::History& history) {
  const std::vector<const checkers::Event*> all = beginnings_of_faults(history);
  std::vector<int64_t> needed;
  for (std::ptrdiff_t line = 0; line < std::ssize(settings.schedule->faults) && !Signals::interrupted(); ++line) {
    RunSettings without = settings;
    without.schedule->faults.erase(without.schedule->faults.begin() + line);
    if (!validate(without, system)) continue;
    const auto played = play(without, system);
    if (!played || played->judgement.verdict != checkers::Verdict::kValid) continue;
    std::vector<const checkers::Event*> missing = all;
    for (const checkers::Event* kept : beginnings_of_faults(played->history)) {
      // A fault that waits for an acknowledgement or a message may come at another time, and hit another node.
      const auto distance = [kept](const checkers::Event* each) {
        return std::tuple(each->f != kept->f, each->value["nodes"] != kept->value["nodes"],
                          abs(each->time - kept->time));
      };
      const auto same = std::ranges::min_element(missing, {}, distance);
      if (same != missing.end() && (*same)->f == kept->f) missing.erase(same);
    }
    if (missing.size() == 1) needed.push_back(missing.front()->index);
  }
  return needed;
}

}  // namespace

checkers::Witness first_witness(const FailureClass& failure, const checkers::Judgement& judgement) {
  for (const checkers::Result& result : judgement.results) {
    if (result.checker != failure.checker) continue;
    for (const checkers::Witness& witness : result.witnesses) {
      if (witness.anomaly == failure.anomaly && witness.signature == failure.signature) return witness;
    }
    return checkers::with_proof({failure.anomaly, "", {}, {}, result.summary});
  }
  return {};
}

std::expected<Played, std::string> play_and_keep(const RunSettings& settings, const System& system,
                                                 const FailureClass& failure, const std::filesystem::path& directory,
                                                 bool is_shrunk) {
  std::error_code error;
  if (!directory.empty()) std::filesystem::create_directories(directory, error);
  if (error) return std::unexpected(fmt::format("cannot create {}: {}", directory.string(), error.message()));
  std::vector<NodeMoment> moments;
  servers::Inspector recorder = recorder_of_moments(system.traits(), moments);
  auto played = play(settings, system, {.directory = directory, .inspector = directory.empty() ? nullptr : &recorder});
  if (!played) return std::unexpected(played.error().message);
  if (directory.empty()) return std::move(*played);
  checkers::Judgement& judgement = played->judgement;
  ReportFacts facts = report_facts(settings, system, played->faults, judgement);
  const std::string again = command_to_repeat(directory);
  facts.facts = {{"again", again}, {"store", shown(directory)}};
  if (!played->protected_paths.empty())
    facts.notes.push_back(protection_note(played->protected_paths, played->saved_files));
  const std::vector<int64_t> needed =
      is_shrunk ? needed_faults(settings, system, played->history) : std::vector<int64_t>();
  put_witness_first(failure, judgement);
  facts.stories = tell_witnesses(played->history, judgement, {directory, played->clock_zero, failure.checker, needed});
  facts.logs = read_log_lines(directory, played->clock_zero);
  auto kept = write_file(directory / "report.html", html_report(played->history, judgement, facts));
  add_conclusions(judgement, facts.stories);
  checkers::Value results = checkers::to_value(judgement);
  checkers::Value run =
      checkers::Map{{"command", again}, {"clock_zero_ns", static_cast<int64_t>(played->clock_zero.count())}};
  run.set("finding", to_text(failure));
  run.set("checker", failure.checker);
  const checkers::Witness witness = first_witness(failure, judgement);
  if (!witness.signature.empty()) run.set("signature", witness.signature);
  run.set("needed_faults", checkers::List(needed.begin(), needed.end()));
  add_protected(run, played->protected_paths, played->saved_files);
  results.set("run", std::move(run));
  if (kept) kept = write_file(directory / "results.json", pretty_json(results));
  if (kept) kept = write_exports(directory, settings, played->history, played->faults);
  if (kept) kept = write_file(directory / "explanation.txt", witness.explanation + "\n");
  if (kept && !facts.stories.empty()) kept = write_story(directory / "story.txt", facts.stories.front().story);
  const auto replay = [&](servers::Inspector& inspector) { (void)play(settings, system, {.inspector = &inspector}); };
  if (kept)
    kept =
        keep_post_mortem({moments, played->history, played->clock_zero}, witness, system.traits(), replay, directory);
  if (!kept) return std::unexpected(kept.error());
  return std::move(*played);
}

void keep_failed_run(const RunSettings& settings, const System& system, const std::filesystem::path& directory) {
  const auto planned = schedule_of(settings);
  std::error_code error;
  if (!planned || !std::filesystem::create_directories(directory, error)) return;
  // Not schedule.txt, which would make it a finding for fuzz recheck.
  (void)write_file(directory / "planned.txt", nemesis::to_text(executed_schedule(settings, {}, planned->faults)));
  (void)play(settings, system, {.directory = directory});
}

std::expected<void, std::string> keep_schedule(const nemesis::Schedule& schedule,
                                               const std::filesystem::path& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return std::unexpected(fmt::format("cannot create {}: {}", directory.string(), error.message()));
  for (const char* name : {"history.jsonl", "history.edn", "test.edn", "results.json", "report.html", "explanation.txt",
                           "story.txt", "messages.jsonl", "messages.svg", "nodes/timeline.txt"})
    std::filesystem::remove(directory / name, error);
  remove_post_mortem(directory);
  return replace_file(directory / "schedule.txt", nemesis::to_text(schedule));
}

std::expected<void, std::string> replace_file(const std::filesystem::path& path, const std::string& text) {
  const std::filesystem::path draft = path.string() + ".new";
  if (auto written = write_file(draft, text); !written) return written;
  std::error_code error;
  std::filesystem::rename(draft, path, error);
  if (error) return std::unexpected(fmt::format("cannot write {}: {}", path.string(), error.message()));
  return {};
}

std::string command_to_shrink_further(const std::filesystem::path& directory) {
  return fmt::format("{} shrink {} --sim --time 5m", program_name(), shell_quoted(shown(directory)));
}

std::string command_to_repeat(const std::filesystem::path& directory) {
  return fmt::format("{} run --sim --schedule {}", program_name(), shell_quoted(shown(directory / "schedule.txt")));
}

}  // namespace harness
