// The live checker for the values of registers. No read may show a value that nobody wrote, a value whose write failed,
// or a value together with one that superseded it.
//
// The checker remembers the last writes of each key. If a key has not been used for a long time, only a hash of its
// name is kept. Reads of forgotten writes are left to the check at the end of the run.
#include <algorithm>
#include <unordered_set>

#include "checkers/datatypes/register_writes.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"
#include "checkers/live/recent.h"

namespace checkers {
namespace {

class LiveSiblings : public LiveChecker {
 public:
  explicit LiveSiblings(const Promises& promises) : LiveChecker("siblings"), contexts_(promises.contexts) {}

  void begin(const Operation& operation) override {
    if (!writes_register(operation)) return;
    Write write;
    write.value = new_value(operation).string();
    write.parents = operation.field("parents");
    use(operation.key()).writes.add(std::move(write));
  }

  void end(const Operation& operation) override {
    Key& key = use(operation.key());
    if (!writes_register(operation)) {
      if (operation.ok()) judge(operation, key);
    } else if (Write* write = key.writes.find(new_value(operation).string())) {
      write->parents = operation.field("parents");
      write->failed = operation.failed();
      write->stored_once = operation.attempts() <= 1;
    }
  }

  size_t remembered() const override {
    size_t all = keys_.size() + unused_.size();
    keys_.each([&](const Key& key) {
      for (const Write& write : key.writes) all += 1 + write.parents.list().size();
    });
    return all;
  }

 private:
  struct Write {
    std::string value;
    Value parents;  // the values that this write's causal context supersedes; null until known
    bool failed = false;
    bool stored_once = false;  // the write had only one attempt; known once the write has ended
  };
  struct Key {
    RecentWrites<Write> writes;
    bool forgotten = false;  // the key was used earlier, and its writes were dropped
    bool forgot() const { return forgotten || writes.forgot(); }
  };

  Key& use(const std::string& name) {
    const std::hash<std::string> hash;
    const auto [key, made] = keys_.use(name, [&](const std::string& unused) { unused_.insert(hash(unused)); });
    if (made) key.forgotten = unused_.count(hash(name)) > 0;
    return key;
  }

  void judge(const Operation& read, Key& key);

  const bool contexts_;
  RecentKeys<Key> keys_;
  std::unordered_set<size_t> unused_;  // hashes of the names of dropped keys
};

void LiveSiblings::judge(const Operation& read, Key& key) {
  count_judged();
  const List shown = read.values_read();
  for (const Value& value : shown) {
    const Write* write = key.writes.find(value.string());
    if (write == nullptr && !key.forgot()) {
      violated([&] {
        return prove(Anomaly::kValueFromNowhere, {&read},
                     Text("Nobody had begun to write {} by then, yet {A} returned it.", value));
      });
    } else if (write != nullptr && write->failed) {
      violated([&] {
        return prove(Anomaly::kFailedWrite, {&read},
                     Text("The write of {} had failed and must have no effect, yet {A} returned its value.", value));
      });
    }
    if (write == nullptr || !contexts_ || !write->stored_once) continue;
    for (const Value& other : shown) {
      const Write* later = key.writes.find(other.string());
      if (later == nullptr || later == write) continue;
      const List& parents = later->parents.list();
      if (std::find(parents.begin(), parents.end(), value) == parents.end()) continue;
      violated([&] {
        return prove(
            Anomaly::kSupersededSibling, {&read},
            Text("{} was written with a context that covered {}, yet {A} returned both side by side.", other, value));
      });
    }
  }
}

}  // namespace

std::unique_ptr<LiveChecker> live_siblings(const TestInfo& test) {
  return std::make_unique<LiveSiblings>(Promises(test));
}

}  // namespace checkers
