#include "checkers/formats/jepsen/exported_run.h"

#include <optional>
#include <utility>

#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/json/json_records.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

// Returns the run's settings with an extra field "records". That field holds the run's phases, the node exits and the
// longest delay of a timer. If `with_dumps` is true, it also holds the dumps of the replicas' data and the results of
// polling the replicas.
Value test_with_records(const History& history, bool with_dumps) {
  List records;
  const auto add = [&records](const std::string& line) {
    Value record;
    if (JsonReader(line).read(record)) records.push_back(std::move(record));
  };
  for (const Phase& phase : history.phases) add(to_line(phase));
  for (const NodeExit& exit : history.exits) add(to_line(exit));
  add(lateness_line(history.events.empty() ? Nanos(0) : history.events.back().time, history.lateness, history.withheld,
                    history.stalls));
  if (with_dumps) {
    for (const Poll& poll : history.polls) add(to_line(poll));
    for (const Dump& dump : history.dumps) add(to_line(dump));
  }
  Value test = to_value(history.test);
  test.set("records", std::move(records));
  return test;
}

EventPair first_operation(const PackedHistory& packed) {
  EventPair pair;
  if (packed.operations.size() > 0) packed.operations.get(0, pair);
  return pair;
}

// Returns the :test field of the history's first event, which may be a fault or an operation. Returns null unless this
// harness wrote that field.
Value exported_test(const PackedHistory& packed) {
  const std::vector<Event>& faults = packed.rest.events;
  for (const Value& fields : {first_operation(packed).invocation.fields, faults.empty() ? Value() : faults[0].fields}) {
    const Value& test = fields["test"];
    if (test["version"].is_int() && test["workload"].is_string() && test["records"].is_list()) return test;
  }
  return {};
}

// Builds a history without events from the map in test.edn or in :test.
std::expected<History, std::string> records_of(const Value& written) {
  History history;
  Value test = as_in_json(written);
  if (!test["workload"].is_string())
    return std::unexpected(std::string("expected the map of a test, with its :workload"));
  test.set("type", "test");
  if (auto bad = add_record(history, test, true)) return std::unexpected(bad->reason);
  for (const Value& record : test["records"].list()) {
    if (auto bad = add_record(history, record, false)) return std::unexpected(bad->reason);
  }
  return history;
}

void change_events(PackedHistory& packed, Event (*change)(Event, std::string_view), std::string_view workload) {
  const auto changed = [&](Event& event) {
    if (!event.fields["test"].is_null()) take_field(event, "test");
    event = change(std::move(event), workload);
  };
  for (Event& fault : packed.rest.events) changed(fault);
  PackedOperations operations;
  EventPair pair;
  for (size_t position = 0; position < packed.operations.size(); ++position) {
    packed.operations.take(position, pair);
    pair.completion.f = pair.invocation.f;
    changed(pair.invocation);
    if (pair.completed()) changed(pair.completion);
    operations.put(operations.make_room(), pair);
  }
  packed.operations = std::move(operations);
}

// Infers the workload from the first operation that is not a read. Returns "register", "set", or an empty string for
// any other workload. Only registers and sets need recognizing, because only their operations had a different form in
// older exports.
std::string_view workload_told_by_writes(const PackedOperations& operations) {
  EventPair pair;
  for (size_t position = 0; position < operations.size(); ++position) {
    operations.get(position, pair);
    const Event& write = pair.invocation;
    if (write.f == "write" || write.f == "cas") return "register";
    if (write.f != "read") return write.value["member"].is_null() ? "" : "set";
  }
  return "";
}

}  // namespace

void write_history_edn(const History& history, const std::function<void(std::string_view line)>& write) {
  const std::string& workload = history.test.workload;
  for (const Event& own : history.events) {
    Event event = in_jepsen_form(own, workload);
    if (&own == &history.events.front() && !workload.empty()) {
      Value test = test_with_records(history, false);
      if (is_edn_name(workload)) test.set("workload", edn_keyword(workload));
      event.fields.set("test", std::move(test));
    }
    write(to_edn(event, history.keys));
  }
}

std::string test_edn(const History& history) {
  std::string out;
  append_edn(out, test_with_records(history, true));
  out += '\n';
  return out;
}

bool is_exported_run(const PackedHistory& packed) {
  if (!packed.rest.test.workload.empty()) return false;
  if (!exported_test(packed).is_null()) return true;
  // Older exports have no :test field. Recognize them by the fields `r`, `w`, `node` and `mode`, which every version of
  // the harness writes.
  const Value fields = first_operation(packed).invocation.fields;
  const std::string& mode = fields["mode"].string();
  return fields["r"].is_int() && fields["w"].is_int() && fields["node"].is_string() &&
         (mode == "sloppy" || mode == "strict" || mode == "lin");
}

std::expected<Lacks, ReadError> restore_run(PackedHistory& packed, std::string_view test_edn) {
  std::optional<History> run;
  Lacks lacks = Lacks::kSettings;
  if (auto inside = records_of(exported_test(packed))) {
    run = std::move(*inside);
    lacks = run->test.has("dump") ? Lacks::kDumps : Lacks::kNothing;
  }
  if (!test_edn.empty()) {
    const auto written = EdnReader(test_edn).read();
    if (!written) return std::unexpected(written.error());
    auto beside = records_of(*written);
    if (!beside) return std::unexpected(ReadError{1, 1, clipped(beside.error())});
    const bool has_records = (*written)["records"].is_list();
    // Ignore test.edn if it belongs to a different run than history.edn.
    if (!run || (has_records && to_line(run->test) == to_line(beside->test))) {
      run = std::move(*beside);
      lacks = has_records ? Lacks::kNothing : Lacks::kRecords;
    }
  }
  if (!run) {
    forget_run(packed);
    return lacks;
  }
  change_events(packed, in_own_form, run->test.workload);
  run->events = std::move(packed.rest.events);
  run->notes = std::move(packed.rest.notes);
  packed.rest = std::move(*run);
  return lacks;
}

void forget_run(PackedHistory& packed) {
  change_events(packed, in_jepsen_form, workload_told_by_writes(packed.operations));
}

}  // namespace checkers
