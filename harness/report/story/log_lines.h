// The lines that the nodes of an external store logged, classified by how common their kind is. Lines that differ only
// in numbers and the like are of one kind.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"
#include "harness/report/fault_bands.h"
#include "harness/report/log_excerpts.h"

namespace harness {

struct LogLine {
  enum class Novelty {
    kNew,      // the node logged nothing like it before the first fault
    kRare,     // it did, but only until the store first served a client, as when it starts or elects a leader
    kRoutine,  // it did so while the store served clients
  };
  checkers::Nanos time{0};
  std::string node, text, kind;
  Novelty novelty = Novelty::kNew;
};

// The lines from the first fault on, by node and then by time.
std::vector<LogLine> lines_since_first_fault(const std::vector<LogExcerpt>& logs, const std::vector<FaultBand>& bands,
                                             const checkers::Operations& operations);

}  // namespace harness
