#include "harness/session/results/artifacts.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/jepsen/exported_run.h"
#include "harness/session/results/store.h"
#include "harness/settings/calm_start.h"
#include "harness/settings/run_flags.h"

namespace harness {

using checkers::Event;
using checkers::EventType;
using checkers::Value;

namespace {

nemesis::OperationEvent operation_of(const Event& event, workloads::Operation::Kind kind, int clients) {
  nemesis::OperationEvent line;
  line.at = std::chrono::duration_cast<Millis>(event.time);
  line.client = static_cast<int>(event.process % clients);
  line.node = event.fields["node"].string();
  line.operation.kind = kind;
  line.operation.f = event.f;
  line.operation.key = event.key;
  line.operation.value = event.value;
  line.operation.has_observed = !event.fields["observed"].is_null();
  line.operation.blind = event.fields["blind"].boolean();
  line.operation.ahead = event.fields["ahead"].boolean();
  line.operation.around = event.fields["around"].boolean();
  line.operation.identified = !event.fields["session"].is_null();
  line.operation.unidentified = !line.operation.identified;
  return line;
}

void write_edn(const checkers::History& history, const WritePart& write_part) {
  constexpr size_t kPartBytes = 128u << 10;
  std::string part;
  checkers::write_history_edn(history, [&](std::string_view line) {
    if ((part += line).size() < kPartBytes) return;
    write_part(part);
    part.clear();
  });
  write_part(part);
}

bool is_short(const Value& value) {
  constexpr size_t kShort = 80;
  return (!value.is_list() && !value.is_map()) || checkers::to_json(value).size() <= kShort;
}

void append_pretty(std::string& out, const Value& value, size_t indent) {
  if (is_short(value)) {
    checkers::append_json(out, value);
    return;
  }
  const std::string inner = "\n" + std::string(indent + 2, ' ');
  const char* separator = "";
  out += value.is_map() ? "{" : "[";
  for (const auto& [name, field] : value.map()) {
    out += separator + inner;
    checkers::append_json(out, name);
    out += ": ";
    append_pretty(out, field, indent + 2);
    separator = ",";
  }
  for (const Value& element : value.list()) {
    out += separator + inner;
    append_pretty(out, element, indent + 2);
    separator = ",";
  }
  out += "\n" + std::string(indent, ' ') + (value.is_map() ? "}" : "]");
}

}  // namespace

nemesis::Schedule executed_schedule(const RunSettings& settings, const checkers::History& history,
                                    const std::vector<nemesis::FaultEvent>& executed) {
  nemesis::Schedule schedule;
  RunSettings replay = settings;
  replay.time_limit = main_phase_length(settings);
  schedule.header = schedule_header(replay);
  schedule.faults = executed;
  schedule.tour = tour_of(settings);
  const auto kind = workloads::kind_of(settings.workload);
  for (const Event& event : history.events) {
    const bool operation = event.process != checkers::kNemesisProcess && event.type == EventType::kInvoke;
    if (!kind || !operation || !checkers::is_of_main_phase(event)) continue;
    schedule.operations.push_back(operation_of(event, *kind, settings.concurrency));
    // An operation due at the very end of the main phase may have started slightly late. Clamp its time to the time
    // limit.
    nemesis::OperationEvent& line = schedule.operations.back();
    line.at = std::min(line.at, replay.time_limit);
  }
  return schedule;
}

std::expected<void, std::string> write_exports(const std::filesystem::path& directory, const RunSettings& settings,
                                               const checkers::History& history,
                                               const std::vector<nemesis::FaultEvent>& executed) {
  auto written = write_file_in_parts(directory / "history.edn", [&](const WritePart& to) { write_edn(history, to); });
  if (written) written = write_file(directory / "test.edn", checkers::test_edn(history));
  if (written)
    written = write_file(directory / "schedule.txt", to_text(executed_schedule(settings, history, executed)));
  return written;
}

std::string pretty_json(const Value& value) {
  std::string out;
  append_pretty(out, value, 0);
  return out + "\n";
}

}  // namespace harness
