// The writers of history.jsonl, history.edn and test.edn. A run writes tens of thousands of events per second. For
// speed, the writers therefore append straight to one string, without building a tree of values first.
#include <limits>

#include "checkers/base/json_writer.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/json/json_records.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/history_file.h"

namespace checkers {
namespace {

constexpr std::string_view name_of(Promise::Status status) {
  switch (status) {
    case Promise::Status::kPromised:
      return "promised";
    case Promise::Status::kExpected:
      return "expected";
    case Promise::Status::kNotJudged:
      return "not judged";
  }
  return "not judged";
}

Value list_of(const std::vector<std::string>& strings) {
  List list;
  list.reserve(strings.size());
  for (const std::string& s : strings) list.emplace_back(s);
  return Value(std::move(list));
}

// One line of history.jsonl.
class JsonLine {
 public:
  explicit JsonLine(std::string_view type) {
    out_.reserve(256);
    json_.StartObject();
    text("type", type);
  }
  JsonLine(std::string_view type, Nanos time) : JsonLine(type) { field("time", time.count()); }

  JsonLine& text(std::string_view name, std::string_view text) {
    json_.string(name);
    json_.string(text);
    return *this;
  }
  JsonLine& field(std::string_view name, const Value& value) {
    json_.string(name);
    json_.value(value);
    return *this;
  }
  JsonLine& fields(const Value& map) {
    for (const auto& [name, value] : map.map()) field(name, value);
    return *this;
  }
  std::string end() {
    json_.EndObject();
    return std::move(out_ += '\n');
  }

