// Finds those dependencies between register transactions that are known without a search, and the anomalies that need
// no cycle (anomalies.h). order_search.h searches for the remaining dependencies.
#include <algorithm>

#include "checkers/transactions/anomalies.h"

namespace checkers::transactions {
namespace {

class RegisterLook {
 public:
  RegisterLook(const Steps& steps, Graph& graph, std::vector<Flaw>& found)
      : steps_(steps), graph_(graph), found_(found) {}

  void look() {
    seen_.resize(steps_.keys.size());
    initial_updaters_.assign(steps_.keys.size(), kNone);
    updaters_.assign(steps_.versions.size(), kNone);
    for (uint32_t transaction = 0; transaction < steps_.all.size(); ++transaction) {
      if (steps_.all[transaction].ok()) look_at(transaction);
    }
    add_initial();
  }

 private:
  // What the current transaction knows of a key.
  struct Seen {
    uint32_t transaction = kNone;
    uint32_t holds = kUntold;  // the version that the transaction's next read of the key must show
    uint32_t written = kNone;  // the last version of the key that the transaction wrote
  };

  void look_at(uint32_t transaction) {
    const auto steps = steps_.of(transaction);
    for (uint32_t i = 0; i < steps.size(); ++i) {
      const Step& step = steps[i];
      Seen& seen = seen_[step.key];
      if (seen.transaction != transaction) seen = {transaction};
      if (step.write) {
        if (seen.written == kNone && seen.holds != kUntold) look_at_update(transaction, i, seen.holds);
        seen = {transaction, step.what, step.what};
      } else if (step.what != kUntold) {
        if (seen.holds != kUntold && seen.holds != step.what)
          found_.push_back({Anomaly::kInternal, i, transaction, kNone, kNone, kNone});
        if (seen.holds != step.what) look_at_read(transaction, i, step, seen.written);
        seen.holds = step.what;
      }
    }
  }

  // Adds rw edges from each reader of a key's initial state to all writers of the key.
  void add_initial() {
    std::sort(initial_readers_.begin(), initial_readers_.end());
    initial_readers_.erase(std::unique(initial_readers_.begin(), initial_readers_.end()), initial_readers_.end());
    const Writers writers(steps_);
    std::vector<uint32_t> readers;
    for (size_t i = 0; i < initial_readers_.size();) {
      const uint32_t key = initial_readers_[i].first;
      readers.clear();
      for (; i < initial_readers_.size() && initial_readers_[i].first == key; ++i)
        readers.push_back(initial_readers_[i].second);
      graph_.add_all(readers, writers.of(key), Edge::kRw);
    }
  }

  void look_at_update(uint32_t transaction, uint32_t step, uint32_t read) {
    if (read == kOdd) return;
    uint32_t& updater = read == kInitial ? initial_updaters_[steps_.of(transaction)[step].key] : updaters_[read];
    if (updater == kNone) {
      updater = transaction;
    } else {
      found_.push_back({Anomaly::kLostUpdate, step, transaction, updater, kNone, kNone});
    }
  }

  void look_at_read(uint32_t transaction, uint32_t step, const Step& read, uint32_t written) {
    const bool wrote = written != kNone;
    const uint32_t version = read.what;
    if (version == kInitial) {
      if (!wrote) initial_readers_.emplace_back(read.key, transaction);
    } else if (version == kOdd) {
      found_.push_back({Anomaly::kGarbageRead, step, transaction, kNone, kNone, kNone});
    } else {
      const uint32_t writer = steps_.versions[version].writer;
      if (steps_.all[writer].failed()) {
        found_.push_back(forbidden_read(steps_, Anomaly::kG1a, step, transaction, version));
      } else if (writer == transaction) {
        if (!wrote || version > written)
          found_.push_back({Anomaly::kFutureRead, step, transaction, kNone, kNone, version});
      } else {
        if (!steps_.versions[version].last)
          found_.push_back(forbidden_read(steps_, Anomaly::kG1b, step, transaction, version));
        graph_.add(writer, transaction, Edge::kWr);
      }
    }
  }

  const Steps& steps_;
  Graph& graph_;
  std::vector<Flaw>& found_;
  std::vector<Seen> seen_;          // indexed by key
  std::vector<uint32_t> updaters_;  // per version, the transaction that read the version and then wrote its key
  // Per key, the transaction that read the key's initial state and then wrote the key.
  std::vector<uint32_t> initial_updaters_;
  // Pairs of a key and a transaction that read the key's initial state.
  std::vector<std::pair<uint32_t, uint32_t>> initial_readers_;
};

}  // namespace

void look_at_registers(const Steps& steps, Graph& graph, std::vector<Flaw>& found) {
  RegisterLook(steps, graph, found).look();
}

}  // namespace checkers::transactions
