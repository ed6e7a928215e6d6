#include "checkers/formats/json/json_records.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

namespace checkers {
namespace {

constexpr int64_t kHistoryVersion = 1;  // the newest format version (docs/reference/files.md)

// Reads the fields of one record. If several fields have the wrong type, only the error for the first such field is
// kept.
class Fields {
 public:
  explicit Fields(const Value& record) : record_(record) {}

  std::string bad_field;  // name of the field that is wrong, or missing
  std::string reason;

  bool failed() const { return !reason.empty(); }
  const Value& required(std::string_view name) {
    const Value& value = record_[name];
    if (value.is_null()) fail(name, fmt::format("field \"{}\" is missing", name));
    return value;
  }
  std::string text(std::string_view name) {
    return check(required(name), name, &Value::is_string, "a string").string();
  }
  int64_t integer(std::string_view name) { return check(required(name), name, &Value::is_int, "an integer").integer(); }
  bool boolean(std::string_view name) {
    return check(required(name), name, &Value::is_bool, "true or false").boolean();
  }

  void optional_text(std::string_view name, std::string& out) {
    if (!record_[name].is_null()) out = text(name);
  }
  void optional_integer(std::string_view name, int64_t& out) {
    if (!record_[name].is_null()) out = integer(name);
  }
  void optional_int(std::string_view name, int& out) {
    if (!record_[name].is_null()) out = static_cast<int>(integer(name));
  }
  void optional_bool(std::string_view name, bool& out) {
    if (!record_[name].is_null()) out = boolean(name);
  }
  void optional_time(std::string_view name, Nanos& out) {
    if (!record_[name].is_null()) out = Nanos(integer(name));
  }
  void optional_texts(std::string_view name, std::vector<std::string>& out) {
    const Value& list = record_[name];
    if (list.is_null()) return;
    check(list, name, &Value::is_list, "a list of strings");
    out.clear();
    for (const Value& element : list.list())
      out.push_back(check(element, name, &Value::is_string, "a list of strings").string());
  }

  const Value& check(const Value& value, std::string_view name, bool (Value::*is)() const, std::string_view expected) {
    if (!(value.*is)()) fail(name, fmt::format("field \"{}\" must be {}, found {}", name, expected, to_json(value)));
    return value;
  }
  void fail(std::string_view name, std::string why) {
    if (failed()) return;
    bad_field = name;
    reason = std::move(why);
  }