 private:
  std::string out_;
  JsonWriter json_{out_};
};

Value list_of(const std::vector<Record>& records, bool hints) {
  List list;
  for (const Record& record : records) {
    Map fields{{"key", record.key}, {"versions", record.versions.list()}, {"context", record.context}};
    if (hints) fields.emplace_back("home", record.home);
    list.push_back(std::move(fields));
  }
  return list;
}

Value declaration_of(const Guarantees& guarantees) {
  Value out;
  out.set("order", Guarantees::kOrderNames.at(static_cast<size_t>(guarantees.order)));
  out.set("survives_kill", guarantees.survives_kill);
  if (guarantees.survives_lost_disks) out.set("survives_lost_disks", *guarantees.survives_lost_disks);
  if (!guarantees.survives_power_loss) out.set("survives_power_loss", false);
  if (guarantees.may_lose) out.set("may_lose_ns", static_cast<int64_t>(guarantees.may_lose->count()));
  if (guarantees.may_lose_at_kill) out.set("may_lose_at_kill", true);
  out.set("last_write_wins", guarantees.last_write_wins);
  if (guarantees.logical_clocks) out.set("logical_clocks", true);
  if (guarantees.clock_error) out.set("clock_error_ns", static_cast<int64_t>(guarantees.clock_error->count()));
  out.set("converges", guarantees.converges);
  if (guarantees.merge != Guarantees().merge) out.set("merge", guarantees.merge);
  if (guarantees.copies) out.set("copies", *guarantees.copies);
  return out;
}

}  // namespace

Value to_value(const TestInfo& test) {
  Value out;
  out.set("version", test.version);
  out.set("workload", test.workload);
  if (!test.drawn_by.empty()) out.set("drawn_by", test.drawn_by);
  out.set("nemesis", list_of(test.nemesis));
  if (!test.effects.empty()) out.set("effects", list_of(test.effects));
  if (test.needs_faults) out.set("needs_faults", true);
  if (!test.nemeses_left_out.empty()) out.set("nemeses_left_out", list_of(test.nemeses_left_out));
  out.set("system", test.system);
  if (test.guarantees) out.set("guarantees", declaration_of(*test.guarantees));
  // Numbers above 2^63−1 are not safe in JSON; such a seed is written as a string of digits.
  const bool fits = test.seed <= static_cast<uint64_t>(std::numeric_limits<int64_t>::max());
  out.set("seed", fits ? Value(static_cast<int64_t>(test.seed)) : Value(std::to_string(test.seed)));
  out.set("nodes", list_of(test.nodes));
  if (!test.backends.empty()) out.set("backends", list_of(test.backends));
  out.set("replicas", test.replicas);
  out.set("read_quorum", test.read_quorum);
  out.set("write_quorum", test.write_quorum);
  out.set("mode", test.mode);
  out.set("merge", test.merge);
  if (test.segregated_carts) out.set("segregated_carts", true);
  if (test.client_driven) out.set("client_driven", true);
  out.set("storage", test.storage);
  if (!test.isolation.empty()) out.set("isolation", test.isolation);
  out.set("hints", test.hints);
  out.set("anti_entropy", test.anti_entropy);
  if (!test.experiment.empty()) out.set("experiment", test.experiment);
  out.set("capabilities", list_of(test.capabilities));
  out.set("bug", test.bug.empty() ? Value() : Value(test.bug));
  out.set("require_availability", test.require_availability ? Value(*test.require_availability) : Value());
  out.set("convergence_limit_ns", static_cast<int64_t>(test.convergence_limit.count()));
  List promises;
  for (const Promise& promise : test.promises) {
    Value row;
    row.set("checker", promise.checker);
    row.set("status", name_of(promise.status));
    row.set("text", promise.text);
    promises.push_back(std::move(row));
  }
  out.set("promises", Value(std::move(promises)));
  return out;
}

std::string to_line(const TestInfo& test) { return JsonLine("test").fields(to_value(test)).end(); }

std::string to_line(const Event& event) {
  if (is_supplied(event)) return "";
  JsonLine line(to_string(event.type));
  line.field("index", event.index).field("time", event.time.count());
  if (event.process == kNemesisProcess) {
    line.text("process", "nemesis").text("f", event.f);
  } else {
    line.field("process", event.process).text("f", event.f).text("key", event.key);
  }
  return line.field("value", event.value).fields(event.fields).end();
}

std::string to_line(const Phase& phase) { return JsonLine("phase", phase.time).text("name", phase.name).end(); }

std::string to_line(const Poll& poll) {
  return JsonLine("poll", poll.time).field("differing", poll.differing).field("keys", list_of(poll.keys)).end();
}

std::string to_line(const Dump& dump) {
  JsonLine line("dump", dump.time);
  line.text("node", dump.node).text("stage", dump.stage);
  if (!dump.error.empty()) return line.text("error", dump.error).end();
  line.field("records", list_of(dump.records, false)).field("hints", list_of(dump.hints, true));
  if (dump.unsynced > 0) line.field("unsynced", dump.unsynced);
  if (dump.strays > 0) line.field("strays", dump.strays);
  if (!dump.behind.empty()) line.field("behind", List(dump.behind.begin(), dump.behind.end()));
  return line.end();
}

std::string to_line(const NodeExit& exit) {
  JsonLine line("node-exit", exit.time);
  line.text("node", exit.node).field("code", exit.code).field("signal", exit.signal);
  line.field("expected", exit.expected).text("report", exit.report);
  if (!exit.message.empty()) line.text("message", exit.message);
  if (!exit.error.empty()) line.text("error", exit.error);
  if (exit.runtime_error) line.field("runtime_error", true);
  return line.end();
}

std::string lateness_line(Nanos time, Nanos lateness, const std::string& withheld, const std::vector<Stall>& stalls) {
  JsonLine line("harness", time);
  line.field("lateness_ns", lateness.count());
  if (!withheld.empty()) line.text("withheld", withheld);
  List pairs;
  for (const Stall& stall : stalls) pairs.emplace_back(List{stall.due.count(), stall.lateness.count()});
  if (!pairs.empty()) line.field("stalls", pairs);
  return line.end();
}

std::string to_edn(const Event& event, const std::map<std::string, Value>& keys) {
  if (is_supplied(event)) return "";
  std::string out = "{:index ";
  append_json_integer(out, event.index);
  out += ", :time ";
  append_json_integer(out, event.time.count());
  out += ", :type :";
  out += to_string(event.type);
  out += ", :process ";
  if (event.process == kNemesisProcess) {
    out += ":nemesis";
  } else {
    append_json_integer(out, event.process);
  }
  out += ", :f ";
  append_edn_keyword(out, event.f);
  out += ", :value ";
  const auto key = keys.find(event.key);
  if (event.process == kNemesisProcess || (event.key.empty() && key == keys.end())) {
    append_edn(out, event.value);
  } else {
    out += '[';
    append_edn(out, key != keys.end() ? key->second : Value(event.key));
    out += ' ';
    append_edn(out, event.value);
    out += ']';
  }
  for (const auto& entry : event.fields.map()) {
    out += ", ";
    append_edn_keyword(out, entry.first);
    out += ' ';
    append_edn(out, entry.second);
  }
  out += "}\n";
  return out;
}

std::string to_edn(const TestInfo& test) {
  std::string out;
  append_edn(out, to_value(test));
  out += '\n';
  return out;
}

}  // namespace checkers
