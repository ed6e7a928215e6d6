#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <utility>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/rows/row_places.h"
#include "checkers/judge/conclusion.h"
#include "checkers/judge/other_readings.h"
#include "checkers/step_model.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/options.h"
#include "harness/cli/results.h"
#include "harness/cli/run_argument.h"
#include "harness/cli/series.h"
#include "harness/cli/spellings.h"
#include "harness/report/check_progress.h"
#include "harness/report/page/html_report.h"
#include "harness/report/proofs.h"
#include "harness/report/text.h"
#include "harness/report/wording.h"
#include "harness/session/check_flags.h"
#include "harness/session/report_facts.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kCheckExamples = R"(Examples
  harness check
      Check the history of the newest run, or fuzz failure, again.
  harness check history.edn --explain --report history.html
      Check a Jepsen history, show each violation, and write an HTML report.
  harness check history.edn --checker linearizable --model cas-register \
    --initial 0
  harness check history.jsonl --model snapshot-isolation
      Check transactions (docs/guides/transactions.md).
  harness check history.jsonl --model ./model.py
      Check linearizability against your own model (docs/guides/models.md).
  harness check ops.csv --field key=Account --absent 'redis: nil'
      Check a CSV history whose keys are in the column Account, and in which
      'redis: nil' means not found (docs/reference/reading-histories.md).
  zcat big.jsonl.gz | harness check - --time-budget 5m

Models for single keys: register, cas-register, multi-register, list-append,
mutex, reentrant-mutex, kv, queue, stack.

Models for transactions: strict-serializable, serializable, snapshot-isolation,
repeatable-read, consistent-view, causal, read-committed, read-uncommitted.
docs/guides/transactions.md lists their strong- and strong-session- variants,
and Elle's other names.

docs/reference/jepsen-formats.md describes the file formats. A line that cannot
be parsed stops the check with FILE:LINE:COLUMN: REASON and exit code 254.
Ctrl-C stops a long check and prints the results so far.
)";

std::string extent_of(const Source& source) {
  const auto keys = static_cast<int64_t>(source.packed.operations.keys());
  checkers::EventPair first;
  if (keys > 0) source.packed.operations.get(0, first);
  const size_t supplied = checkers::is_supplied(first.invocation) ? source.packed.operations.size() : 0;
  // Transactions and logs have their keys within their values, and their checkers count those.
  const bool has_keys = keys != 1 || !first.invocation.key.empty();
  const auto& table = source.rows.table;
  return fmt::format("{}, {} {}{}", source.name,
                     with_commas(static_cast<int64_t>(table ? table->rows().size() : source.packed.events - supplied)),
                     table ? "rows" : "lines of operations",
                     has_keys ? fmt::format(", {} key{}", with_commas(keys), keys == 1 ? "" : "s") : "");
}

// Removes synthetic invocations from the history and from the reported violations. The parser adds one for each
// completion that has no invocation. They must not be shown, because reports quote only lines that are in the file.
void hide_supplied_invocations(checkers::History& history, checkers::Judgement& judgement) {
  std::erase_if(history.events, checkers::is_supplied);
  for (checkers::Result& result : judgement.results) {
    for (checkers::Witness& witness : result.witnesses)
      witness.events.erase(std::unique(witness.events.begin(), witness.events.end()), witness.events.end());
  }
}

// Makes the proofs cite the lines of a file of rows.
void point_into_rows(const checkers::RowAccount& rows, checkers::Judgement& judgement) {
  const auto point = [&rows](checkers::Text& text) { point_into_file(rows, text); };
  for (checkers::Result& result : judgement.results) {
    const std::string passage = result.obstacle.why.str();
    point(result.obstacle.why);
    if (const size_t at = result.summary.find(passage); at != std::string::npos)
      result.summary.replace(at, passage.size(), result.obstacle.why.str());
    for (checkers::Witness& witness : result.witnesses) witness.edit_texts(point);
  }
}

