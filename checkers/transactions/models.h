// What may be amiss with transactions, and which models of isolation each anomaly rules out (Adya 1999; Cerone et al.
// 2015; names as in Elle).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace checkers::transactions {

enum class Anomaly : uint8_t {
  kG0,
  kDuplicateElements,
  kG1a,
  kDirtyUpdate,
  kGarbageRead,
  kG1b,
  kG1c,
  kFutureRead,
  kIncompatibleOrder,
  kLostUpdate,
  kInternal,
  kGSingle,
  kGNonadjacent,
  kG2,
  kFracturedRead,
  kNoOrder,  // whichever source its reads had, something is amiss
};

// What transactions are held to beside what they read and wrote. Each includes those before it.
enum class Order : uint8_t { kFree, kProcess, kTime };

enum class Level : uint8_t {
  kReadUncommitted,
  kReadCommitted,
  kCursorStability,
  kMonotonicView,
  kMonotonicSnapshotRead,
  kMonotonicAtomicView,
  kReadAtomic,
  kUpdateAtomic,
  kCausalCerone,
  kPrefix,
  kConsistentView,
  kForwardConsistentView,
  kParallelSnapshotIsolation,
  kUpdateSerializable,
  kRepeatableRead,
  kSnapshotIsolation,
  kSerializable,
  // Of single operations, not of transactions.
  kReadYourWrites,
  kMonotonicReads,
  kMonotonicWrites,
  kWritesFollowReads,
  kPram,
  kCausal,
  kSequential,
};

struct Model {
  Level level = Level::kSerializable;
  Order order = Order::kTime;
  friend bool operator==(const Model&, const Model&) = default;
};

// "G-single-item-realtime"
std::string name_of(Anomaly anomaly, Order order = Order::kFree);
std::string_view name_of(const Model& model);
// By any of Elle's names.
std::optional<Model> model_named(std::string_view name);
const std::vector<std::string_view>& model_names();  // of the common models, the strongest first
// Each comes before those that it implies.
const std::vector<Model>& all_models();
// The models that every result reports on, whichever was asked for.
bool is_common(const Model& model);

bool implies(const Model& stronger, const Model& weaker);
bool rules_out(Anomaly anomaly, Order order, const Model& model);

// Which models are known to hold, and which are known not to.
class Standing {
 public:
  explicit Standing(const Model& asked);
  void rule_out(Anomaly anomaly, Order order);
  void rule_out(const Model& model);   // and all that imply it
  void establish(const Model& model);  // and all that it implies

  bool holds(const Model& model) const;
  bool is_broken(const Model& model) const;
  bool is_open(const Model& model) const { return !holds(model) && !is_broken(model); }

  // Of the common models and the one that was asked for.
  std::vector<Model> strongest() const;       // that hold, where none implies another
  std::vector<Model> weakest_broken() const;  // likewise
  std::vector<Model> open() const;

 private:
  std::vector<Model> reported_;
  std::vector<Model> established_, broken_;
};

}  // namespace checkers::transactions
