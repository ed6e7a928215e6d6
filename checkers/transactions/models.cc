#include "checkers/transactions/models.h"

#include <algorithm>
#include <array>
#include <bitset>
#include <iterator>
#include <utility>

namespace checkers::transactions {
namespace {

struct Named {
  std::string_view name;
  Model model;
  bool common = false;
};

constexpr Named kTable[] = {
    {"strict-serializable", {Level::kSerializable, Order::kTime}, true},
    {"strong-session-serializable", {Level::kSerializable, Order::kProcess}, true},
    {"serializable", {Level::kSerializable, Order::kFree}, true},
    {"strong-snapshot-isolation", {Level::kSnapshotIsolation, Order::kTime}, true},
    {"strong-session-snapshot-isolation", {Level::kSnapshotIsolation, Order::kProcess}, true},
    {"snapshot-isolation", {Level::kSnapshotIsolation, Order::kFree}, true},
    {"repeatable-read", {Level::kRepeatableRead, Order::kFree}, true},
    {"update-serializable", {Level::kUpdateSerializable, Order::kFree}},
    {"parallel-snapshot-isolation", {Level::kParallelSnapshotIsolation, Order::kFree}},
    {"forward-consistent-view", {Level::kForwardConsistentView, Order::kFree}},
    {"consistent-view", {Level::kConsistentView, Order::kFree}, true},
    {"prefix", {Level::kPrefix, Order::kFree}},
    {"causal", {Level::kCausal, Order::kProcess}},
    {"causal-cerone", {Level::kCausalCerone, Order::kFree}},
    {"update-atomic", {Level::kUpdateAtomic, Order::kFree}},
    {"read-atomic", {Level::kReadAtomic, Order::kFree}},
    {"monotonic-atomic-view", {Level::kMonotonicAtomicView, Order::kFree}},
    {"monotonic-snapshot-read", {Level::kMonotonicSnapshotRead, Order::kFree}},
    {"monotonic-view", {Level::kMonotonicView, Order::kFree}},
    {"cursor-stability", {Level::kCursorStability, Order::kFree}},
    {"strong-read-committed", {Level::kReadCommitted, Order::kTime}, true},
    {"strong-session-read-committed", {Level::kReadCommitted, Order::kProcess}, true},
    {"read-committed", {Level::kReadCommitted, Order::kFree}, true},
    {"strong-read-uncommitted", {Level::kReadUncommitted, Order::kTime}, true},
    {"strong-session-read-uncommitted", {Level::kReadUncommitted, Order::kProcess}, true},
    {"read-uncommitted", {Level::kReadUncommitted, Order::kFree}, true},
    {"linearizable", {Level::kSequential, Order::kTime}},
    {"sequential", {Level::kSequential, Order::kProcess}},
    {"PRAM", {Level::kPram, Order::kProcess}},
    {"writes-follow-reads", {Level::kWritesFollowReads, Order::kProcess}},
    {"monotonic-writes", {Level::kMonotonicWrites, Order::kProcess}},
    {"monotonic-reads", {Level::kMonotonicReads, Order::kProcess}},
    {"read-your-writes", {Level::kReadYourWrites, Order::kProcess}},
};

constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
    {"strong-serializable", "strict-serializable"},
    {"session-serializable", "strong-session-serializable"},
    {"conflict-serializable", "serializable"},
    {"view-serializable", "serializable"},
    {"1SR", "serializable"},
    {"ROLA", "update-atomic"},
    {"PL-SS", "strict-serializable"},
    {"PL-3", "serializable"},
    {"PL-3U", "update-serializable"},
    {"PL-SI", "snapshot-isolation"},
    {"PL-2.99", "repeatable-read"},
    {"PL-FCV", "forward-consistent-view"},
    {"PL-2+", "consistent-view"},
    {"PL-MSR", "monotonic-snapshot-read"},
    {"PL-2L", "monotonic-view"},
    {"PL-CS", "cursor-stability"},
    {"PL-2", "read-committed"},
    {"PL-1", "read-uncommitted"},
    {"strong-PL-2", "strong-read-committed"},
    {"strong-PL-1", "strong-read-uncommitted"},
    {"strong-session-PL-2", "strong-session-read-committed"},
    {"strong-session-PL-1", "strong-session-read-uncommitted"},
};

// The levels that `level` implies directly.
std::vector<Level> below(Level level) {
  using L = Level;
  switch (level) {
    case L::kSerializable:
      return {L::kSnapshotIsolation, L::kRepeatableRead, L::kUpdateSerializable, L::kSequential};
    case L::kSnapshotIsolation:
      return {L::kForwardConsistentView, L::kMonotonicSnapshotRead, L::kParallelSnapshotIsolation, L::kPrefix,
              L::kCausal};
    case L::kRepeatableRead:
      return {L::kCursorStability, L::kMonotonicAtomicView};
    case L::kUpdateSerializable:
      return {L::kForwardConsistentView};
    case L::kParallelSnapshotIsolation:
      return {L::kConsistentView, L::kCausalCerone, L::kUpdateAtomic};
    case L::kForwardConsistentView:
      return {L::kConsistentView};
    case L::kConsistentView:
      return {L::kCursorStability, L::kMonotonicView, L::kMonotonicAtomicView};
    case L::kPrefix:
      return {L::kCausalCerone};
    case L::kCausalCerone:
      return {L::kReadAtomic};
    case L::kUpdateAtomic:
      return {L::kReadAtomic, L::kCursorStability};
    case L::kReadAtomic:
      return {L::kMonotonicAtomicView};
    case L::kMonotonicAtomicView:
    case L::kMonotonicSnapshotRead:
    case L::kMonotonicView:
    case L::kCursorStability:
      return {L::kReadCommitted};
    case L::kReadCommitted:
      return {L::kReadUncommitted};
    case L::kSequential:
      return {L::kPram, L::kWritesFollowReads};
    case L::kCausal:
      return {L::kCausalCerone, L::kPram, L::kWritesFollowReads};
    case L::kPram:
      return {L::kMonotonicReads, L::kMonotonicWrites, L::kReadYourWrites};
    default:
      return {};
  }
}

constexpr size_t kLevels = static_cast<size_t>(Level::kSequential) + 1;
using Levels = std::bitset<kLevels>;

Levels implied_by(Level level) {
  Levels all;
  all.set(static_cast<size_t>(level));
  for (const Level weaker : below(level)) all |= implied_by(weaker);
  return all;
}

// Returns the weakest isolation levels that forbid the anomaly.
std::vector<Level> forbidding(Anomaly anomaly) {
  using L = Level;
  switch (anomaly) {
    case Anomaly::kDuplicateElements:
    case Anomaly::kSkippedAppend:
      return {L::kReadUncommitted};
    case Anomaly::kGarbageRead:
      return {L::kReadCommitted, L::kReadYourWrites, L::kMonotonicReads, L::kMonotonicWrites, L::kWritesFollowReads};
    case Anomaly::kG0:  // under read uncommitted it must have only certain edges, which decide() checks
    case Anomaly::kG1a:
    case Anomaly::kDirtyUpdate:
    case Anomaly::kG1b:
    case Anomaly::kG1c:
    case Anomaly::kFutureRead:
    case Anomaly::kIncompatibleOrder:
      return {L::kReadCommitted};
    case Anomaly::kLostUpdate:
      return {L::kCursorStability};
    // Repeatable read and consistent view do not forbid kInternal, because they say nothing about a transaction's reads
    // of its own writes.
    case Anomaly::kInternal:
    case Anomaly::kFracturedRead:
      return {L::kReadAtomic};
    case Anomaly::kCausalityViolation:
      return {L::kCausalCerone};
    case Anomaly::kGSingle:
      return {L::kConsistentView, L::kRepeatableRead};
    case Anomaly::kGNonadjacent:
      return {L::kSnapshotIsolation, L::kRepeatableRead};
    case Anomaly::kG2:
      return {L::kRepeatableRead};
    default:
      return {};
  }
}

const Named& row_of(const Model& model) {
  return *std::find_if(std::begin(kTable), std::end(kTable), [&](const Named& row) { return row.model == model; });
}

}  // namespace

