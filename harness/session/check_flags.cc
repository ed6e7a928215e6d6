#include "harness/session/check_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "checkers/formats/jepsen/poll_results.h"
#include "checkers/formats/read.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/json.h"
#include "checkers/formats/syntax/text_input.h"
#include "checkers/judge/checker.h"
#include "checkers/transactions/models.h"
#include "checkers/verdict.h"
#include "harness/base/checks.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/event_loop.h"
#include "harness/base/read_file.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/run/base/node_log.h"
#include "harness/systems/model_program.h"

namespace harness {
namespace {

using checkers::CheckOptions;
using checkers::Value;

constexpr std::string_view kModels[] = {"register",        "cas-register", "multi-register", "list-append", "mutex",
                                        "reentrant-mutex", "kv",           "queue",          "fifo-queue",  "stack"};

std::expected<void, std::string> take_model(const std::string& name, CheckOptions& how) {
  const bool of_keys = std::find(std::begin(kModels), std::end(kModels), name) != std::end(kModels);
  if (of_keys || checkers::transactions::model_named(name)) {
    (of_keys ? how.model : how.isolation) = name;
    return {};
  }
  std::error_code ignored;
  const std::vector<std::string> command =
      std::filesystem::is_regular_file(name, ignored)
          ? std::vector{(std::filesystem::path(name.starts_with("./") ? "" : ".") / name).string()}
          : words_of(name);
  if (command.size() < 2 && name.find_first_of("./") == std::string::npos) {
    return std::unexpected(
        fmt::format("unknown model \"{}\": choose from {}; for transactions, {}; or name a program, such as ./model.py",
                    name, fmt::join(kModels, ", "), fmt::join(checkers::transactions::model_names(), ", ")));
  }
  if (!how.only.empty() && std::find(how.only.begin(), how.only.end(), "linearizable") == how.only.end())
    return std::unexpected(fmt::format("--model {} has no effect: add --checker linearizable", name));
  how.model = "program";
  how.step_model = start_model(command);
  if (!how.step_model->failure().empty()) return std::unexpected("--model: " + how.step_model->failure());
  return {};
}

// Finds the history file in the folder of a run, made by this harness or by Jepsen.
std::expected<std::filesystem::path, std::string> history_in(const std::filesystem::path& folder) {
  constexpr const char* kNames[] = {"history.jsonl", "history.edn", "history.txt", "jepsen.log", "history.bincode"};
  std::error_code ignored;
  for (const char* name : kNames) {
    if (std::filesystem::exists(folder / name, ignored)) return folder / name;
  }
  return std::unexpected(
      fmt::format("{} contains no history: there is no {}. If it has a file for each client of one run, join these "
                  "with cat and check the result",
                  folder.string(), fmt::join(kNames, ", no ")));
}

bool is_of_etcd_client(const std::filesystem::path& file) {
  return (file.filename() == "operations.json" || file.filename() == "watch.json") &&
         file.parent_path().filename().string().starts_with("client-");
}

// Reads a folder with a file for each client: etcd's client-N/operations.json and watch.json, or Cobra's TN.log. If the
// folder has neither, the error is `otherwise`.
std::expected<checkers::PackedHistory, std::string> read_clients(const std::filesystem::path& folder,
                                                                 const checkers::Reading& how,
                                                                 checkers::RowAccount& rows,
                                                                 const std::string& otherwise) {
  std::vector<checkers::ClientFile> etcd, cobra;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::filesystem::path& path = entry.path();
    const std::string stem = path.stem().string();
    for (const std::filesystem::path& file : {path / "operations.json", path / "watch.json"}) {
      if (is_of_etcd_client(file) && (std::filesystem::exists(file, error) || error)) etcd.push_back({file, ""});
    }
    if (path.extension() == ".log" && stem.starts_with('T') && stem.find_last_not_of("-0123456789") == 0)
      cobra.push_back({path, ""});
  }
  std::vector<checkers::ClientFile>& files = etcd.empty() ? cobra : etcd;
  if (files.empty()) return std::unexpected(otherwise);
  std::ranges::sort(files, {}, [](const auto& file) { return std::pair(file.name.size(), file.name); });
  for (checkers::ClientFile& file : files) {
    if (!std::filesystem::is_regular_file(file.name, error) && !error)
      return std::unexpected(file.name + " is not a readable file");
    auto bytes = read_file(file.name);
    if (!bytes) return std::unexpected(bytes.error());
    file.bytes = std::move(*bytes);
  }
  if (!etcd.empty()) return checkers::read_etcd_report(files, how, rows);
  if (rows.given.has_flags)
    return std::unexpected(std::string("flags that change how fields are interpreted do not apply to Cobra logs"));
  return checkers::read_cobra_logs(files, how);
}

// Completes the history in `file` from the history.txt beside it, if it needs that (poll_results.h).
void add_poll_results(checkers::PackedHistory& history, const std::filesystem::path& file, checkers::Reading how,
                      const checkers::GivenReading& given) {
  const std::filesystem::path path = file.parent_path() / "history.txt";
  std::error_code ignored;
  if (file.filename() != "history.edn" || !is_regular_file(path, ignored) || !checkers::lacks_poll_results(history))
    return;
  how.format.clear();
  checkers::RowAccount rows;
  if (!given.changes_layout()) rows.given = given;
  std::ifstream stream(path, std::ios::binary);
  if (const auto log = checkers::read_named(stream, path.string(), how, rows)) {
    checkers::take_poll_results(history, *log);
  } else {
    history.rest.notes.push_back("history.txt was not used: " + log.error().substr(0, log.error().find('\n')));
  }
}

// Reads a file or a folder. If the history is one file in a folder, `path` becomes that file.
std::expected<checkers::PackedHistory, std::string> read_path(std::filesystem::path& path, const checkers::Reading& how,
                                                              checkers::RowAccount& rows) {
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    auto found = history_in(path);
    if (!found) return read_clients(path, how, rows, found.error());
    path = std::move(*found);
  }
  std::ifstream stream(path, std::ios::binary);
  if (!stream) return errno_error("cannot read " + path.string());
  if (is_of_etcd_client(path) && how.format.empty())
    return std::unexpected(path.string() +
                           " contains the operations of only one client: pass the folder of the whole report");
  auto history = checkers::read_named(stream, path.string(), how, rows);
  if (history) add_poll_results(*history, path, how, rows.given);
  return history;
}

}  // namespace

