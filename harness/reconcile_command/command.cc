// The command `harness fuzz reconcile`.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <fstream>
#include <iostream>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/series.h"
#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/model.h"
#include "harness/reconcile_command/picture.h"
#include "harness/reconcile_command/reconcilers.h"

#include "harness/reconcile/search/selection.h"
#include "harness/reconcile_command/terminal.h"
#include "harness/report/check_progress.h"
#include "harness/search/fuzz/known.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"

namespace harness {

namespace {

using reconcile::KindReport;

struct ReconcileFlags {
  reconcile::Wishes wishes;  // without `local`, `deltas` and `limits`, which come from the fields below
  std::string reconciler;    // the program that merges versions, with its arguments; empty: the node's built-in merge
  int histories = 1000;
  uint64_t seed = 1;
  bool local = false;
  bool contexts = false;
  std::string deltas;
  std::string limits;
  bool no_removals = false;
  bool no_crashes = false;
  bool no_describe = false;
  bool pure = false;
  bool first_only = false;
  std::string known;
  std::string timeout = "10s";
  std::string time_limit;
  std::string shrink_time = "10s";
  bool has_shrink_time = false;
  std::string replay;
  std::string junit;
  std::string store = "store";
  bool json = false;
};

std::expected<std::chrono::milliseconds, std::string> time_above_zero(const std::string& flag,
                                                                      const std::string& text) {
  const auto time = parse_duration(text);
  if (!time) return std::unexpected(flag + ": " + time.error());
  if (time->count() == 0) return std::unexpected(flag + " must be above 0");
  return *time;
}

// `path` itself, or all JSON files in and below that folder.
std::expected<std::set<std::string>, std::string> saved_histories(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::set{path};
  std::set<std::string> files;
  for (std::filesystem::recursive_directory_iterator each(path, error), end; !error && each != end;
       each.increment(error)) {
    if (each->path().extension() == ".json") files.insert(each->path());
  }
  if (error || files.empty()) return std::unexpected(error ? error.message() : "the folder has no .json file");
  return files;
}

constexpr const char* kPureAndLive = "--pure cannot be used with live replicas, which stay in one process";

class ReconcileCommand {
 public:
  explicit ReconcileCommand(const ReconcileFlags& flags) : flags_(flags), terminal_(flags.json ? stderr : stdout) {}

