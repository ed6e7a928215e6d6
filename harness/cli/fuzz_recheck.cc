// The command `harness fuzz recheck`.
#include <fmt/format.h>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/cli/flags.h"
#include "harness/cli/fuzz.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/options.h"
#include "harness/cli/own_run.h"
#include "harness/cli/results.h"
#include "harness/cli/series.h"
#include "harness/report/story/subject.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/recheck.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/session/results/store.h"
#include "harness/session/run_error.h"

namespace harness {
namespace {

struct RecheckFlags {
  std::vector<std::string> paths;
  std::string target, program;
  TypedFlags code;  // the other flags that name programs
  SteadyClock::time_point deadline;
  int tries = 20;
  std::string known, junit, store = "store";
  bool json = false;
};

struct RecheckTask {
  std::filesystem::path path;
  std::unique_ptr<System> system;
  OldFinding finding;
};

// In the order of Rechecked::Outcome. {0} is the number of tries, {1} the detail, and {2} "try" or "tries".
constexpr struct RecheckRow {
  std::string_view name;
  checkers::Verdict verdict;
  std::string_view text;
} kRecheckRows[] = {
    {"still-fails", checkers::Verdict::kInvalid, "still fails, in try {0}: {1}"},
    {"fails-otherwise", checkers::Verdict::kInvalid, "fails in another way, in try {0}: {1}"},
    {"known", checkers::Verdict::kReported, "still fails, and is known: {1}"},
    {"no-longer-fails", checkers::Verdict::kValid, "no longer fails in {0} {2}"},
    {"not-reached", checkers::Verdict::kUnknown, "its fault was not reached: {1}"},
    {"unknown", checkers::Verdict::kUnknown, "has no verdict: {1}"},
};

// A finding is a folder with a schedule.txt, or any other .txt file except the list of known findings.
void collect_findings(const std::filesystem::path& path, const std::string& known,
                      std::set<std::filesystem::path>& found) {
  std::error_code ignored;
  if (!is_directory(path, ignored) || exists(path / "schedule.txt", ignored)) return (void)found.insert(path);
  for (const auto& entry : std::filesystem::directory_iterator(path, ignored)) {
    const bool is_schedule = entry.path().extension() == ".txt" && !equivalent(entry.path(), known, ignored);
    if (is_schedule || is_directory(entry.symlink_status(ignored))) collect_findings(entry.path(), known, found);
  }
}

std::expected<RecheckTask, std::string> recheck_task(const std::filesystem::path& path, const TypedFlags& typed) {
  const auto flags = flags_of_replay(path, typed);
  if (!flags) return std::unexpected(flags.error());
  auto setup = set_up_run(*flags);
  if (!setup) return std::unexpected(fmt::format("{}: {}", path.string(), setup.error()));
  const checkers::Value results = recorded_results(path);
  std::vector<FailureClass> failures = classes_of(checkers::stored_judgement(results));
  std::ranges::stable_partition(
      failures, [&](const FailureClass& each) { return has_name(each, results["run"]["finding"].string()); });
  return RecheckTask{path, std::move(setup->system), {setup->settings, failures}};
}

std::expected<std::vector<RecheckTask>, std::string> recheck_tasks(const RecheckFlags& flags) {
  std::set<std::filesystem::path> paths;
  for (const std::string& path : flags.paths) collect_findings(path, flags.known, paths);
  if (paths.empty())
    return std::unexpected(
        std::string("no finding was found: pass the folders that harness fuzz has left, or schedules"));
  TypedFlags typed = flags.code;
  typed["sim"] = "";
  if (!flags.target.empty()) typed["target"] = flags.target;
  if (!flags.program.empty()) typed["bin"] = flags.program;
  std::vector<RecheckTask> tasks;
  for (const std::filesystem::path& path : paths) {
    auto task = recheck_task(path, typed);
    if (!task) return std::unexpected(task.error());
    tasks.push_back(std::move(*task));
  }
  return tasks;
}

// A schedule may crash the process that runs it.
Rechecked recheck_in_child(const RecheckTask& task, int tries, const KnownFindings& known,
                           const std::filesystem::path& folder) {
  const ChildResult child = run_in_child([&](const Report& report) {
    const Rechecked result = recheck(task.finding, *task.system, tries, known, folder);
    report(checkers::List{static_cast<int>(result.outcome), result.tries, result.detail});
    return 0;
  });
  const checkers::List& parts = child.results.list();
  if (parts.empty()) return {.detail = fmt::format("its process ended with exit code {}", child.exit_code)};
  return {static_cast<Rechecked::Outcome>(parts[0].integer()), static_cast<int>(parts[1].integer()), parts[2].string()};
}

int recheck_command(const RecheckFlags& flags) {
  const auto known = KnownFindings::read(flags.known);
  if (!known) return complain(kBadArguments, known.error());
  const auto tasks = recheck_tasks(flags);
  if (!tasks) return refuse_flags(tasks.error());
  if (const std::string why = flags.junit.empty() ? "" : why_not_writable("--junit", flags.junit); !why.empty())
    return complain(kBadArguments, why);
  const auto kept = create_other_directory(flags.store, "recheck");
  if (!kept) return complain(kBadArguments, "--store: " + kept.error());

  const Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  checkers::List findings;
  std::vector<JunitCase> cases;
  std::map<checkers::Verdict, int64_t> counts;
  for (const RecheckTask& task : *tasks) {
    const std::string name = on_one_line(task.path.string());
    if (terminal.interactive())
      terminal.show_status(fmt::format("  {} of {}: {}", cases.size() + 1, tasks->size(), name));
    const std::filesystem::path folder =
        *kept / fmt::format("{}-{}", cases.size() + 1, (task.path / "").parent_path().stem().string());
    const Rechecked result = Signals::interrupted() ? Rechecked{.detail = "interrupted"}
                             : SteadyClock::now() >= flags.deadline
                                 ? Rechecked{.detail = "--time ran out before its turn"}
                                 : recheck_in_child(task, flags.tries, *known, folder);
    mark_as_own(folder, all_flags(task.finding.settings));
    const RecheckRow& row = kRecheckRows[static_cast<size_t>(result.outcome)];
    const std::string text =
        fmt::format(fmt::runtime(row.text), result.tries, defused(result.detail), result.tries == 1 ? "try" : "tries");
    const std::string again = exists(folder) ? command_to_repeat(folder) : "";
    terminal.clear_status();
    terminal.print_line(fmt::format("  {}\n    {}{}", name, wrap(text, 4, terminal.width()),
                                    again.empty() ? "" : "\n    again  " + again));
    ++counts[row.verdict];
    cases.push_back({name, std::string(to_string(row.verdict)), text, again});
    findings.push_back(checkers::Map{{"finding", name},
                                     {"outcome", row.name},
                                     {"tries", result.tries},
                                     {"detail", result.detail},
                                     {"folder", again.empty() ? "" : folder.string()}});
  }
  const checkers::Verdict verdict =
      checkers::verdict_of(counts[checkers::Verdict::kInvalid], counts[checkers::Verdict::kUnknown] == 0 ? 1 : 0);
  if (flags.json) print_results(checkers::Map{{"verdict", to_string(verdict)}, {"findings", findings}});
  if (!write_junit(flags.junit, {{.name = "fuzz recheck", .results = {}, .cases = cases}})) return kHarnessFailed;
  return exit_code(verdict);
}

}  // namespace

CarryOut add_fuzz_recheck(CLI::App& app) {
  auto flags = std::make_shared<RecheckFlags>();
  RecheckFlags& f = *flags;
  app.footer(R"(Examples
  harness fuzz recheck findings --target ./mystore.toml
      Run all findings in this folder against the current build.

Any change to a program moves its timing, so a schedule may pass although its
bug is still there. This command also tries nearby seeds, times and crash
points.

Exit codes
  0 each finding no longer fails, or is known
  1 a finding fails
  2 the fault of a finding was not reached, or it has no verdict
)");
  app.add_option("FINDING", f.paths, "folders of findings, schedules, or folders that contain them")
      ->required()
      ->type_name("");
  add_value(app, "--target", "SYSTEM", f.target, "the store to test (default: the one that each finding names)");
  add_value(app, "--bin", "PROGRAM", f.program,
            "the Maelstrom node to test (default: the one that each finding names)");
  add_count(app, "--runs", f.tries, 1, 1'000'000, "runs for each finding");
  add_deadline(app, f.deadline);
  add_search_flag(app, "known", f.known);
  add_search_flag(app, "junit", f.junit);
  add_value(app, "--store", "DIR", f.store, "folder for the runs that fail");
  add_code_flags(app, f.code);
  add_json_flag(app, f.json);
  return with_own_flags_only(app, [flags] { return recheck_command(*flags); });
}

}  // namespace harness
