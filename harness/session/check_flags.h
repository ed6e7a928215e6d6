// Turns the flags of `harness check` and `harness convert` into options for the checkers.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/history_file.h"
#include "checkers/judge/conclusion.h"
#include "checkers/packed_history.h"
#include "harness/session/parallel/workers.h"
#include "harness/session/run_error.h"

namespace harness {

// A history, and how to read it.
struct SourceFlags {
  std::string history;  // a file, the directory of a run, or "-"
  std::optional<std::string> format = {};
  bool per_key = false;
  checkers::ReadingFlags reading = {};
};

struct CheckFlags : SourceFlags {
  std::vector<std::string> checkers;
  std::optional<std::string> model;
  std::optional<std::string> initial;
  std::optional<std::string> quorums;
  bool negative_balances = false;
  std::optional<int> threads;
  std::optional<std::string> time_budget;
  std::optional<std::string> memory_budget;
  std::vector<std::string> log_patterns;
  bool explain = false;
  std::optional<std::string> report;  // the file to write the report to
  bool json = false;
  bool verbose = false;
};

// "4GB", "512M", "1GiB" (all in powers of 1024), or plain bytes.
std::expected<size_t, std::string> parse_bytes(std::string_view text);

// Parses a value in JSON or EDN syntax. An unquoted word is taken as a string.
std::expected<checkers::Value, std::string> parse_value(const std::string& text);

// "3,2,2": N, R and W.
std::expected<checkers::Quorums, std::string> parse_quorums(const std::string& text);

// Builds the checkers' options from the flags, and gives the checkers threads, a clock and a way to notice ctrl-C.
// `workers` must outlive the result. The error names the flag and its allowed values.
std::expected<checkers::CheckOptions, std::string> check_options_of(const CheckFlags& flags, Workers& workers);

// A history from a file, from the folder of a run (of this harness or of Jepsen), or from standard input ("-").
struct Source : checkers::HistoryOrigin {
  std::string name;  // the name of the source in messages
  checkers::PackedHistory packed;
};
// The readers of JSON and CSV take 1.0 for 1, and that of EDN does not. Returns --initial as the history would hold it.
checkers::Value initial_for(const Source& source, const checkers::Value& initial);
// How to check a run that was exported as EDN. kAsRun checks the guarantees recorded for that run. kAsJepsens checks it
// like any Jepsen history.
enum class Export { kAsRun, kAsJepsens };
// The latter if the user names a consistency model, or names only checkers that are meant for other tools' histories.
Export export_asked_for(const checkers::CheckOptions& how);
// After ctrl-C the error has the exit code of an unknown verdict.
std::expected<Source, RunError> read_source(const SourceFlags& flags, Workers& workers,
                                            checkers::ProgressMeter::Progress progress, Export as = Export::kAsRun,
                                            bool for_program = false);

}  // namespace harness