  int run() {
    if (const std::string why = why_not_writable("--junit", flags_.junit); !flags_.junit.empty() && !why.empty())
      return complain(kBadArguments, why);
    auto reports = start().and_then([this] { return flags_.replay.empty() ? search_all() : replay_all(); });
    if (!reports) return complain(kBadArguments, defused(reports.error()));
    if (flags_.replay.empty()) print_unmatched_names(*reports);
    reconcile::Json results = reconcile::Json::array();
    int exit_code = 0;
    for (const KindReport& report : *reports) {
      results.emplace_back(reconcile::to_json(report))["replayed"] =
          report.replayed ? reconcile::Json(report.file) : reconcile::Json();
      if (exit_code != 1 && report.exit_code() != 0) exit_code = report.exit_code();
    }
    if (flags_.json) std::cout << results.dump(2, ' ', false, reconcile::Json::error_handler_t::replace) << std::endl;
    if (flags_.junit.empty()) return exit_code;
    const auto written = write_file(flags_.junit, to_junit(*reports));
    return written ? exit_code : complain(kHarnessFailed, "--junit: " + written.error());
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Reports = std::expected<std::vector<KindReport>, std::string>;

  bool stopped() const { return Signals::interrupted() || Clock::now() > deadline_; }

  // Reads the durations and the known findings, and starts the reconciler.
  std::expected<void, std::string> start() {
    const auto timeout = time_above_zero("--timeout", flags_.timeout);
    if (!timeout) return std::unexpected(timeout.error());
    const auto limit =
        flags_.time_limit.empty() ? std::chrono::hours(24 * 365) : time_above_zero("--time", flags_.time_limit);
    if (!limit) return std::unexpected(limit.error());
    const auto shrink_time = parse_duration(flags_.shrink_time);
    if (!shrink_time) return std::unexpected("--shrink-time: " + shrink_time.error());
    const auto is_kind = [](const std::string& word) { return static_cast<bool>(reconcile::kind_named(word)); };
    const auto known = read_known_names(flags_.known, is_kind, "list: wrong order after a merge");
    if (!known) return std::unexpected(known.error());
    options_ = {.shrinking = *shrink_time,
                .known = *known,
                .wants_contexts = flags_.contexts,
                .shrinks_saved = flags_.has_shrink_time,
                .stop = [this] { return stopped(); }};
    if (!flags_.time_limit.empty()) options_.max_failures = 0;
    if (flags_.first_only) options_.max_failures = 1;
    end_ = deadline_ = Clock::now() + *limit;

    const std::vector<std::string> argv = words_of(flags_.reconciler);
    reconciler_ = reconcile::make_node_reconciler();
    if (argv.empty()) return {};
    auto program = reconcile::make_program_reconciler(argv, {.timeout = *timeout,
                                                             .pure = flags_.pure,
                                                             .describes = !flags_.no_describe && flags_.replay.empty(),
                                                             .cancelled = [this] { return stopped(); }});
    if (!program) return std::unexpected("--reconciler: " + program.error());
    reconciler_ = std::move(*program);
    return {};
  }

  std::expected<reconcile::Wishes, std::string> wishes() const {
    reconcile::Wishes wishes = flags_.wishes;
    if (wishes.kinds == std::vector<std::string>{"all"}) wishes.kinds.clear();
    if (flags_.local || flags_.contexts) wishes.local = flags_.local;
    if (!flags_.limits.empty()) {
      const auto limits = reconcile::parse_limits(reconcile::Json::parse(flags_.limits, nullptr, false));
      if (!limits) return std::unexpected("--limits: " + limits.error());
      wishes.limits = *limits;
    }
    if (flags_.deltas.empty()) return wishes;
    wishes.deltas = reconcile::deltas_named(flags_.deltas);
    if (!wishes.deltas)
      return std::unexpected(fmt::format("--deltas \"{}\": choose from causal, any, none", flags_.deltas));
    return wishes;
  }

  Reports search_all() {
    const auto selection = wishes().and_then(
        [this](const auto& wishes) { return reconcile::select_searches(*reconciler_, wishes, options_.stop); });
    if (!selection) return std::unexpected(selection.error());
    if (flags_.pure && selection->searches.at(0).features.live) return std::unexpected<std::string>(kPureAndLive);
    const auto timed = [](const reconcile::Rules& rules) { return reconcile::has_times(rules.kind); };
    if (flags_.wishes.rising_times && !reconciler_->description_is_late() && !stopped() &&
        std::none_of(selection->searches.begin(), selection->searches.end(), timed))
      return std::unexpected<std::string>("--rising-times has no effect: only lww-register and lww-map use timestamps");
    // After a stop, each kind that was asked for is reported as not tested.
    const bool has_timed_out = reconciler_->description_is_late() && !stopped();
    std::vector<KindReport> reports;
    for (const reconcile::Rules& rules : selection->searches) {
      // Each kind of data gets an equal share of the time that is left.
      const auto kinds_left = static_cast<int>(selection->searches.size() - reports.size());
      deadline_ = Clock::now() + (end_ - Clock::now()) / kinds_left;
      print_report(terminal_, reports.emplace_back(search(rules)));
      if (Signals::interrupted() || has_timed_out) break;
    }
    for (const std::string& kind : selection->lacking) {
      terminal_.print_line(
          fmt::format("  - {}: not tested, because the program can neither read nor update this type", kind));
    }
    return reports;
  }

  KindReport search(const reconcile::Rules& rules) {
    CheckProgress progress(terminal_);
    reconcile::SearchOptions options = options_;
    options.progress = [&](int histories, bool shrinking) {
      if (flags_.json && !terminal_.interactive()) return;
      progress.update(defused(rules.kind) + (shrinking ? ": shrinking history" : ""), static_cast<size_t>(histories),
                      shrinking ? 0 : static_cast<size_t>(flags_.histories));
    };
    const reconcile::Drawing drawing{flags_.histories, flags_.seed, !flags_.no_removals, !flags_.no_crashes};
    KindReport report{reconcile::search(*reconciler_, rules, drawing, options), flags_.reconciler};
    progress.clear();
    report.stopped = Signals::interrupted() ? "interrupted" : "out of time";
    if (reconciler_->description_is_late() && stopped()) {
      report.note = "The program had not answered \"describe\" by then, so nothing was tested.";
    } else if (reconciler_->description_is_late() && report.findings.empty()) {
      report.note = fmt::format(
          "The program did not answer \"describe\" within {}, so the harness does not know what to test. Raise "
          "--timeout, or describe it with flags such as --kind and add --no-describe.",
          flags_.timeout);
    }
    save_findings(report);
    return report;
  }

  void save_findings(KindReport& report) {
    for (reconcile::Finding& finding : report.findings) {
      if (finding.known) continue;
      // If the file cannot be saved, the verdict and the exit code stay the same.
      if (const auto saved = save(finding); !saved) complain(0, "the finding was not saved: " + saved.error());
    }
  }

  std::expected<void, std::string> save(reconcile::Finding& finding) {
    constexpr size_t kLongestName = 100;
    if (directory_.empty()) {
      const auto made = create_other_directory(flags_.store, "reconcile");
      if (!made) return std::unexpected(made.error());
      directory_ = *made;
    }
    finding.history.reconciler = flags_.reconciler;
    std::string kind = finding.history.rules.kind.substr(0, kLongestName);
    std::replace_if(
        kind.begin(), kind.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
    std::filesystem::path file = directory_ / (kind + ".json");
    std::error_code ignored;
    for (int number = 2; std::filesystem::exists(file, ignored); ++number)
      file.replace_filename(fmt::format("{}-{}.json", kind, number));
    return write_file(file, to_file(finding.history)).and_then([&] {
      finding.file = file.string();
      std::vector<std::string> words{"fuzz", "reconcile", "--replay", shown(file)};
      if (!flags_.reconciler.empty()) words.insert(words.end(), {"--reconciler", flags_.reconciler});
      if (flags_.pure) words.emplace_back("--pure");
      finding.again = program_name() + " " + command_of(words);
      file.replace_extension(".svg");
      return write_file(file, picture_of(finding.history.rules, finding.smallest)).transform([&] {
        finding.picture = shown(file);
      });
    });
  }

  void print_unmatched_names(const std::vector<KindReport>& reports) {
    for (const std::string& line : options_.known) {
      const auto fits = [&line](const reconcile::Finding& each) { return reconcile::fits_pattern(line, each.name); };
      if (std::ranges::none_of(reports,
                               [&fits](const KindReport& each) { return std::ranges::any_of(each.findings, fits); }))
        terminal_.print_line("  - known, but not found: " + defused(line));
    }
  }

  std::expected<reconcile::History, std::string> read_history(const std::string& file) const {
    constexpr size_t kLargestFileMb = 64;
    std::ifstream in(file, std::ios::binary);
    std::string text;
    for (std::array<char, 1 << 16> block; in.read(block.data(), block.size()), in.gcount() > 0;) {
      text.append(block.data(), static_cast<size_t>(in.gcount()));
      if (text.size() > kLargestFileMb << 20)
        return std::unexpected(fmt::format("it is larger than {} MiB", kLargestFileMb));
    }
    if (!in.is_open() || in.bad()) return errno_error("cannot read it");
    auto history =
        checkers::as_utf8(text).and_then([](const std::string& json) { return reconcile::load_history(json); });
    if (!history) return history;
    if (flags_.pure && history->rules.features.live) return std::unexpected<std::string>(kPureAndLive);
    // For safety, the reconciler command in the saved history is never run. The user must give it on the command line.
    if (flags_.reconciler.empty() &&
        (!history->reconciler.empty() || history->rules.features != reconcile::Features() ||
         !history->rules.setting.is_null())) {
      return std::unexpected(
          "the program must be given on the command line; this failure was found with --reconciler " +
          shell_quoted(history->reconciler));
    }
    return history;
  }

  Reports replay_all() {
    const auto files = saved_histories(flags_.replay);
    if (!files) return std::unexpected(fmt::format("--replay {}: {}", flags_.replay, files.error()));
    std::map<std::string, reconcile::History> histories;
    for (const std::string& file : *files) {
      auto history = read_history(file);
      if (!history) return std::unexpected(fmt::format("--replay {}: {}", file, history.error()));
      if (std::error_code ignored; std::filesystem::equivalent(file, flags_.junit, ignored))
        return std::unexpected(fmt::format("--junit {}: that would overwrite a saved history", flags_.junit));
      histories.emplace(file, std::move(*history));
    }
    std::vector<KindReport> reports;
    for (const auto& [file, history] : histories) {
      reports.push_back({replay_saved(*reconciler_, history, options_), flags_.reconciler, "", file});
      if (options_.shrinks_saved) save_findings(reports.back());
      print_report(terminal_, reports.back(), file != flags_.replay);
    }
    return reports;
  }

  const ReconcileFlags& flags_;
  const Signals signals_;
  Terminal terminal_;
  reconcile::SearchOptions options_;
  Clock::time_point end_;       // when the time for the whole command is up
  Clock::time_point deadline_;  // when the time for the current kind of data is up
  std::unique_ptr<reconcile::Reconciler> reconciler_;
  std::filesystem::path directory_;  // where failures are saved; created at the first failure
};

std::string reconcile_footer() {
  std::string text = R"(Examples
  harness fuzz reconcile
      Test the merge code of the built-in store.
  harness fuzz reconcile --reconciler "python3 counter.py" --runs 10000
      Test your own merge function, with each data type that it declares.
  harness fuzz reconcile --kind cart --local --reconciler ./my-set
  harness fuzz reconcile --replay store/latest-reconcile/cart.json \
    --reconciler ./my-set
  harness fuzz reconcile --replay saved/ --reconciler ./my-set --junit out.xml
      Replay every history in a folder, as regression tests in CI.

This command generates random histories of updates, merges, deltas and crashes
on several replicas of one key. After every step, each replica's value must
match what a model computes from the updates that the replica has seen. For
each finding, the smallest failing history is printed, and saved with a picture.
The program gets a state with each request, or keeps live replicas as an
application does. docs/guides/reconcile.md shows how to write one in 15 to 30
lines, and how to test a C++ type without a program.

Kinds
)";
  for (const reconcile::KindInfo& kind : reconcile::kinds())
    text += fmt::format("  {:<19}{}\n", kind.name, wrap(kind.summary, 21, 80));
  return text + fmt::format("  {:<19}{}\n", "map:KIND", "keys that hold maps, counters, sets, registers or flags") +
         "\nExit codes: 0 passed, 1 failed, 2 unknown (stopped early, or no update had an\neffect), 254 bad "
         "arguments.\n";
}

}  // namespace

CarryOut add_reconcile(CLI::App& app) {
  auto flags = std::make_shared<ReconcileFlags>();
  ReconcileFlags& f = *flags;
  app.footer(reconcile_footer());
  app.add_option("--reconciler", f.reconciler,
                 "the program to test; it reads and writes JSON lines (default: the built-in store's code)")
      ->type_name("PROGRAM")
      ->each([](const std::string& command) {
        if (words_of(command).empty()) throw CLI::ValidationError("the command is empty");
      });
  CLI::Option* local = app.add_flag("--local", f.local,
                                    "for CRDTs whose updates act on the replica's current state, as in most libraries. "
                                    "By default an update carries the context of an earlier read, as in Dynamo");
  // These flags cannot be combined with --replay, because a saved history contains their settings.
  const std::vector<CLI::Option*> of_a_search = {
      local,
      app.add_flag("--contexts", f.contexts,
                   "updates carry the context that their client read, as in Dynamo (default for values, cart)")
          ->excludes(local),
      app.add_option("--kind", f.wishes.kinds, "the data types to test (default: all that the program supports)")
          ->delimiter(',')
          ->type_name("KIND,…"),
      app.add_option("--deltas", f.deltas,
                     "order in which deltas are delivered: causal, any or none (default: what the program declares)")
          ->type_name("ORDER"),
      app.add_option("--runs", f.histories, "number of histories for each data type")
          ->type_name("COUNT")
          ->capture_default_str()
          ->check(CLI::Range(1, 10'000'000)),
      app.add_option("--replicas", f.wishes.replicas, "number of replicas; with 1, nothing is merged")
          ->type_name("COUNT")
          ->capture_default_str()
          ->check(CLI::Range(1, reconcile::kMostReplicas)),
      app.add_option("--seed", f.seed, "the seed of all random choices")->type_name("NUMBER")->capture_default_str(),
      app.add_option("--amounts", f.wishes.amounts, "use only these increments, for example 1,-1")
          ->delimiter(',')
          ->type_name("NUMBER,…"),
      app.add_option("--limits", f.limits, "limits on names, sizes and times, for example '{\"max_items\":100}'")
          ->type_name("JSON"),
      app.add_flag("--no-removals", f.no_removals, "generate no removals, deletes or disables"),
      app.add_flag("--no-crashes", f.no_crashes, "generate no crashes: replicas keep their state and their ID"),
      app.add_flag("--rising-times", f.wishes.rising_times, "lww-register, lww-map: timestamps always increase"),
      app.add_flag("--first-only", f.first_only, "stop at the first finding that is not known"),
      app.add_flag("--no-describe", f.no_describe, "do not ask the program to describe itself"),
      app.add_option("--state-limit", f.wishes.state_limit,
                     "maximum size of a state after everything has been removed or replaced")
          ->type_name("BYTES")
          ->check(CLI::Range(1, 1 << 20))};
  CLI::Option* replay =
      app.add_option("--replay", f.replay, "replay a saved history, or all in a folder, instead of searching")
          ->type_name("FILE");
  for (CLI::Option* option : of_a_search) {
    option->each([replay](const std::string&) {
      if (replay->count() > 0)
        throw CLI::ValidationError("cannot be combined with --replay, which takes its settings from the file");
    });
  }
  app.add_flag("--pure", f.pure, "spread requests over several processes, to detect hidden state");
  app.add_option("--timeout", f.timeout, "how long to wait for each answer of the program")
      ->type_name("TIME")
      ->capture_default_str();
  app.add_option("--time", f.time_limit, "total time to search and shrink (default: no limit)")->type_name("TIME");
  app.add_option("--shrink-time", f.shrink_time,
                 "processor time to shrink each finding; with --replay, it shrinks the saved history")
      ->type_name("TIME")
      ->each([&f](const std::string&) { f.has_shrink_time = true; })
      ->capture_default_str();
  app.add_option("--store", f.store, "folder for failing histories")->type_name("DIR")->capture_default_str();
  add_search_flag(app, "known", f.known);
  add_search_flag(app, "junit", f.junit);
  app.add_flag("--json", f.json, "print the results as JSON; other output goes to stderr");
  return [flags] { return ReconcileCommand(*flags).run(); };
}

}  // namespace harness