 private:
  const Value& record_;
};

std::vector<Promise> read_promises(Fields& fields, const Value& rows) {
  std::vector<Promise> promises;
  for (const Value& row : rows.list()) {
    const std::string& status = row["status"].string();
    Promise promise{row["checker"].string(), Promise::Status::kPromised, row["text"].string()};
    if (status == "expected") {
      promise.status = Promise::Status::kExpected;
    } else if (status == "not judged") {
      promise.status = Promise::Status::kNotJudged;
    } else if (status != "promised") {
      fields.fail(
          "promises",
          fmt::format("a promise's status must be \"promised\", \"expected\" or \"not judged\", found \"{}\"", status));
    }
    promises.push_back(std::move(promise));
  }
  return promises;
}

void read_stalls(Fields& fields, const Value& pairs, std::vector<Stall>& stalls) {
  const auto is_time = [](const Value& each) { return each.is_int() && each.integer() >= 0; };
  if (!pairs.is_null()) fields.check(pairs, "stalls", &Value::is_list, "a list");
  for (const Value& pair : pairs.list()) {
    if (pair.list().size() != 2 || !std::ranges::all_of(pair.list(), is_time))
      return fields.fail("stalls", "a stall must be a pair of times, found " + to_json(pair));
    stalls.push_back({Nanos(pair.list()[0].integer()), Nanos(pair.list()[1].integer())});
  }
}

Guarantees read_guarantees(Fields& test, const Value& declared) {
  Guarantees guarantees;
  Fields fields(test.check(declared, "guarantees", &Value::is_map, "an object"));
  const auto& names = Guarantees::kOrderNames;
  const std::string order = fields.text("order");
  if (const auto* found = std::find(names.begin(), names.end(), order); found != names.end()) {
    guarantees.order = static_cast<Guarantees::Order>(found - names.begin());
  } else {
    fields.fail("order", fmt::format("the order must be one of {}, found \"{}\"", fmt::join(names, ", "), order));
  }
  fields.optional_bool("survives_kill", guarantees.survives_kill);
  const auto optional_count = [&](const char* name, int least, std::string_view things) -> std::optional<int> {
    if (declared[name].is_null()) return std::nullopt;
    const int64_t number = fields.integer(name);
    if (number < least || number > INT32_MAX)
      fields.fail(name, fmt::format("{} is not a valid number of {}", number, things));
    return static_cast<int>(number);
  };
  guarantees.survives_lost_disks = optional_count("survives_lost_disks", 0, "disks");
  guarantees.copies = optional_count("copies", 1, "copies");
  fields.optional_text("merge", guarantees.merge);
  fields.optional_bool("survives_power_loss", guarantees.survives_power_loss);
  if (!declared["may_lose_ns"].is_null()) guarantees.may_lose = Nanos(fields.integer("may_lose_ns"));
  if (guarantees.may_lose && (*guarantees.may_lose < Nanos(0) || guarantees.survives_power_loss))
    fields.fail("may_lose_ns", "this time cannot be negative, and needs \"survives_power_loss\": false");
  if (guarantees.may_lose) fields.optional_bool("may_lose_at_kill", guarantees.may_lose_at_kill);
  fields.optional_bool("last_write_wins", guarantees.last_write_wins);
  fields.optional_bool("logical_clocks", guarantees.logical_clocks);
  if (!declared["clock_error_ns"].is_null()) guarantees.clock_error = Nanos(fields.integer("clock_error_ns"));
  if (guarantees.clock_error.value_or(Nanos(0)) < Nanos(0))
    fields.fail("clock_error_ns", "the error of the clocks cannot be negative");
  fields.optional_bool("converges", guarantees.converges);
  if (fields.failed()) test.fail("guarantees", "in \"guarantees\": " + fields.reason);
  return guarantees;
}

TestInfo read_test(Fields& fields, const Value& record) {
  TestInfo test;
  int64_t version = kHistoryVersion;
  fields.optional_integer("version", version);
  if (version < 1 || version > kHistoryVersion) {
    fields.fail("version", fmt::format("the history's format has version {}, and this program knows versions up to {}",
                                       version, kHistoryVersion));
  }
  test.version = static_cast<int>(version);
  fields.optional_text("workload", test.workload);
  fields.optional_text("drawn_by", test.drawn_by);
  fields.optional_texts("nemesis", test.nemesis);
  fields.optional_texts("effects", test.effects);
  fields.optional_bool("needs_faults", test.needs_faults);
  fields.optional_texts("nemeses_left_out", test.nemeses_left_out);
  fields.optional_text("system", test.system);
  if (!record["guarantees"].is_null()) test.guarantees = read_guarantees(fields, record["guarantees"]);
  if (const Value& seed = record["seed"]; seed.is_int()) {
    test.seed = static_cast<uint64_t>(seed.integer());
  } else if (seed.is_string()) {  // seeds above 2^63−1 are written as strings
    const std::string& digits = seed.string();
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), test.seed);
    if (parsed.ec != std::errc() || parsed.ptr != digits.data() + digits.size())
      fields.fail("seed", "field \"seed\" must be a number");
  }
  fields.optional_texts("nodes", test.nodes);
  fields.optional_texts("backends", test.backends);
  fields.optional_int("replicas", test.replicas);
  fields.optional_int("read_quorum", test.read_quorum);
  fields.optional_int("write_quorum", test.write_quorum);
  fields.optional_text("mode", test.mode);
  fields.optional_text("merge", test.merge);
  fields.optional_bool("segregated_carts", test.segregated_carts);
  fields.optional_bool("client_driven", test.client_driven);
  fields.optional_text("storage", test.storage);
  fields.optional_text("isolation", test.isolation);
  fields.optional_bool("hints", test.hints);
  fields.optional_bool("anti_entropy", test.anti_entropy);
  fields.optional_text("experiment", test.experiment);
  fields.optional_texts("capabilities", test.capabilities);
  fields.optional_text("bug", test.bug);
  if (const Value& share = record["require_availability"]; !share.is_null()) {
    if (!share.is_int() && !share.is_double())
      fields.fail("require_availability", "field \"require_availability\" must be a number");
    test.require_availability = share.number();
  }
  fields.optional_time("convergence_limit_ns", test.convergence_limit);
  test.promises = read_promises(fields, record["promises"]);
  return test;
}

