// The live checker of linearizability, for registers in the linearizable mode ("lin").
//
// The write of a value and the reads of that value form a group, called a cluster. Cluster X precedes cluster Y if the
// first return in X is before the last invocation in Y. If no value is written twice, a history is linearizable unless
// two clusters precede each other (Gibbons and Korach 1997; linear/zones.h uses the same test).
//
// The checker keeps only the first return and the last invocation of each cluster. It forgets cluster X once X's value
// is surely overwritten, which is when both of these hold:
// - X precedes another cluster Y.
// - The first returns of X and Y are earlier than the start of every open operation.
// A later read of X's value is reported like a read of a value that nobody wrote. So memory holds only the clusters of
// open writes, of writes of unknown outcome, and of a few recent writes.
#include <algorithm>
#include <unordered_map>

#include "checkers/datatypes/register_writes.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"

namespace checkers {
namespace {

class LiveLinearizable : public LiveChecker {
 public:
  LiveLinearizable() : LiveChecker("linearizable") {}

  void begin(const Operation& operation) override {
    if (lost_) return;
    Key& key = keys_[operation.key()];
    key.open[operation.invocation->process] = operation.invoked;
    if (writes_register(operation)) key.clusters[name_of(new_value(operation))].last_invoked = operation.invoked;
  }

  void end(const Operation& operation) override {
    if (lost_) return;
    Key& key = keys_[operation.key()];
    key.open.erase(operation.invocation->process);
    if (writes_register(operation)) {
      const std::string value = name_of(new_value(operation));
      if (operation.failed()) fail(operation, key, value);
      if (operation.ok()) judge(operation, key, value);
    } else if (operation.ok()) {
      judge_read(operation, key);
    }
    if (operation.outcome != Outcome::kInfo) forget(key);
  }

  // Stops checking when a disk is lost, because losing too many disks may legally break linearizability. The full check
  // at the end of the run takes the lost disks into account.
  void disk_lost() override {
    lost_ = true;
    keys_.clear();
  }

  size_t remembered() const override {
    size_t all = keys_.size();
    for (const auto& [name, key] : keys_) all += key.clusters.size() + key.open.size();
    return all;
  }

 private:
  struct Cluster {
    int64_t first_returned = kNever;
    int64_t last_invoked = -1;
    bool before(const Cluster& other) const { return first_returned < other.last_invoked; }
  };
  struct Key {
    // For each value, its cluster: the write and the reads of that value. The initial value's cluster precedes all
    // others.
    std::map<std::string, Cluster> clusters = {{"", {-1, -1}}};
    std::map<int64_t, int64_t> open;  // per process, when its open operation began
  };

  // The key of a value in `clusters`: its JSON text, or the empty string for null.
  static std::string name_of(const Value& value) { return value.is_null() ? "" : to_json(value); }
  static std::string shown(const std::string& name) { return name.empty() ? "no value" : name; }

  void judge_read(const Operation& read, Key& key);
  void fail(const Operation& write, Key& key, const std::string& value);
  void judge(const Operation& operation, Key& key, const std::string& value);
  static void forget(Key& key);

  bool lost_ = false;
  std::unordered_map<std::string, Key> keys_;
};

void LiveLinearizable::judge_read(const Operation& read, Key& key) {
  count_judged();
  const Value& result = read.result();
  const bool several = result.is_list() && result.list().size() > 1;
  static const Value kNothing;
  const Value& value = !result.is_list() ? result : result.list().empty() ? kNothing : result.list()[0];
  const std::string name = name_of(value);
  if (!several && key.clusters.count(name) > 0) return judge(read, key, name);
  violated([&] {
    return prove(several ? Anomaly::kSeveralValuesAtOnce : Anomaly::kStaleRead, {&read},
                 several ? "A linearizable register has one value at a time."
                         : Text("Nobody wrote {}, or it had been overwritten before {A} began.", shown(name)));
  });
}

void LiveLinearizable::fail(const Operation& write, Key& key, const std::string& value) {
  const bool read = key.clusters[value].first_returned != kNever;
  key.clusters.erase(value);
  if (!read) return;
  violated([&] {
    return prove(Anomaly::kFailedWrite, {&write},
                 "{A} failed and must have no effect, yet an earlier read returned its value.");
  });
}

void LiveLinearizable::judge(const Operation& operation, Key& key, const std::string& value) {
  Cluster& own = key.clusters[value];
  own.first_returned = std::min(own.first_returned, operation.returned);
  own.last_invoked = std::max(own.last_invoked, operation.invoked);
  for (const auto& [name, other] : key.clusters) {
    if (&other == &own || !other.before(own) || !own.before(other)) continue;
    return violated([&, theirs = shown(name), last = other] {
      return prove(Anomaly::kNewThenOld, {&operation},
                   Text("{A} read or write of {A}'s value, {}, returned at {}, before a read or write of {} began at "
                        "{}.\nBut a read or write of {} also returned at {}, before one of {} began at {}.\nSo neither "
                        "value can have come first.",
                        shown(value), moment(own.first_returned), theirs, moment(last.last_invoked), theirs,
                        moment(last.first_returned), shown(value), moment(own.last_invoked)));
    });
  }
}

void LiveLinearizable::forget(Key& key) {
  int64_t since = kNever;  // the start of the earliest open operation
  for (const auto& [process, began] : key.open) since = std::min(since, began);
  // Find the two highest values of `last_invoked` among the clusters (each a write and its reads) whose first return is
  // before `since`.
  const Cluster* latest = nullptr;
  int64_t last = -1, last_but_one = -1;
  for (const auto& [name, cluster] : key.clusters) {
    if (cluster.first_returned >= since || cluster.last_invoked <= last_but_one) continue;
    last_but_one = cluster.last_invoked;
    if (last_but_one <= last) continue;
    std::swap(last, last_but_one);
    latest = &cluster;
  }
  std::erase_if(key.clusters, [&](const auto& entry) {
    const int64_t another = &entry.second == latest ? last_but_one : last;
    return entry.second.first_returned < std::min(since, another);
  });
}

}  // namespace

std::unique_ptr<LiveChecker> live_linearizable(const TestInfo& test) {
  const Promises promises(test);
  const bool judged = promises.linearizable.status == Promise::Status::kPromised;
  return judged ? std::make_unique<LiveLinearizable>() : nullptr;
}

}  // namespace checkers