// The results for --json. For a file of rows they have the reading, and each witness has the places of its rows.
checkers::Value results_of(const checkers::Judgement& judgement, const checkers::RowAccount& rows) {
  checkers::Value all = checkers::to_value(judgement);
  if (!rows.table) return all;
  checkers::List results = all["results"].list();
  for (size_t i = 0; i < results.size(); ++i) {
    checkers::List witnesses = results[i]["witnesses"].list();
    for (size_t j = 0; j < witnesses.size(); ++j) {
      checkers::List places;
      for (const size_t row : rows_of(rows, judgement.results[i].witnesses[j].events))
        places.emplace_back(place_of_row(*rows.table, row));
      witnesses[j].set("places", std::move(places));
    }
    results[i].set("witnesses", std::move(witnesses));
  }
  all.set("results", std::move(results));
  all.set("reading", reading_as_value(rows));
  return all;
}

std::vector<Fact> facts_of(const Source& source) {
  std::vector<Fact> facts = {{"history", extent_of(source)}};
  if (!source.rows.table) return facts;
  for (const auto& [name, text] : reading_in_words(source.rows)) facts.push_back({name, on_one_line(text)});
  return facts;
}

// Prints a summary of the check: the size of the history, its data type, and the checkers that ran.
void print_subject(Terminal& terminal, std::vector<Fact> facts, const checkers::History& history,
                   const checkers::Judgement& judgement, const CheckFlags& flags, std::chrono::nanoseconds reading,
                   std::chrono::nanoseconds judging) {
  facts.push_back({"took", fmt::format("{} to read, {} to check", to_text(reading), to_text(judging))});
  std::vector<std::string_view> ran;
  for (const checkers::Result& result : judgement.results) {
    if (result.checker != checkers::kReadingResult && result.checker != checkers::kCompletionResult)
      ran.push_back(result.checker);
  }
  if (history.test.workload.empty()) {
    const checkers::DataType& data_type = judgement.data_type;
    facts.push_back({"data type", data_type.name.empty() ? fmt::format("not recognised ({})", data_type.why)
                                                         : fmt::format("{}: {}", data_type.name, data_type.why)});
    if (flags.checkers.empty())
      facts.push_back({"checkers", fmt::format("{} ({}; select others with --checker)", fmt::join(ran, ", "),
                                               data_type.name.empty() ? "statistics only" : "chosen by data type")});
  }
  print_facts(terminal, facts);
}

// Returns why the file that `flag` names cannot be written, or "" if it can.
std::string why_no_output(std::string_view flag, const std::string& file, const std::string& history) {
  if (std::error_code ignored; std::filesystem::equivalent(file, history, ignored))
    return fmt::format("{} {} would overwrite the history", flag, file);
  return why_not_writable(flag, file);
}

// Names a flag that played no part in the judgement, or returns "".
std::string why_flags_are_idle(const checkers::CheckOptions& how, const checkers::TestInfo& test,
                               const checkers::Judgement& judgement) {
  const std::optional<checkers::DataKind> kind = checkers::kind_of_model(judgement.data_type.name);
  const bool transactions = kind && is_transactional(*kind);
  if (!how.isolation.empty() && !transactions)
    return fmt::format("--model {} applies to transactions, but none were recognised in this history: {}",
                       how.isolation, judgement.data_type.why);
  if (test.workload.empty()) return "";
  if (how.quorums) return "--quorums has no effect: a history recorded by the harness already contains N, R and W";
  if (how.negative_balances && !usage_of(kind_of(test)).has_accounts)
    return "--negative-balances has no effect: the workload is " + test.workload;
  const bool searched = std::any_of(judgement.results.begin(), judgement.results.end(),
                                    [](const checkers::Result& result) { return result.checker == "linearizable"; });
  if (how.model.empty() || !how.only.empty() || searched || transactions) return "";
  return fmt::format("--model {} has no effect on the checkers of this run: add --checker linearizable", how.model);
}

