// The workload `log`. Clients append unique records to logs, and read whole logs with their offsets. After a few dozen
// records a log is replaced by a new one, which keeps reads short. Appends overwrite nothing, so every lost append can
// be detected.
#include <string>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"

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
      .least_keys = 2};
}

}  // namespace workloads
