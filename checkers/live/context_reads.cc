// The live checker for registers with siblings under strict quorums. If a write was acknowledged before a read began
// and their quorums overlap, the read must reflect the write: one of the returned siblings is that write or descends
// from it.
//
// A read that reflects a write reflects its ancestors too. So, to bound memory, the checker forgets a write's ancestors
// once every future read must reflect the write. Per key, it keeps only open writes, writes of unknown outcome, and
// writes without an acknowledged descendant.
//
// A read is skipped if its verdict depends on an open write whose ancestors are not known yet.
#include <algorithm>
#include <deque>
#include <set>
#include <unordered_map>

#include "checkers/explain.h"
#include "checkers/live/live.h"

namespace checkers {
namespace {

class LiveContextReads : public LiveChecker {
 public:
  explicit LiveContextReads(const TestInfo& test)
      : LiveChecker("quorum-reads"), replicas_(Promises(test).replicas), read_quorum_(Defaults(test).r) {}

  void begin(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    if (operation.is(Op::kWrite)) {
      key.writes[operation.argument().string()].begin(operation);
    } else {
      key.open_reads[operation.invocation->process] = operation.invoked;
    }
  }

  void end(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    if (operation.is(Op::kWrite)) {
      const auto found = key.writes.find(operation.argument().string());
      // The write may be forgotten already. That happens once every future read must reflect one of its descendants.
      if (found == key.writes.end()) return;
      if (operation.failed()) return fail(key, found);
      found->second.settle(operation);
    } else {
      if (operation.ok() && operation.strict && !lost_) judge(operation, key);
      key.open_reads.erase(operation.invocation->process);
    }
    forget(key);
  }

  // Stops judging when a disk is lost, because acknowledged writes may then legally be gone.
  void disk_lost() override {
    lost_ = true;
    keys_.clear();
  }

  size_t remembered() const override {
    size_t all = keys_.size();
    for (const auto& [name, key] : keys_) {
      all += key.open_reads.size() + key.failed.size();
      for (const auto& [value, write] : key.writes) all += 1 + write.parents.size();
    }
    return all;
  }

 private:
  struct Write {
    Operation operation;  // a copy of the write's operation, without pointers to its events, which get freed
    std::vector<std::string> parents;
    enum class Context { kUnknown, kKnown, kNone } context = Context::kUnknown;

    void begin(const Operation& begun) {
      operation = begun;
      operation.invocation = operation.completion = nullptr;
    }
    void settle(const Operation& ended) {
      begin(ended);
      const Value& written = ended.field("parents");
      context = written.is_list() ? Context::kKnown : Context::kNone;
      for (const Value& parent : written.list()) parents.push_back(parent.string());
    }
  };
  using Writes = std::unordered_map<std::string, Write>;
  struct Key {
    Writes writes;
    std::map<int64_t, int64_t> open_reads;  // per process, when its open read began
    std::deque<std::string> failed;         // the values of the most recent failed writes
  };
  // The writes that a set of values covers: the writes of those values, and all their ancestors.
  struct Covered {
    std::set<std::string> values;
    int64_t until = -1;    // all writes that began before this event count as ancestors too
    bool unknown = false;  // there may be more ancestors, which are not known
  };

  static Covered covered_by(std::vector<std::string> open, const Key& key);
  static void fail(Key& key, Writes::iterator write);
  void judge(const Operation& read, const Key& key);
  void forget(Key& key);

  const int replicas_;
  const int read_quorum_;
  bool lost_ = false;
  std::unordered_map<std::string, Key> keys_;
};

// Forgets a failed write and its ancestry, but remembers its value for a while. If a later read shows a descendant of
// that write, this checker cannot tell which writes the read reflects, and skips the read.
void LiveContextReads::fail(Key& key, Writes::iterator write) {
  constexpr size_t kFailed = 64;
  key.failed.push_back(write->first);
  if (key.failed.size() > kFailed) key.failed.pop_front();
  key.writes.erase(write);
}

LiveContextReads::Covered LiveContextReads::covered_by(std::vector<std::string> open, const Key& key) {
  Covered covered;
  while (!open.empty()) {
    const std::string value = std::move(open.back());
    open.pop_back();
    const auto found = key.writes.find(value);
    if (found == key.writes.end()) {
      covered.unknown = covered.unknown || std::find(key.failed.begin(), key.failed.end(), value) != key.failed.end();
      continue;
    }
    if (!covered.values.insert(value).second) continue;
    const Write& write = found->second;
    covered.unknown = covered.unknown || write.context == Write::Context::kUnknown;
    // A write without a causal context supersedes whatever its replica held. So it may supersede any write that began
    // before it returned.
    if (write.context == Write::Context::kNone) covered.until = std::max(covered.until, write.operation.returned);
    open.insert(open.end(), write.parents.begin(), write.parents.end());
  }
  return covered;
}

void LiveContextReads::judge(const Operation& read, const Key& key) {
  const Value& result = read.result();
  std::vector<std::string> shown;
  for (const Value& value : result.list()) shown.push_back(value.string());
  if (result.is_string()) shown.push_back(result.string());
  const Covered covered = covered_by(shown, key);
  if (covered.unknown) return;
  count_judged();
  for (const auto& written : key.writes) {
    const std::string& value = written.first;
    const Operation& operation = written.second.operation;
    if (!operation.ok() || operation.returned >= read.invoked || !quorums_overlap(read, operation, replicas_)) continue;
    if (operation.invoked < covered.until || covered.values.count(value) > 0) continue;
    violated([&] {
      return prove(Anomaly::kStaleRead, {&read},
                   Text("\"{}\" was written from {} to {}, before {A} began at {}, and {A}'s quorum had to include a "
                        "node that has it; yet no value that {A} returned is that value or was built on it.",
                        value, moment(operation.invoked), moment(operation.returned), moment(read.invoked)));
    });
  }
}

void LiveContextReads::forget(Key& key) {
  int64_t first_open = kNever;  // the start of the earliest open read
  for (const auto& [process, began] : key.open_reads) first_open = std::min(first_open, began);
  std::vector<std::string> certain;
  for (const auto& [value, write] : key.writes) {
    const Operation& operation = write.operation;
    const bool counts = operation.ok() && operation.strict && operation.w + read_quorum_ > replicas_;
    if (counts && operation.returned < first_open) certain.push_back(value);
  }
  for (const std::string& value : certain) {
    const auto write = key.writes.find(value);
    if (write == key.writes.end() || write->second.parents.empty()) continue;
    const Covered ancestors = covered_by(write->second.parents, key);
    // Do not forget the ancestors if some of them are unknown, or if one has no causal context. A write without a
    // context must be remembered, because it may supersede any write that began before it returned.
    if (ancestors.unknown || ancestors.until >= 0) continue;
    for (const std::string& ancestor : ancestors.values) {
      if (ancestor != value) key.writes.erase(ancestor);
    }
    key.writes.at(value).parents.clear();  // all ancestors were just erased
  }
}

}  // namespace

std::unique_ptr<LiveChecker> live_context_reads(const TestInfo& test) {
  const Promises promises(test);
  const bool judged =
      promises.contexts && promises.strict && promises.quorum_reads.status == Promise::Status::kPromised;
  return judged ? std::make_unique<LiveContextReads>(test) : nullptr;
}

}  // namespace checkers
