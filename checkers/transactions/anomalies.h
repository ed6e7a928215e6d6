// Finds the anomalies that show in single reads and writes, without ordering the transactions. The same pass
// yields the certain edges of the dependency graph.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"
#include "checkers/transactions/steps.h"

namespace checkers::transactions {

struct Flaw {
  Anomaly kind;
  uint32_t step = 0;  // the step of `transaction` that shows the anomaly
  uint32_t transaction = 0;
  uint32_t second = kNone;  // `second` and `third` are the other transactions involved, if any
  uint32_t third = kNone;
  // The version involved, if any. If a list read shows an element that nobody wrote, this is the element's position in
  // the list.
  uint32_t version = kNone;
};

// Returns the anomaly to report for a read that saw a version which must not be visible. This is normally `kind`. It
// is kGarbageRead if the version's writer began only after the read returned.
inline Flaw forbidden_read(const Steps& steps, Anomaly kind, uint32_t step, uint32_t reader, uint32_t version) {
  const Version& shown = steps.versions[version];
  if (steps.began_after(shown.writer, reader)) return {Anomaly::kGarbageRead, step, reader, kNone, kNone, shown.place};
  return {kind, step, reader, shown.writer, kNone, version};
}

// The anomaly that is certain however the unanswered transactions ended. If one of them has failed, reading any part of
// its appends is merely an aborted read.
inline Anomaly certain_anomaly(const Steps& steps, const Flaw& flaw) {
  return flaw.kind == Anomaly::kSkippedAppend && !steps.all[flaw.second].ok() ? Anomaly::kG1a : flaw.kind;
}

// Adds the dependencies of list-append transactions to `graph`, and their anomalies to `found`. The longest read of a
// key reveals the order of its versions, so no edge has to be guessed.
void look_at_lists(const Steps& steps, Graph& graph, std::vector<Flaw>& found);

// Adds those of the ww edges that are certain even if reads may be dirty. A read then proves no commit, so they join
// only acknowledged transactions, and they come only from the part of a list on which all reads agree.
void add_certain_write_order(const Steps& steps, Graph& graph);

// Adds the known dependencies of register transactions to `graph`, and their anomalies to `found`. Only two things are
// known without a search: which write each read saw, and that all writes follow the initial state.
void look_at_registers(const Steps& steps, Graph& graph, std::vector<Flaw>& found);

// Adds the edges of process order and of real time.
void add_time(const Steps& steps, Graph& graph);

// For each key, the sorted list of transactions that wrote it. Transactions that are not known to have taken effect are
// left out.
class Writers {
 public:
  explicit Writers(const Steps& steps);
  std::span<const uint32_t> of(uint32_t key) const {
    return {transactions_.data() + offsets_[key], offsets_[key + 1] - offsets_[key]};
  }

 private:
  std::vector<uint32_t> offsets_, transactions_;
};

}  // namespace checkers::transactions
