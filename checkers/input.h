// The input of every checker, computed once per history: the operations, the guarantees to check, and the lost disks.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/data_type.h"
#include "checkers/operations.h"
#include "checkers/promises.h"
#include "checkers/sweep.h"
#include "checkers/verdict.h"

namespace checkers {

// The harness counts as "starved" (short of CPU time) if one of its own timers fired later than this. A starved harness
// cannot tell a slow store from a slow machine.
inline constexpr Nanos kStarved = std::chrono::seconds(1);
inline constexpr const char* kNotSimulated = ", which the simulated world does not provide";  // after History::withheld
inline constexpr const char* kBehindWhileStarved = "differences between nodes while the harness lacked processor time";

// What several checkers advise when they cannot decide (Result::doubt).
inline constexpr const char* kAdviceForBusyMachine =
    "run it again when the machine is less busy, with a lower --rate, or on virtual time with --sim";
inline constexpr const char* kAdviceForNotSimulated = "run it on real processes, without --sim";
inline constexpr const char* kAdviceForBudget =
    "raise --time-budget or --memory-budget, or use fewer concurrent clients for each key";
inline constexpr const char* kAdviceForFailedChange =
    "the report says why a node failed to join or leave; if the command for that timed out, raise start_seconds in the "
    "target file";

// The disks lost during the run. An acknowledged write must survive as many of them as the store guarantees: for
// Dynamo, fewer than W of the nodes that acknowledged it. A lost disk counts as lost until the end of the run, because
// the history does not show when the node got its data back.
class LostDisks {
 public:
  LostDisks() = default;
  // `faults` are the events of the nemesis.
  LostDisks(const History& history, const std::vector<const Event*>& faults, int replicas, bool kill_loses_disk);

  // True if enough disks were lost by `until` that `write` may legally be gone. If the reply did not name the nodes
  // that acknowledged the write, every node counts as having acknowledged it.
  bool excuse(const Operation& write, Nanos until) const;
  // The same for any write from `first` on. It differs if a power cut can undo only the latest writes.
  bool excuse_since(const Operation& first, Nanos until) const { return excuse(first, Nanos::max(), until); }
  bool any() const { return !losses_.empty(); }
  // Returns the first time at which more than `nodes` distinct nodes had lost their disks, or nullopt if that never
  // happened.
  std::optional<Nanos> beyond(int nodes, Nanos since = Nanos::min()) const;
  // The same for the key whose first operation is `first`. For a target file, only later losses can reach it.
  std::optional<Nanos> end_of_key(const Operation& first, int nodes) const;
  // The losses that excuse `write`, as in "n1 at 1.300 s, n2 at 4.100 s".
  std::string describe(const Operation& write) const;
  // The operations of one key, without the reads that ended after lost disks may have taken a write of it.
  std::vector<const Operation*> while_kept(const KeyOperations& key) const;

  // True if the nodes of a target file may differ on what was written since `first`: it promises no repair of a lost
  // disk. A crash that may undo writes is no such excuse.
  bool excuse_difference(const Operation& first, Nanos until) const {
    return of_target_file_ && excuse(first, Nanos::max(), until, Counting::kWholeDisks);
  }
  // True if the only losses are crashes that may undo the latest writes (may_lose_seconds).
  bool are_all_bounded() const;

  // For Result::doubt().
  static constexpr const char* kAdvice =
      "more disks were lost than the store promises to survive, so keys written before that cannot be checked: lose "
      "fewer disks, or lower --key-life (operations per key) so that fresh keys are used afterwards";
  static constexpr const char* kAdviceIfBounded =
      "crashes came so often that may_lose_seconds allows the loss of every write: raise --nemesis-interval to several "
      "times that value, or choose fewer nemeses";

 private:
  using Span = std::pair<Nanos, Nanos>;
  struct Loss {
    Nanos time;
    std::string node;
    Nanos reach = Nanos::min();   // it spares the writes that were acknowledged before this time
    std::vector<Span> idle = {};  // and those that began and ended within one of these, when the node did not run
    bool keeps_disk = false;      // it is a crash that may undo writes

    bool is_bounded() const { return reach != Nanos::min(); }
    bool spares(const Operation& write, Nanos acknowledged) const;
    friend auto operator<=>(const Loss&, const Loss&) = default;
  };
  enum class Counting { kAllLosses, kWholeDisks };
  bool excuse(const Operation& write, Nanos acknowledged, Nanos until, Counting counting = Counting::kAllLosses) const;

  int replicas_ = 0;
  bool of_target_file_ = false;
  std::optional<int> spare_;  // set if the store declares its guarantees
  std::vector<Loss> losses_;  // sorted
};

struct CheckerInput {
  // If `packed` is given, it holds all operations in compact form, and `h` holds only a sample of them. A checker must
  // then read the operations through CheckerInput::sweep, a single pass over all of them (see Checker::sweeps).
  explicit CheckerInput(const History& h, CheckOptions how = {}, const PackedOperations* packed = nullptr)
      : history(h),
        options(std::move(how)),
        promises(settings_of(h, options)),
        operations(h, options),
        sweep(operations, packed, Defaults(settings_of(h, options)), options),
        data_type(operations.data_type()),
        lost_disks(options.lost_disks_excuse
                       ? LostDisks(h, operations.faults(), promises.replicas, promises.kill_loses_disk)
                       : LostDisks()) {}

  const History& history;
  const CheckOptions options;
  const Promises promises;
  const Operations operations;
  const OperationSweep sweep;
  const DataType data_type;  // the data type of the keys, as given by the caller or inferred from the operations
  const LostDisks lost_disks;

  // How many operations ended after `time`; 0 without one.
  int64_t operations_after(std::optional<Nanos> time) const;
  // True if clocks were so wrong that `earlier` may have got a later timestamp than `later`.
  bool clocks_may_swap(const Operation& earlier, const Operation& later) const;
  // True if the harness was starved while the store had to recover and settle.
  bool starved() const { return history.lateness > kStarved && history.lateness_at_end() > kStarved; }
};

// Returns an empty result, whose verdict is unknown.
inline Result result_of(std::string checker, std::string promise) {
  Result result;
  result.checker = std::move(checker);
  result.promise = std::move(promise);
  return result;
}

// Makes `result` a refusal, and returns true, if the history is known to have another data type than `data`.
inline bool refuse_other_than(std::string_view data, const CheckerInput& input, Result& result) {
  const std::string why = other_than(data, input.history, input.data_type);
  if (!why.empty()) result.refuse({Unknown::kOtherData}).summary = why;
  return result.refused;
}

}  // namespace checkers
