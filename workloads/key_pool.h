// Chooses the keys of a run. A fixed number of keys is in use at a time. After some operations a key is retired, and a
// new key takes its place. So a history has many short-lived keys. Each is cheap to check, and together they cover the
// time before, during and after each fault.
//
// Some keys are cold: nothing reads them before the end. Reads repair replicas, so only a cold key shows whether
// replicas converge by themselves. From the second key on, at least 20 % of the keys are cold.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "workloads/key_picker.h"
#include "workloads/recent_writes.h"
#include "workloads/workload.h"
#include "workloads/written_once.h"

namespace workloads {

class KeyPool {
 public:
  // A range that includes both ends.
  struct Range {
    int least = 1;
    int most = 1;
  };
  struct Options {
    std::string prefix;    // keys are named prefix:1, prefix:2, …
    int keys_at_once = 1;  // at least 1
    int cold_percent = 25;
    Range operations{100, 500};       // how many operations a key gets before it is replaced
    Range cold_operations{100, 500};  // the same for a cold key, which is not read until the end
    int keys_a_slot = 0;              // this many consecutive keys share a hash tag; 0 means no hash tags
    int keys_before = 0;              // added to the number in each key's name
    bool from_zero = false;           // if true, the key names begin with prefix:0
    int64_t run_length = 0;           // Load::run_length
    bool single_writes = false;       // Load::single_writes
  };
  // Returns `options` with the settings in `load` applied. Shape::key_life, if set, replaces both `operations` and
  // `cold_operations`.
  static Options shaped(Options options, const Load& load);
  struct Pick {
    std::string key = {};
    bool cold = false;
    bool first = false;      // true when a key is first picked; the operation must then be a write
    bool last = false;       // no later pick returns this key
    bool only_read = false;  // the key has had its single write; the operation must be a read
  };

  explicit KeyPool(Options options);

  Pick pick(Random& random);
  // Returns a new key outside the pool, for the caller to use as it likes, except that a cold one must not be read.
  Pick pick_new(Random& random);
  // Returns a new key outside the pool. The key gets one operation, and is not read until the final reads.
  Pick pick_once(Random& random);
  // Must be called for every operation that ends.
  void completed(const Operation& operation, checkers::EventType outcome);
  // Stops picking the keys with the most recently acknowledged writes, and returns those keys. See
  // Workload::leave_recent_keys_alone.
  std::vector<std::string> retire_recent();
  // Every key that was ever picked, in order of first use.
  const std::vector<std::string>& keys() const { return keys_; }

 private:
  struct Slot {
    std::string key;
    bool cold = false;
    int left = 0;  // how often the key can still be picked; at 0 it is replaced by a new key
  };
  void open(Slot& slot, Random& random);

  Options options_;
  std::vector<Slot> slots_;
  KeyPicker picker_;
  RecentWrites<std::string> recent_;
  std::vector<std::string> keys_;
  size_t cold_keys_ = 0;
  WrittenOnce written_once_{6};
  // Unless it is cold, a key with a single write is read as soon as that is acknowledged, because no rival can explain
  // a stale read.
  std::set<std::string> to_read_later_;
  std::vector<std::string> to_read_now_;
};

}  // namespace workloads