int check_command(CheckFlags flags, const std::string& junit) {
  const auto meant = run_meant_by(flags.history);
  if (!meant) return complain(kBadArguments, meant.error());
  flags.history = *meant;
  if (const std::string why = why_no_output("--junit", junit, flags.history); !junit.empty() && !why.empty())
    return complain(kBadArguments, why);
  const Signals signals;
  Workers workers(static_cast<size_t>(flags.threads.value_or(0)));
  auto how = check_options_of(flags, workers);
  if (!how) return complain(kBadArguments, how.error());
  Terminal progress_terminal(stderr);
  CheckProgress progress(progress_terminal);
  how->progress = [&progress](std::string_view what, size_t done, size_t of) { progress.update(what, done, of); };
  const auto began = SteadyClock::now();
  auto source = read_source(flags, workers, how->progress, export_asked_for(*how), how->step_model != nullptr);
  if (!source) {
    progress.clear();
    return complain(source.error().exit_code, source.error().message);
  }

  if (flags.report) {
    const std::string why = why_no_output("--report", *flags.report, source->name);
    if (!why.empty()) {
      progress.clear();
      return complain(kBadArguments, why);
    }
  }

  if (how->initial) how->initial = initial_for(*source, *how->initial);
  const auto read = SteadyClock::now();
  const std::vector<Fact> facts = facts_of(*source);
  const std::string name = std::filesystem::path(source->name).filename().string();
  using enum checkers::Keep;
  auto [judgement, history] = checkers::judge_file(std::move(source->packed), *source, *how,
                                                   flags.report    ? kAll
                                                   : flags.explain ? kWitnesses
                                                                   : kNone);
  const checkers::RowAccount& rows = source->rows;
  if (rows.table) point_into_rows(rows, judgement);
  const auto judged = SteadyClock::now();
  progress.clear();

  if (how->step_model && !how->step_model->failure().empty() && !Signals::interrupted())
    return complain(kBadArguments, "--model: " + how->step_model->failure());
  if (const std::string why = why_flags_are_idle(*how, history.test, judgement); !why.empty())
    return complain(kBadArguments, why);

  std::vector<std::string> notes = history.notes;
  int exit_code = checkers::exit_code(judgement.verdict);
  // A signal that comes after a valid verdict has interrupted nothing.
  if (Signals::interrupted() && judgement.verdict != checkers::Verdict::kValid)
    notes.push_back(fmt::format("interrupted by {}: these results are incomplete", Signals::name()));
  Terminal terminal(flags.json ? stderr : stdout);
  print_subject(terminal, facts, history, judgement, flags, read - began, judged - read);
  // The verdict of a whole run is as brief as the run printed it.
  const bool is_run = !history.test.promises.empty();
  const Detail detail = flags.verbose                      ? Detail::kFull
                        : is_run && flags.checkers.empty() ? Detail::kBrief
                                                           : Detail::kFigures;
  if (is_run && detail != Detail::kBrief) print_promises(terminal, history.test.promises, history.test);
  if (flags.report) {
    const StoredRun run = stored_run(flags.history);
    const auto stories = tell_witnesses(history, judgement, run);
    const auto written = write_file(
        *flags.report,
        html_report(history, judgement,
                    {.title = name, .notes = notes, .stories = stories, .logs = read_log_lines(run.folder, run.zero)}));
    if (!written) exit_code = complain(kHarnessFailed, "--report: " + written.error());
    print_facts(terminal, {{"report", written ? *flags.report : ""}});
  }
  if (flags.json) print_results(results_of(judgement, rows));
  if (!junit.empty()) {
    if (!write_junit(junit, {{name, checkers::to_value(judgement), history.test}})) exit_code = kHarnessFailed;
  }
  if (flags.explain) {
    hide_supplied_invocations(history, judgement);
    print_proofs(terminal, judgement, history, rows.table ? &rows : nullptr);
    // The example violations (witnesses) were printed above, so do not print them again.
    for (checkers::Result& result : judgement.results) result.witnesses.clear();
  }
  for (checkers::Result& result : judgement.results) {
    for (checkers::Witness& witness : result.witnesses) {
      if (rows.table) witness.events.clear();  // the file has no such numbers
    }
  }
  print_judgement(terminal, judgement, notes, history.test, detail);
  // Shrinking uses the run's own checkers, so the run itself must have failed.
  if (judgement.verdict == checkers::Verdict::kInvalid)
    print_facts(terminal,
                {shrink_fact(flags.history, recorded_results(flags.history)["verdict"].string() == "invalid")});
  return exit_code;
}