std::expected<size_t, std::string> parse_bytes(std::string_view text) {
  static const std::pair<std::string_view, double> kUnits[] = {{"", 1},
                                                               {"B", 1},
                                                               {"K", 1 << 10},
                                                               {"KB", 1 << 10},
                                                               {"KiB", 1 << 10},
                                                               {"M", 1 << 20},
                                                               {"MB", 1 << 20},
                                                               {"MiB", 1 << 20},
                                                               {"G", 1 << 30},
                                                               {"GB", 1 << 30},
                                                               {"GiB", 1 << 30},
                                                               {"T", 1024.0 * (1 << 30)},
                                                               {"TB", 1024.0 * (1 << 30)}};
  double number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view unit(rest, static_cast<size_t>(text.data() + text.size() - rest));
  if (error == std::errc() && std::isfinite(number) && number > 0) {
    for (const auto& [name, factor] : kUnits) {
      if (name == unit && number * factor < 1e15) return static_cast<size_t>(number * factor);
    }
  }
  return std::unexpected(fmt::format("\"{}\" is not an amount of memory: write it like 512MB or 4GB", text));
}

std::expected<Value, std::string> parse_value(const std::string& text) {
  if (auto value = checkers::parse_json(text)) return std::move(*value);
  checkers::EdnReader edn(text);
  auto form = edn.read();
  if (!form || edn.peek() != '\0' || !edn.at_end())
    return std::unexpected(fmt::format("\"{}\" is not a valid value: write it as JSON or EDN", text));
  const checkers::Notation* notation = form->notation();
  if (notation != nullptr && notation->kind == checkers::Notation::Kind::kSymbol) return Value(form->string());
  return std::move(*form);
}

std::expected<checkers::Quorums, std::string> parse_quorums(const std::string& text) {
  constexpr int kMost = 1'000'000;
  std::vector<int> numbers;
  for (const std::string& word : comma_list(text)) {
    std::from_chars(word.data(), word.data() + word.size(), numbers.emplace_back());
  }
  const auto possible = [](int number) { return number >= 1 && number <= kMost; };
  const bool whole = numbers.size() == 3 && std::all_of(numbers.begin(), numbers.end(), possible) &&
                     text == fmt::format("{}", fmt::join(numbers, ","));
  if (!whole || numbers[1] > numbers[0] || numbers[2] > numbers[0])
    return std::unexpected(
        fmt::format("\"{}\" is not a valid N,R,W: write it like 3,2,2, with R and W at most N", text));
  return checkers::Quorums{numbers[0], numbers[1], numbers[2]};
}

checkers::Value initial_for(const Source& source, const checkers::Value& initial) {
  const auto with_integers = [](const checkers::Value& value) {
    const std::string json = to_json(value);
    checkers::Value read;
    return checkers::JsonReader(json).read_data(read) && read != checkers::parse_json(json) ? read : value;
  };
  checkers::Value rounded = with_integers(initial);
  checkers::EventPair pair;
  for (size_t i = 0; rounded != initial && i < source.packed.operations.size(); ++i) {
    source.packed.operations.get(i, pair);
    if (pair.completed() && with_integers(pair.completion.value) != pair.completion.value) return initial;
  }
  return rounded;
}

