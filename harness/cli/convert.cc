#include <fmt/format.h>

#include <fstream>
#include <iostream>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/jepsen/exported_run.h"
#include "checkers/history_file.h"
#include "harness/base/duration.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/cli/command.h"
#include "harness/cli/options.h"
#include "harness/report/check_progress.h"
#include "harness/report/wording.h"
#include "harness/session/check_flags.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kConvertExamples = R"(Examples
  harness convert store/latest > history.edn
      Export the operations of a run for Jepsen, Knossos or Elle.
  harness convert jepsen.log --to jsonl --output history.jsonl
  harness convert ops.csv --format csv --field key=Account
      Convert your own format (docs/reference/reading-histories.md).
)";

struct ConvertFlags : SourceFlags {
  std::string to = "edn";
  std::optional<std::string> output;  // the file to write; none: write to standard output
};

using checkers::Event;
using checkers::EventType;
using checkers::History;

void write_edn(std::ostream& out, const History& history) {
  checkers::write_history_edn(history, [&out](std::string_view line) { out << line; });
}

void write_json_lines(std::ostream& out, const History& history) {
  if (!history.test.workload.empty()) out << checkers::to_line(history.test);
  checkers::Nanos latest = checkers::Nanos::min();
  for (Event event : history.events) {
    event.time = latest = std::max(latest, event.time);  // in JSON lines, time never runs backwards
    out << checkers::to_line(event);
  }
}

// Returns warnings about what is lost or changes its meaning when the history is converted to the format `to`.
std::vector<std::string> left_behind(const History& history, const std::string& to) {
  std::vector<std::string> notes = history.notes;
  int64_t null_reads = 0;
  for (const Event& event : history.events) {
    if (event.type == EventType::kOk && event.f == "read")
      null_reads += checkers::in_jepsen_form(event, history.test.workload).value.is_null();
  }
  const auto dumps = static_cast<int64_t>(history.dumps.size() + history.polls.size());
  const auto records = dumps + static_cast<int64_t>(history.phases.size() + history.exits.size());
  if (to == "edn" && dumps > 0)
    notes.push_back(
        fmt::format("{} snapshots of replica state are omitted; they are in the run's test.edn", with_commas(dumps)));
  if (to != "edn" && records > 0)
    notes.push_back(
        fmt::format("only operations are written; {} records of phases, replica state and node exits are omitted",
                    with_commas(records)));
  if (to == "edn" && null_reads > 0)
    notes.push_back(fmt::format(
        "{} reads return nil. Here that means the initial value, but Knossos treats nil as an unknown result",
        with_commas(null_reads)));
  return notes;
}

int convert_command(const ConvertFlags& flags) {
  if (flags.to != "edn" && flags.to != "jsonl")
    return complain(kBadArguments, fmt::format("cannot convert to \"{}\": choose edn or jsonl", flags.to));
  const Signals signals;
  Workers workers(0);
  Terminal terminal(stderr);
  CheckProgress progress(terminal);
  auto source = read_source(
      flags, workers, [&progress](std::string_view what, size_t done, size_t of) { progress.update(what, done, of); });
  progress.clear();
  if (!source) return complain(source.error().exit_code, source.error().message);
  std::ofstream file;
  if (flags.output) {
    if (std::error_code ignored; std::filesystem::equivalent(*flags.output, source->name, ignored))
      return complain(kBadArguments, fmt::format("--output {} would overwrite the history", *flags.output));
    file.open(*flags.output, std::ios::binary | std::ios::trunc);
    if (!file) return complain(kBadArguments, errno_text("cannot write " + *flags.output));
  }
  std::ostream& out = flags.output ? file : std::cout;
  const checkers::History history = unpack(std::move(source->packed));
  flags.to == "edn" ? write_edn(out, history) : write_json_lines(out, history);
  if (!out.flush())
    return complain(kHarnessFailed, errno_text("cannot write " + flags.output.value_or("to standard output")));
  for (const checkers::ReadingDoubt& doubt : source->rows.doubts) {
    if (doubt.effect != checkers::ReadingDoubt::Effect::kRescue)
      terminal.print_line(on_one_line(fmt::format("note: {}; if so, pass {}", doubt.why, as_typed(doubt.other))));
  }
  for (const std::string& note : left_behind(history, flags.to)) terminal.print_line("note: " + note);
  return 0;
}

}  // namespace

CarryOut add_convert(CLI::App& app) {
  auto flags = std::make_shared<ConvertFlags>();
  ConvertFlags& f = *flags;
  app.footer(kConvertExamples);
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  add_source(app, f);
  add_value(app, "--to", "NAME", f.to, "output format: edn (Jepsen's) or jsonl");
  add_value(app, "--output", "FILE", f.output, "file to write (default: standard output)");
  return [flags] { return convert_command(*flags); };
}

}  // namespace harness