constexpr const char* kHistory = "a history file, the folder of a run, or - for standard input";

std::string format_help() {
  std::vector<std::string_view> names;
  for (const auto& format : checkers::history_formats()) names.push_back(format.name);
  return fmt::format("{} (default: detected from the content)", fmt::join(names, ", "));
}

}  // namespace

void add_source(CLI::App& app, SourceFlags& flags) {
  add_value(app, "HISTORY", "", flags.history, kHistory)->required();
  add_value(app, "--format", "NAME", flags.format, format_help());
  app.add_flag("--per-key", flags.per_key,
               "values are [key value] pairs, and each key is checked independently (default: detected)");
  for (const auto& [name, argument, meaning] : checkers::reading_flags()) {
    const auto add = [&flags, flag = std::string(name)](const std::string& text) {
      flags.reading.push_back({flag, text});
    };
    app.add_option_function<std::string>(fmt::format("--{}", name), add, std::string(meaning))
        ->trigger_on_parse()
        ->type_name(std::string(argument))
        ->group("Reading histories from other recorders");
  }
}

CarryOut add_check(CLI::App& app) {
  auto flags = std::make_shared<CheckFlags>();
  CheckFlags& f = *flags;
  app.footer(kCheckExamples);
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  add_source(app, f);
  app.get_option("HISTORY")
      ->required(false)
      ->check(why_no_name)
      ->description(
          "a history file, a results folder of harness run or fuzz, or - for standard input (default: the newest "
          "in store/)");
  app.add_option("--checker", f.checkers,
                 "run only these checkers; see harness list checkers (default: chosen by data type)")
      ->transform(checker_named)
      ->delimiter(',')
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->type_name("NAME,…");
  add_value(app, "--model", "NAME", f.model,
            "what to check against: a data type, an isolation level, or your own model as ./PROGRAM (default: "
            "detected; for transactions, strict-serializable)");
  add_value(
      app, "--initial", "VALUE", f.initial,
      "value of a key before its first write, as JSON or EDN; for the bank workload, the starting total or balances");
  add_value(app, "--quorums", "N,R,W", f.quorums,
            "N, R and W, if the history does not record them (for the checker quorum-reads)");
  app.add_flag("--negative-balances", f.negative_balances, "accounts may be overdrawn (for the checker bank)");
  add_count(app, "--threads", f.threads, 1, 1024, "number of threads (default: one per core)");
  add_value(
      app, "--time-budget", "TIME", f.time_budget,
      "time limit for expensive checks such as linearizability; the result is unknown if it runs out (default 60s)");
  add_value(app, "--memory-budget", "BYTES", f.memory_budget,
            "memory limit for expensive checks such as linearizability (default 4GB)");
  app.add_option("--log-pattern", f.log_patterns,
                 "fail if a line in a node's log matches this POSIX extended regular expression; may be repeated")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->type_name("REGEX");
  app.add_flag("--explain", f.explain, "print the operations involved in each violation");
  add_value(app, "--report", "FILE", f.report, "also write an HTML report with a timeline");
  add_json_flag(app, f.json);
  app.add_flag("-v,--verbose", f.verbose,
               "when checking a run's folder, also print the guarantees that were checked, counts of what each checker "
               "examined, and the latencies");
  auto junit = std::make_shared<std::string>();
  add_search_flag(app, "junit", *junit);
  return [flags, junit] { return check_command(*flags, *junit); };
}

CarryOut add_analyze(CLI::App& app) {
  CarryOut check = add_check(app);
  app.get_option("HISTORY")->default_val("store/latest");
  return check;
}

}  // namespace harness