std::vector<Record> read_records(Fields& fields, const Value& list, std::string_view name) {
  std::vector<Record> records;
  if (list.is_null()) return records;
  fields.check(list, name, &Value::is_list, "a list of records");
  records.reserve(list.list().size());
  for (const Value& item : list.list()) {
    if (!item["key"].is_string() || !item["versions"].is_list()) {
      fields.fail(name, fmt::format("a record needs a key and a list of versions, found {}", to_json(item)));
    }
    records.push_back({item["key"].string(), item["versions"].list(), item["context"].string(), item["home"].string()});
  }
  return records;
}

Dump read_dump(Fields& fields, const Value& record) {
  Dump dump;
  dump.time = Nanos(fields.integer("time"));
  dump.node = fields.text("node");
  dump.stage = fields.text("stage");
  dump.error = record["error"].string();
  if (record["unsynced"].is_int()) dump.unsynced = record["unsynced"].integer();
  if (record["strays"].is_int()) dump.strays = record["strays"].integer();
  for (const Value& keys : record["behind"].list()) dump.behind.push_back(keys.integer());
  if (dump.error.empty()) fields.required("records");
  dump.records = read_records(fields, record["records"], "records");
  dump.hints = read_records(fields, record["hints"], "hints");
  return dump;
}

NodeExit read_exit(Fields& fields) {
  NodeExit exit;
  exit.time = Nanos(fields.integer("time"));
  exit.node = fields.text("node");
  fields.optional_int("code", exit.code);
  fields.optional_int("signal", exit.signal);
  fields.optional_bool("expected", exit.expected);
  fields.optional_text("report", exit.report);
  fields.optional_text("message", exit.message);
  fields.optional_text("error", exit.error);
  fields.optional_bool("runtime_error", exit.runtime_error);
  return exit;
}

}  // namespace

std::optional<BadRecord> add_record(History& history, const Value& record, bool first) {
  Fields fields(record);
  const std::string type = fields.text("type");
  if (type == "test") {
    if (!first) fields.fail("type", "the test record must be the first line");
    history.test = read_test(fields, record);
  } else if (type == "phase") {
    history.phases.push_back({Nanos(fields.integer("time")), fields.text("name")});
  } else if (type == "poll") {
    Poll poll{Nanos(fields.integer("time")), fields.integer("differing"), {}};
    fields.optional_texts("keys", poll.keys);
    history.polls.push_back(std::move(poll));
  } else if (type == "dump") {
    history.dumps.push_back(read_dump(fields, record));
  } else if (type == "node-exit") {
    history.exits.push_back(read_exit(fields));
  } else if (type == "harness") {
    history.lateness = std::max(history.lateness, Nanos(fields.integer("lateness_ns")));
    fields.optional_text("withheld", history.withheld);
    read_stalls(fields, record["stalls"], history.stalls);
  } else {
    fields.fail("type", fmt::format("unknown type \"{}\"", type));
  }
  if (!fields.failed()) return std::nullopt;
  return BadRecord{fields.bad_field, fields.reason};
}

}  // namespace checkers
