// The command `harness fuzz reconcile`.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <fstream>
#include <iostream>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/cli/command.h"
#include "harness/cli/series.h"
#include "harness/reconcile/models/model.h"
#include "harness/reconcile/program/picture.h"
#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/search/report.h"
#include "harness/reconcile/search/selection.h"
#include "harness/report/check_progress.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"

namespace harness {

namespace {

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
  std::string timeout = "10s";
  std::string time_limit;
  std::string shrink_time = "10s";
  std::string replay;
  std::string junit;
  std::string store = "store";
  bool json = false;
};

tl::expected<std::chrono::milliseconds, std::string> time_above_zero(const std::string& flag, const std::string& text) {
  const auto time = parse_duration(text);
  if (!time) return tl::unexpected(flag + ": " + time.error());
  if (time->count() == 0) return tl::unexpected(flag + " must be above 0");
  return *time;
}

// Returns a hint that suggests a command-line flag, or "". A hint is given when the test may have failed only because
// it demands more than the tested program guarantees.
std::string hint_at_flag(const KindReport& report, const ReconcileFlags& flags) {
  constexpr int64_t kLargeAmount = 1000;
  if (report.found.passes_locally && !flags.contexts) {
    return "This history fails only under Dynamo's rule that an update supersedes just what its client had read. If "
           "your updates apply to the replica's current state, as in most CRDT libraries, add --local.";
  }
  const auto& steps = report.found.smallest.steps;
  const auto adds_much = [](const reconcile::TakenStep& taken) {
    const reconcile::Json& operation = taken.step.operation;
    return operation.contains("amount") && std::abs(operation["amount"].get<int64_t>()) > kLargeAmount;
  };
  if (report.rules.kind.ends_with("counter") && !reconcile::is_laws(report.rules.kind) &&
      report.rules.amounts.empty() && std::any_of(steps.begin(), steps.end(), adds_much)) {
    return "If your counter does not support such large amounts, choose others, for example --amounts 1,2,-1.";
  }
  const auto is_not_later = [](const reconcile::TakenStep& taken) {
    return taken.step.operation.contains("ticks") && taken.step.operation["ticks"] <= 0;
  };
  if (reconcile::has_times(report.rules.kind) && std::any_of(steps.begin(), steps.end(), is_not_later)) {
    return "If each write's timestamp is always later than any that its replica has seen, add --rising-times.";
  }
  return "";
}

// The protocol allows a program to rely on the rule that only what it shows is removed.
bool rejects_absent_deletes(const KindReport& report) {
  const reconcile::Outcome& smallest = report.found.smallest;
  return report.rules.kind == "lww-map" && report.rules.limits.absent_deletes && smallest.steps.size() == 1 &&
         smallest.steps[0].step.what == reconcile::Step::Do::kRemove && smallest.failure &&
         smallest.failure->cause == reconcile::Failure::Cause::kBadAnswer;
}

// Returns a hint if the failure needs a name or a size for which the program may not be meant, or "".
std::string hint_at_limits(const KindReport& report) {
  const reconcile::Outcome& smallest = report.found.smallest;
  for (const reconcile::TakenStep& taken : smallest.steps) {
    if (taken.step.clock > 0)
      return R"(If your program does not support such times, declare "max_time" or "max_time_span" in its "limits".)";
    if (taken.step.actor > 0)
      return R"(If your program does not support such actors, declare "max_actor_number" in its "limits".)";
    if (report.rules.kind == "text" && taken.step.operation.contains("bytes"))
      return R"(This history needs a character outside ASCII. Check that "text_unit" says what your indexes count.)";
  }
  const reconcile::Names plain = reconcile::plain_names(report.rules.limits);
  const auto is_unusual = [&](const reconcile::TakenStep& taken) {
    return taken.step.count > 1 || (!reconcile::is_laws(report.rules.kind) &&
                                    !other_than(plain, reconcile::names_in(taken.step.operation)).empty());
  };
  if (std::ranges::none_of(report.found.smallest.steps, is_unusual)) return "";
  return "If your program does not support the item names or the number of updates in this history, declare its "
         "\"limits\" (docs/guides/reconcile.md).";
}

// Returns a hint if the program may be correct by other rules than those of its kind, or "". Types differ in what they
// make of two or more updates, and maps also in the requests that they expect.
std::string hint_at_laws(const KindReport& report) {
  using Cause = reconcile::Failure::Cause;
  const std::string& kind = report.rules.kind;
  const reconcile::Outcome& smallest = report.found.smallest;
  const bool is_map = kind.starts_with("map:") || kind == "lww-map";
  const auto updates = std::ranges::count_if(smallest.steps, [](const auto& taken) { return taken.step.updates(); });
  const Cause cause = smallest.failure->cause;
  if (!(cause == Cause::kWrongValue && updates > 1) &&
      !(is_map && (cause == Cause::kWrongValue || cause == Cause::kBadAnswer)))
    return "";
  const bool may_be_timed = kind == "map:lww-register" || kind == "map:register";
  return fmt::format(
      "{}If your type has different semantics from {}, test it with --kind laws, which checks only general laws, such "
      "as that merges commute.",
      may_be_timed ? "If timestamps decide between a delete and a write, use --kind lww-map. " : "", kind);
}

std::string hint_for(const KindReport& report, const ReconcileFlags& flags) {
  std::string hint = hint_at_flag(report, flags);
  if (flags.reconciler.empty()) return hint;
  // A failure that needs unusual input has passed the plain histories, so its kind probably fits.
  std::string more = hint_at_limits(report);
  if (more.empty()) more = hint_at_laws(report);
  return hint + (hint.empty() || more.empty() ? "" : " ") + more;
}

// `path` itself, or all JSON files in and below that folder.
tl::expected<std::set<std::string>, std::string> saved_histories(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::set{path};
  std::set<std::string> files;
  for (std::filesystem::recursive_directory_iterator each(path, error), end; !error && each != end;
       each.increment(error)) {
    if (each->path().extension() == ".json") files.insert(each->path());
  }
  if (error || files.empty()) return tl::unexpected(error ? error.message() : "the folder has no .json file");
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
    reconcile::Json results = reconcile::Json::array();
    int exit_code = 0;
    for (const KindReport& report : *reports) {
      results.push_back(to_json(report));
      if (exit_code != 1 && report.exit_code() != 0) exit_code = report.exit_code();
    }
    if (flags_.json) std::cout << results.dump(2, ' ', false, reconcile::Json::error_handler_t::replace) << std::endl;
    if (flags_.junit.empty()) return exit_code;
    const auto written = write_file(flags_.junit, to_junit(*reports));
    return written ? exit_code : complain(kHarnessFailed, "--junit: " + written.error());
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Reports = tl::expected<std::vector<KindReport>, std::string>;

  bool stopped() const { return Signals::interrupted() || Clock::now() > deadline_; }

  // Parses the flags that are durations, and starts the reconciler.
  tl::expected<void, std::string> start() {
    const auto timeout = time_above_zero("--timeout", flags_.timeout);
    if (!timeout) return tl::unexpected(timeout.error());
    const auto limit =
        flags_.time_limit.empty() ? std::chrono::hours(24 * 365) : time_above_zero("--time-limit", flags_.time_limit);
    if (!limit) return tl::unexpected(limit.error());
    const auto shrink_time = parse_duration(flags_.shrink_time);
    if (!shrink_time) return tl::unexpected("--shrink-time: " + shrink_time.error());
    shrink_time_ = *shrink_time;
    end_ = deadline_ = Clock::now() + *limit;

    const std::vector<std::string> argv = words_of(flags_.reconciler);
    reconciler_ = reconcile::make_node_reconciler();
    if (argv.empty()) return {};
    auto program = reconcile::make_program_reconciler(argv, {.timeout = *timeout,
                                                             .pure = flags_.pure,
                                                             .describes = !flags_.no_describe && flags_.replay.empty(),
                                                             .cancelled = [this] { return stopped(); }});
    if (!program) return tl::unexpected("--reconciler: " + program.error());
    reconciler_ = std::move(*program);
    return {};
  }

  tl::expected<reconcile::Wishes, std::string> wishes() const {
    reconcile::Wishes wishes = flags_.wishes;
    if (wishes.kinds == std::vector<std::string>{"all"}) wishes.kinds.clear();
    if (flags_.local || flags_.contexts) wishes.local = flags_.local;
    if (!flags_.limits.empty()) {
      const auto limits = reconcile::parse_limits(reconcile::Json::parse(flags_.limits, nullptr, false));
      if (!limits) return tl::unexpected("--limits: " + limits.error());
      wishes.limits = *limits;
    }
    if (flags_.deltas.empty()) return wishes;
    wishes.deltas = reconcile::deltas_named(flags_.deltas);
    if (!wishes.deltas)
      return tl::unexpected(fmt::format("--deltas \"{}\": choose from causal, any, none", flags_.deltas));
    return wishes;
  }

  Reports search_all() {
    const auto selection =
        wishes().and_then([this](const auto& wishes) { return reconcile::select_searches(*reconciler_, wishes); });
    if (!selection) return tl::unexpected(selection.error());
    if (flags_.pure && selection->searches.at(0).features.live) return tl::unexpected<std::string>(kPureAndLive);
    const auto timed = [](const reconcile::Rules& rules) { return reconcile::has_times(rules.kind); };
    if (flags_.wishes.rising_times && !reconciler_->description_is_late() && !stopped() &&
        std::none_of(selection->searches.begin(), selection->searches.end(), timed))
      return tl::unexpected<std::string>("--rising-times has no effect: only lww-register and lww-map use timestamps");
    std::vector<KindReport> reports;
    for (const reconcile::Rules& rules : selection->searches) {
      // Each kind of data gets an equal share of the time that is left.
      const auto kinds_left = static_cast<int>(selection->searches.size() - reports.size());
      deadline_ = Clock::now() + (end_ - Clock::now()) / kinds_left;
      print_search(terminal_, reports.emplace_back(search(rules)));
      if (Signals::interrupted() || reconciler_->description_is_late()) break;
    }
    for (const std::string& kind : selection->lacking) {
      terminal_.print_line(
          fmt::format("  - {}: not tested, because the program can neither read nor update this type", kind));
    }
    return reports;
  }

  KindReport search(const reconcile::Rules& rules) {
    CheckProgress progress(terminal_);
    const auto show = [&](int histories, bool shrinking) {
      if (flags_.json && !terminal_.interactive()) return;
      progress.update(defused(rules.kind) + (shrinking ? ": shrinking history" : ""), static_cast<size_t>(histories),
                      shrinking ? 0 : static_cast<size_t>(flags_.histories));
    };
    const reconcile::Drawing drawing{flags_.histories, flags_.seed, !flags_.no_removals, !flags_.no_crashes};
    KindReport report{
        rules, reconcile::search(*reconciler_, rules, drawing, {shrink_time_, [this] { return stopped(); }, show}),
        flags_.reconciler, flags_.histories};
    progress.clear();
    report.stopped = Signals::interrupted() ? "interrupted" : "out of time";
    if (reconciler_->description_is_late()) {
      report.hint = fmt::format(
          "The program did not answer \"describe\" within {}, so the harness does not know what to test. Raise "
          "--timeout, or describe it with flags such as --kind and add --no-describe.",
          flags_.timeout);
    }
    if (!report.found.smallest.failure) return report;
    if (rejects_absent_deletes(report)) {
      terminal_.print_line("  - lww-map: deletes of absent keys are not tested, because the program fails on them");
      report.rules.limits.absent_deletes = false;
      return search(report.rules);
    }
    report.hint = hint_for(report, flags_);
    // If the file cannot be saved, the verdict and the exit code stay the same.
    if (const auto saved = save(report); !saved) complain(0, "the finding was not saved: " + saved.error());
    return report;
  }

  tl::expected<void, std::string> save(KindReport& report) {
    constexpr size_t kLongestName = 100;
    if (directory_.empty()) {
      const auto made = create_other_directory(flags_.store, "reconcile");
      if (!made) return tl::unexpected(made.error());
      directory_ = *made;
    }
    std::string name = report.rules.kind.substr(0, kLongestName);
    std::replace_if(
        name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
    std::error_code ignored;
    while (std::filesystem::exists(directory_ / (name + ".json"), ignored)) name += '-';
    const std::filesystem::path file = directory_ / (name + ".json");
    const reconcile::History history{report.rules, steps_of(report.found.smallest), flags_.reconciler};
    return write_file(file, to_file(history)).and_then([&] {
      report.file = file.string();
      std::vector<std::string> words{"fuzz", "reconcile", "--replay", shown(file)};
      if (!flags_.reconciler.empty()) words.insert(words.end(), {"--reconciler", flags_.reconciler});
      if (flags_.pure) words.emplace_back("--pure");
      report.again = program_name() + " " + command_of(words);
      const std::filesystem::path picture = directory_ / (name + ".svg");
      return write_file(picture, picture_of(report.rules, report.found.smallest)).map([&] {
        report.picture = shown(picture);
      });
    });
  }

  tl::expected<reconcile::History, std::string> read_file(const std::string& file) const {
    constexpr size_t kLargestFileMb = 64;
    std::ifstream in(file, std::ios::binary);
    std::string text;
    for (std::array<char, 1 << 16> block; in.read(block.data(), block.size()), in.gcount() > 0;) {
      text.append(block.data(), static_cast<size_t>(in.gcount()));
      if (text.size() > kLargestFileMb << 20)
        return tl::unexpected(fmt::format("it is larger than {} MiB", kLargestFileMb));
    }
    if (!in.is_open() || in.bad()) return errno_error("cannot read it");
    auto history = reconcile::parse_history(checkers::as_utf8(text));
    if (!history) return history;
    const std::string& kind = history->rules.kind;
    const auto known = reconcile::kind_named(kind);
    if (!known) return tl::unexpected(fmt::format("kind \"{}\": {}", kind, known.error()));
    history->rules.local = reconcile::updates_are_local(**known, history->rules.local);
    if (const std::string why = check_rules(history->rules); !why.empty()) return tl::unexpected(why);
    if (flags_.pure && history->rules.features.live) return tl::unexpected<std::string>(kPureAndLive);
    // For safety, the reconciler command in the saved history is never run. The user must give it on the command line.
    if (flags_.reconciler.empty() &&
        (!history->reconciler.empty() || history->rules.features != reconcile::Features())) {
      return tl::unexpected("the program must be given on the command line; this failure was found with --reconciler " +
                            shell_quoted(history->reconciler));
    }
    return history;
  }

  Reports replay_all() {
    const auto files = saved_histories(flags_.replay);
    if (!files) return tl::unexpected(fmt::format("--replay {}: {}", flags_.replay, files.error()));
    std::map<std::string, reconcile::History> histories;
    for (const std::string& file : *files) {
      auto history = read_file(file);
      if (!history) return tl::unexpected(fmt::format("--replay {}: {}", file, history.error()));
      if (std::error_code ignored; std::filesystem::equivalent(file, flags_.junit, ignored))
        return tl::unexpected(fmt::format("--junit {}: that would overwrite a saved history", flags_.junit));
      histories.emplace(file, std::move(*history));
    }
    std::vector<KindReport> reports;
    for (const auto& [file, history] : histories) {
      KindReport& report = reports.emplace_back(KindReport{history.rules, {}, flags_.reconciler, 1});
      report.replayed = file;
      if (!stopped()) report.found.smallest = replay_exactly(*reconciler_, history);
      report.found.histories = stopped() ? 0 : 1;
      if (stopped()) report.found.smallest.failure.reset();
      print_replay(terminal_, report, file != flags_.replay);
    }
    return reports;
  }

  const ReconcileFlags& flags_;
  const Signals signals_;
  Terminal terminal_;
  std::chrono::milliseconds shrink_time_{};
  Clock::time_point end_;       // when the time for the whole command is up
  Clock::time_point deadline_;  // when the time for the current kind of data is up
  std::unique_ptr<reconcile::Reconciler> reconciler_;
  std::filesystem::path directory_;  // where failures are saved; created at the first failure
};

std::string reconcile_footer() {
  std::string text = R"(Examples
  harness fuzz reconcile
      Test the merge code of the built-in store.
  harness fuzz reconcile --reconciler "python3 counter.py" --histories 10000
      Test your own merge function, with each data type that it declares.
  harness fuzz reconcile --kind cart --local --reconciler ./my-set
  harness fuzz reconcile --replay store/latest-reconcile/cart.json \
    --reconciler ./my-set
  harness fuzz reconcile --replay saved/ --reconciler ./my-set --junit out.xml
      Replay every history in a folder, as regression tests in CI.

This command generates random histories of updates, merges, deltas and crashes
on several replicas of one key. After every step, each replica's value must
match what a model computes from the updates that the replica has seen. The
smallest failing history is printed, and saved with a picture. The program
gets a state with each request, or keeps live replicas as an application does.
docs/guides/reconcile.md shows how to write one in 15 to 30 lines.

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
      app.add_option("--histories", f.histories, "number of histories for each data type")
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
  app.add_option("--time-limit", f.time_limit, "total time to search and shrink (default: no limit)")
      ->type_name("TIME");
  app.add_option("--shrink-time", f.shrink_time, "how long to shrink each failure")
      ->type_name("TIME")
      ->capture_default_str();
  app.add_option("--store", f.store, "folder for failing histories")->type_name("DIR")->capture_default_str();
  add_junit_flag(app, f.junit);
  app.add_flag("--json", f.json, "print the results as JSON; other output goes to stderr");
  return [flags] { return ReconcileCommand(*flags).run(); };
}

}  // namespace harness