std::expected<CheckOptions, std::string> check_options_of(const CheckFlags& flags, Workers& workers) {
  for (const std::string& name : flags.checkers) {
    if (auto known = check_name("checker", name, checkers::all_checkers()); !known)
      return std::unexpected(known.error());
  }
  CheckOptions how;
  how.only = flags.checkers;
  if (flags.model) {
    if (auto taken = take_model(*flags.model, how); !taken) return std::unexpected(taken.error());
  }
  if (flags.initial) {
    auto initial = parse_value(*flags.initial);
    if (!initial) return std::unexpected("--initial " + initial.error());
    how.initial = std::move(*initial);
  }
  how.negative_balances = flags.negative_balances;
  if (flags.quorums) {
    const auto quorums = parse_quorums(*flags.quorums);
    if (!quorums) return std::unexpected("--quorums " + quorums.error());
    how.quorums = *quorums;
  }
  if (flags.time_budget) {
    const auto budget = parse_duration(*flags.time_budget);
    if (!budget) return std::unexpected("--time-budget " + budget.error());
    how.time_budget = *budget;
  }
  if (flags.memory_budget) {
    const auto budget = parse_bytes(*flags.memory_budget);
    if (!budget) return std::unexpected("--memory-budget " + budget.error());
    how.memory_budget_bytes = *budget;
  }
  for (const std::string& pattern : flags.log_patterns) {
    if (std::string why = checkers::pattern_error(pattern); !why.empty())
      return std::unexpected(fmt::format("--log-pattern \"{}\": {}", pattern, why));
  }
  how.log_patterns = flags.log_patterns;
  if (!flags.log_patterns.empty()) {
    if (!how.only.empty()) how.only.emplace_back("logs");
    const std::filesystem::path history = flags.history;
    std::error_code ignored;
    auto logs = read_logs(std::filesystem::is_directory(history, ignored) ? history : history.parent_path());
    if (!logs) return std::unexpected("--log-pattern: " + logs.error());
    how.logs = std::move(*logs);
  }
  lend_machine(how, workers);
  return how;
}

Export export_asked_for(const checkers::CheckOptions& how) {
  const auto& table = checkers::table_of_checkers();
  const bool of_a_run = std::any_of(table.begin(), table.end(), [&how](const checkers::Checker& checker) {
    const bool named = std::find(how.only.begin(), how.only.end(), checker.info.name) != how.only.end();
    return named && checks_runs(checker);
  });
  return how.model.empty() && (how.only.empty() || of_a_run) ? Export::kAsRun : Export::kAsJepsens;
}

std::expected<Source, RunError> read_source(const SourceFlags& flags, Workers& workers,
                                            checkers::ProgressMeter::Progress progress, Export as, bool for_program) {
  const std::string &from = flags.history, format = flags.format.value_or("");
  const auto bad = [](std::string reason) { return std::unexpected(RunError{kBadArguments, std::move(reason)}); };
  if (auto known = check_name("format", format, checkers::history_formats()); !known && !format.empty())
    return bad(known.error());
  const bool standard_input = from == "-";
  Source source;
  std::filesystem::path file = from;
  for (const checkers::ReadingFlag& flag : flags.reading) {
    if (std::string why = source.rows.given.set(flag); !why.empty()) return bad(std::move(why));
  }
  source.rows.given.for_program = for_program;
  checkers::Reading& how = source.how;
  how.format = format;
  how.keyed = flags.per_key;
  how.detects_keys = !for_program;
  how.for_each = [&workers](size_t count, const CheckOptions::Work& work) { workers.for_each(count, work); };
  how.stop = [] { return Signals::interrupted(); };
  how.progress = std::move(progress);
  auto history = standard_input ? checkers::read_named(std::cin, "standard input", how, source.rows)
                                : read_path(file, how, source.rows);
  source.name = standard_input ? "standard input" : file.string();
  if (!history) {
    if (Signals::interrupted())
      return std::unexpected(RunError{
          checkers::exit_code(checkers::Verdict::kUnknown),
          fmt::format("interrupted by {} while reading {}: nothing was checked", Signals::name(), source.name)});
    return bad(history.error());
  }
  source.packed = std::move(*history);
  if (!checkers::is_exported_run(source.packed)) return source;
  if (as == Export::kAsJepsens) {
    checkers::forget_run(source.packed);
    return source;
  }
  const std::filesystem::path test = file.parent_path() / "test.edn";
  const auto settings = checkers::as_utf8(file.filename() == "history.edn" ? read_file(test).value_or("") : "");
  if (!settings) return bad(test.string() + ": " + settings.error());
  const auto lacks = checkers::restore_run(source.packed, *settings);
  if (!lacks) return bad(checkers::to_string(lacks.error(), test.string()));
  source.lacks = *lacks;
  return source;
}

}  // namespace harness