std::string_view suffix_of(Order order) {
  return order == Order::kFree ? "" : order == Order::kProcess ? "-process" : "-realtime";
}

std::string name_of(Anomaly anomaly, Order order) { return std::string(to_string(anomaly)).append(suffix_of(order)); }

std::string_view name_of(const Model& model) { return row_of(model).name; }

bool is_common(const Model& model) { return row_of(model).common; }

std::optional<Model> model_named(std::string_view name) {
  for (const auto& [other, usual] : kOtherNames) {
    if (other == name) name = usual;
  }
  for (const Named& row : kTable) {
    if (row.name == name) return row.model;
  }
  return {};
}

const std::vector<std::string_view>& model_names() {
  static const std::vector<std::string_view> names = [] {
    std::vector<std::string_view> all;
    for (const Named& row : kTable) {
      if (row.common) all.push_back(row.name);
    }
    return all;
  }();
  return names;
}

const std::vector<Model>& all_models() {
  static const std::vector<Model> models = [] {
    std::vector<Model> all;
    for (const Named& row : kTable) all.push_back(row.model);
    return all;
  }();
  return models;
}

bool implies(const Model& stronger, const Model& weaker) {
  static const std::array<Levels, kLevels> implied = [] {
    std::array<Levels, kLevels> all;
    for (size_t level = 0; level < kLevels; ++level) all[level] = implied_by(static_cast<Level>(level));
    return all;
  }();
  return implied[static_cast<size_t>(stronger.level)][static_cast<size_t>(weaker.level)] &&
         stronger.order >= weaker.order;
}

