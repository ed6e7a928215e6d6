// The workload `watch`. Clients write unique values to keys and delete them, and follow the changes of these keys. Each
// process resumes its watch of a key after the last event that it got.
#include <algorithm>
#include <map>
#include <string>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"

namespace workloads {
namespace {

constexpr KeyPool::Range kWatchedOperations{40, 160};

class Watches : public Workload {
 public:
  explicit Watches(const Load& load)
      : pool_(KeyPool::shaped(
            {.prefix = "watch", .operations = kWatchedOperations, .cold_operations = kWatchedOperations}, load)) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    Operation operation = read_of(Operation::Kind::kWatch, pick.key, false);
    const bool watches = random.chance(40) && !pick.cold && !pick.first;
    operation.f = watches ? "watch" : random.chance(35) && !pick.first ? "delete" : "write";
    operation.blind = watches && random.chance(25);
    return bind(process, std::move(operation));
  }

  Operation bind(int64_t process, Operation drawn) override {
    keys_.note(drawn.key);
    Feed& feed = feeds_[drawn.key];
    if (drawn.f == "write") drawn.value = "v" + std::to_string(++values_);
    if (drawn.f == "watch") drawn.value = feed.request(feed.delivered[process] + (drawn.blind ? 0 : 1));
    return drawn;
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    if (outcome != checkers::EventType::kOk) return;
    Feed& feed = feeds_[operation.key];
    if (operation.f == "watch") feed.delivered[process] = std::max(feed.delivered[process], last_revision(value));
    // A write of unknown outcome that only a final watch shows may not have had time to reach the other nodes.
    if (!operation.final) feed.newest = std::max({feed.newest, value["revision"].integer(), last_revision(value)});
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation operation = read_of(Operation::Kind::kWatch, key, true);
    operation.f = "watch";
    operation.value = feeds_.at(key).request(1);
    return operation;
  }
  // A watch that falls short may only have been slow.
  bool has_more(const std::string& key, const checkers::Value& value) override {
    constexpr int kMaxRetries = 5;
    Feed& feed = feeds_[key];
    return last_revision(value) < feed.newest && value["compacted"].integer() <= feed.newest &&
           feed.retries++ < kMaxRetries;
  }

 private:
  struct Feed {
    int64_t newest = 0;                    // the highest revision that was acknowledged or delivered
    std::map<int64_t, int64_t> delivered;  // by process: the revision of its last event
    int retries = 0;

    checkers::Value request(int64_t from) const {
      return checkers::Map{{"from", std::max<int64_t>(from, 1)}, {"until", newest}};
    }
  };

  static int64_t last_revision(const checkers::Value& answer) {
    const checkers::List& events = answer["events"].list();
    return events.empty() ? 0 : events.back().list()[0].integer();
  }

  KeyPool pool_;
  KeyLog keys_;
  std::map<std::string, Feed> feeds_;
  int64_t values_ = 0;
};

}  // namespace

WorkloadInfo watch() {
  return {.name = "watch",
          .what = "change feeds: write, delete and watch keys; every change must arrive in order and once",
          .data = Operation::Kind::kWatch,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Watches>(load); },
          .keys_per_client = 0.5};
}

}  // namespace workloads
