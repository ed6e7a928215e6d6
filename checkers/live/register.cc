// The live checker for single-valued registers. It checks that reads are regular: a read shows the latest completed
// write or a concurrent one.
//
// The checker forgets a write once no read may show it any more: a later write has been acknowledged, and all reads
// that were open at that time have ended. A read of a forgotten value is a violation, just like a read of a value that
// nobody wrote. So per key, memory holds only open writes, writes of unknown outcome, and a few recent writes.
#include <algorithm>
#include <unordered_map>

#include "checkers/datatypes/register_writes.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"

namespace checkers {
namespace {

// Among the acknowledged writes of a key, the one that began last.
struct Frontier {
  int64_t invoked = -1;
  int64_t returned = -1;
  std::string value;
};

class LiveRegister : public LiveChecker {
 public:
  explicit LiveRegister(const TestInfo& test)
      : LiveChecker("quorum-reads"), replicas_(Promises(test).replicas), read_quorum_(Defaults(test).r) {}

  void begin(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    if (writes_register(operation)) {
      key.writes[new_value(operation).string()] = {operation.invoked, kNever};
    } else {
      key.open_reads[operation.invocation->process] = key.frontier;
    }
  }

  void end(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    if (!writes_register(operation)) {
      if (operation.ok()) judge(operation, key);
      key.open_reads.erase(operation.invocation->process);
      return forget(key);
    }
    const std::string& value = new_value(operation).string();
    if (operation.failed()) {
      key.writes.erase(value);
    } else if (operation.ok()) {
      key.writes[value].returned = operation.returned;
      const bool counts = operation.strict && !lost_ && operation.w + read_quorum_ > replicas_;
      if (counts && operation.invoked > key.frontier.invoked)
        key.frontier = {operation.invoked, operation.returned, value};
      forget(key);
    }
  }

  // Stops judging when a disk is lost, because acknowledged writes may then legally be gone.
  void disk_lost() override {
    lost_ = true;
    for (auto& [name, key] : keys_) {
      key.frontier = {};
      for (auto& [process, frontier] : key.open_reads) frontier = {};
    }
  }

  size_t remembered() const override {
    size_t all = keys_.size();
    for (const auto& [name, key] : keys_) all += key.writes.size() + key.open_reads.size();
    return all;
  }

 private:
  struct Write {
    int64_t invoked = 0;
    int64_t returned = kNever;
  };
  struct Key {
    std::map<std::string, Write> writes;
    // Per process with an open read: of the writes acknowledged before that read began, the one that began last.
    std::map<int64_t, Frontier> open_reads;
    Frontier frontier;
  };

  void judge(const Operation& read, const Key& key);
  void forget(Key& key);

  const int replicas_;
  const int read_quorum_;  // reads with a smaller R are not judged
  bool lost_ = false;
  std::unordered_map<std::string, Key> keys_;
};

void LiveRegister::judge(const Operation& read, const Key& key) {
  if (!read.strict || read.r < read_quorum_ || lost_) return;
  count_judged();
  const Frontier& frontier = key.open_reads.at(read.invocation->process);
  const List shown = read.values_read();
  int64_t until = -1;  // the latest return among the writes whose values this read shows
  for (const Value& value : shown) {
    const auto found = key.writes.find(value.string());
    if (found == key.writes.end()) {
      return violated([&] {
        return prove(Anomaly::kStaleRead, {&read},
                     Text("{A} returned {}, but either nobody wrote that value, or a write that replaced it was "
                          "acknowledged before {A} began.",
                          value));
      });
    }
    until = std::max(until, found->second.returned);
  }
  if (frontier.invoked <= until) return;
  violated([&] {
    return prove(
        Anomaly::kStaleRead, {&read},
        Text("\"{}\" was written from {} to {}, before {A} began at {}; yet {}.", frontier.value,
             moment(frontier.invoked), moment(frontier.returned), moment(read.invoked),
             shown.empty() ? "{A} showed no value" : Text("what {A} showed had been written by {}", moment(until))));
  });
}

void LiveRegister::forget(Key& key) {
  if (lost_) return;
  // Forget the writes that returned before `certain`. No open or future read may show them, because they were
  // overwritten before any open read began.
  int64_t certain = key.frontier.invoked;
  for (const auto& [process, frontier] : key.open_reads) certain = std::min(certain, frontier.invoked);
  std::erase_if(key.writes, [certain](const auto& write) { return write.second.returned < certain; });
}

}  // namespace

std::unique_ptr<LiveChecker> live_register(const TestInfo& test) {
  const Promises promises(test);
  const bool judged =
      !promises.contexts && promises.strict && promises.quorum_reads.status == Promise::Status::kPromised;
  return judged ? std::make_unique<LiveRegister>(test) : nullptr;
}

}  // namespace checkers
