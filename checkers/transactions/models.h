// The anomalies of transactions, and the isolation models that each one rules out (Adya 1999; Cerone et al. 2015). The
// names are Elle's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include "checkers/anomaly.h"

namespace checkers::transactions {

// The order that transactions must respect besides their reads and writes: none, per process, or real time. Each of
// these orders includes those listed before it.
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
  kCausal,  // the same, with the order of each process
  kPrefix,
  kConsistentView,
  kForwardConsistentView,
  kParallelSnapshotIsolation,
  kUpdateSerializable,
  kRepeatableRead,
  kSnapshotIsolation,
  kSerializable,
  // These levels are defined for single operations, not for transactions.
  kReadYourWrites,
  kMonotonicReads,
  kMonotonicWrites,
  kWritesFollowReads,
  kPram,
  kSequential,
};

struct Model {
  Level level = Level::kSerializable;
  Order order = Order::kTime;
  friend bool operator==(const Model&, const Model&) = default;
};

// For example "G-single-item-realtime".
std::string name_of(Anomaly anomaly, Order order = Order::kFree);
std::string_view suffix_of(Order order);
std::string_view name_of(const Model& model);
// Finds a model by any of the names that Elle accepts.
std::optional<Model> model_named(std::string_view name);
const std::vector<std::string_view>& model_names();  // the names of the common models, the strongest first
// All models. A model is listed before the weaker models that it implies.
const std::vector<Model>& all_models();
// True for the well-known models. Every result says whether they hold, even if another model was requested.
bool is_common(const Model& model);

bool implies(const Model& stronger, const Model& weaker);
bool rules_out(Anomaly anomaly, Order order, const Model& model);

// Which models are known to hold, and which are known not to.
class Standing {
 public:
  explicit Standing(const Model& asked);
  void rule_out(Anomaly anomaly, Order order);
  void rule_out(const Model& model);   // also rules out all stronger models
  void establish(const Model& model);  // also establishes all weaker models

  bool holds(const Model& model) const;
  bool is_broken(const Model& model) const;
  bool is_open(const Model& model) const { return !holds(model) && !is_broken(model); }

  // strongest(), weakest_broken() and open() consider only the common models and the requested one.
  std::vector<Model> strongest() const;       // the strongest models that hold
  std::vector<Model> weakest_broken() const;  // the weakest models that are ruled out
  std::vector<Model> open() const;

 private:
  std::vector<Model> reported_;
  std::vector<Model> established_, broken_;
};

}  // namespace checkers::transactions