bool rules_out(Anomaly anomaly, Order order, const Model& model) {
  const std::vector<Level> levels = forbidding(anomaly);
  return std::any_of(levels.begin(), levels.end(), [&](Level level) { return implies(model, {level, order}); });
}

Standing::Standing(const Model& asked) {
  for (const Named& row : kTable) {
    if (row.common || row.model == asked) reported_.push_back(row.model);
  }
}

void Standing::rule_out(const Model& model) {
  if (!is_broken(model)) broken_.push_back(model);
}

void Standing::rule_out(Anomaly anomaly, Order order) {
  for (const Level level : forbidding(anomaly)) rule_out(Model{level, order});
}

void Standing::establish(const Model& model) { established_.push_back(model); }

bool Standing::holds(const Model& model) const {
  return !is_broken(model) && std::any_of(established_.begin(), established_.end(),
                                          [&](const Model& other) { return implies(other, model); });
}

bool Standing::is_broken(const Model& model) const {
  return std::any_of(broken_.begin(), broken_.end(), [&](const Model& other) { return implies(model, other); });
}

std::vector<Model> Standing::strongest() const {
  std::vector<Model> left;
  for (const Model& model : reported_) {
    const auto is_stronger = [&](const Model& other) { return implies(other, model); };
    if (holds(model) && std::none_of(left.begin(), left.end(), is_stronger)) left.push_back(model);
  }
  return left;
}

std::vector<Model> Standing::weakest_broken() const {
  std::vector<Model> broken;
  for (auto model = reported_.rbegin(); model != reported_.rend(); ++model) {
    const auto is_weaker = [&](const Model& other) { return implies(*model, other); };
    if (is_broken(*model) && std::none_of(broken.begin(), broken.end(), is_weaker)) broken.push_back(*model);
  }
  return broken;
}

std::vector<Model> Standing::open() const {
  std::vector<Model> all;
  std::copy_if(reported_.begin(), reported_.end(), std::back_inserter(all),
               [&](const Model& model) { return is_open(model); });
  return all;
}

}  // namespace checkers::transactions
