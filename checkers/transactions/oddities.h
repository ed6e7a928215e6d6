// What shows in single reads and writes, without any order of transactions; and the edges that the same look yields.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"
#include "checkers/transactions/steps.h"

namespace checkers::transactions {

struct Oddity {
  Anomaly anomaly;
  uint32_t step = 0;         // of the first transaction, which shows it
  uint32_t transaction = 0;  // the first
  uint32_t second = kNone;   // the others that it takes, if any
  uint32_t third = kNone;
  uint32_t version = kNone;  // the one that it is about, if any; of a garbage read of a list: the place
};

// A read shows a version that nobody may see. If its writer began only after the read was over, the read did not get it
// from there: then it is a garbage read.
inline Oddity forbidden_read(const Steps& steps, Anomaly anomaly, uint32_t step, uint32_t reader, uint32_t version) {
  const Version& shown = steps.versions[version];
  if (steps.began_after(shown.writer, reader)) return {Anomaly::kGarbageRead, step, reader, kNone, kNone, shown.place};
  return {anomaly, step, reader, shown.writer, kNone, version};
}

// Lists: the longest that was read of a key tells the order of its versions, so that all edges are certain.
void look_at_lists(const Steps& steps, Graph& graph, std::vector<Oddity>& found);

// Registers: certain is only who read whose write, and that all writes follow the initial state.
void look_at_registers(const Steps& steps, Graph& graph, std::vector<Oddity>& found);

// What was over before what began, by process and by time, as positions in the history.
void add_time(const Steps& steps, Graph& graph);

// Who wrote a key, key by key; each ascends. Without those that never happened.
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
