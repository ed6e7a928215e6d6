// The workload `log`. Clients append unique records to logs, and read whole logs with their offsets. After a few dozen
// records a log is replaced by a new one, which keeps reads short. Appends overwrite nothing, so every lost append can
// be detected.
#include <string>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

constexpr int kLogReadPercent = 30;
constexpr KeyPool::Range kLogOperations{40, 160};

class Logs : public Workload {
 public:
  explicit Logs(const Load& load)
      : pool_(KeyPool::shaped({.prefix = "log", .operations = kLogOperations, .cold_operations = kLogOperations},
                              load)) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    Operation operation = read_of(Operation::Kind::kLog, pick.key, false);
    if (!random.chance(kLogReadPercent) || pick.cold || pick.first) operation.f = "append";
    return bind(process, std::move(operation));
  }

  // Records are unique in the whole run, so a record that lands in another log is noticed.
  Operation bind(int64_t /*process*/, Operation drawn) override {
    keys_.note(drawn.key);
    if (drawn.f == "append") drawn.value = "r" + std::to_string(++records_);
    return drawn;
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override { return read_of(Operation::Kind::kLog, key, true); }

 private:
  KeyPool pool_;
  KeyLog keys_;
  int64_t records_ = 0;
};

}  // namespace

WorkloadInfo logs() {
  return {
      .name = "log",
      .what = "logs: append a record, read all records with their offsets; no record may be lost, duplicated or moved",
      .data = Operation::Kind::kLog,
      .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Logs>(load); },
      .keys_per_client = 0.5,
      .least_keys = 2,
      .ages = true};
}

namespace kinds {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

// Parses a log into a list of [offset, record]. If the records have no offsets, they are numbered from 1.
Answer read_log(const Operation&, const Value& answer) {
  constexpr std::string_view kForm = "a list of [offset, string] pairs, or a list of strings";
  if (!answer.is_list() && !answer.is_null()) return expected_value(kForm, answer);
  List log;
  for (const Value& entry : answer.list()) {
    const bool bare = answer.list().front().is_string();
    List pair = bare ? List{static_cast<int64_t>(log.size()) + 1, entry} : entry.list();
    if (pair.size() == 2) pair = List{with_integers(pair[0]), pair[1]};
    if (pair.size() != 2 || !pair[0].is_int() || !pair[1].is_string()) return expected_value(kForm, entry);
    log.emplace_back(std::move(pair));
  }
  return Value(std::move(log));
}

// A store need not say where in a log it put the record.
Answer read_offset(const Value& answer) {
  if (answer.is_null()) return Value();
  const Value offset = with_integers(answer);
  return offset.is_int() ? Answer(Map{{"offset", offset}}) : expected_value("a whole number or null", answer);
}

}  // namespace

KindUsage log() {
  return {.operations = {{.f = "append", .remark = read_offset}, read_form(read_log)}, .has_strings = true};
}

}  // namespace kinds
}  // namespace workloads
