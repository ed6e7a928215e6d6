// The workload `watch`. Clients write unique values to keys and delete them, and follow the changes of these keys. Each
// process resumes its watch of a key after the last event that it got.
#include <algorithm>
#include <map>
#include <string>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"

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

namespace kinds {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

bool is_revision(const Value& value) { return value.integer() > 0 && value.integer() < INT64_MAX; }

// A deletion that finds nothing to delete need not make a revision.
Answer read_revision(const Operation& operation, const Value& answer) {
  const Value revision = with_integers(answer);
  if (is_revision(revision) || (answer.is_null() && operation.f == "delete")) return Value(Map{{"revision", revision}});
  return expected_value("a revision, which is a whole number from 1 on", answer);
}

Answer read_events(const Operation&, const Value& answer) {
  constexpr std::string_view kForm = R"({"events": a list of [revision, string or null]})";
  const auto is_events = [](const auto& field) {
    return field.first == "events" && (field.second.is_list() || field.second.is_null());
  };
  if (std::ranges::none_of(answer.map(), is_events)) return expected_value(kForm, answer);
  List events;
  for (const Value& event : answer["events"].list()) {
    const List& pair = event.list();
    if (pair.size() != 2 || !is_revision(with_integers(pair[0])) || !(pair[1].is_string() || pair[1].is_null()))
      return expected_value(kForm, event);
    events.emplace_back(List{with_integers(pair[0]), pair[1]});
  }
  Value read = Map{{"events", std::move(events)}};
  const Value compacted = with_integers(answer["compacted"]);
  if (!compacted.is_null() && !compacted.is_int()) return expected_value("a revision in \"compacted\"", compacted);
  if (is_revision(compacted)) read.set("compacted", compacted);
  return read;
}

}  // namespace

KindUsage watch() {
  return {.operations = {{.f = "write", .answer = read_revision},
                         {.f = "delete", .answer = read_revision},
                         {.f = "watch",
                          .operands = "[again]",
                          .parse =
                              [](Words operands, Operation& watch) {
                                watch.blind = take_flag(operands, "again");
                                return operands.empty();
                              },
                          .print = [](const Operation& watch) { return watch.blind ? Words{"again"} : Words(); },
                          .answer = read_events,
                          .writes = only_reads}},
          .ping = Map{{"f", "watch"}, {"key", "watch:ping"}, {"value", Map{{"from", 1}, {"until", 0}}}}};
}

}  // namespace kinds
}  // namespace workloads
