// Violations that have a Witness::signature.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "checkers/explain.h"
#include "checkers/verdict.h"

namespace checkers {

// Whether the checker `crashes` would report this exit with the anomaly and the signature of `witness` (crashes.cc).
bool is_witness_of(const Witness& witness, const NodeExit& exit);

// As with Findings, the first few witnesses are kept. So is the first of each signature, or a frequent bug would hide a
// rare one.
inline void add_by_signature(std::vector<Witness> witnesses, Result& result) {
  Findings findings;
  for (const Witness& witness : witnesses) findings.add([&witness] { return witness; });
  findings.move_into(result);
  const size_t kept = result.witnesses.size();
  std::set<std::string> seen;
  for (size_t i = 0; i < witnesses.size() && result.witnesses.size() < kListed; ++i) {
    if (seen.insert(witnesses[i].signature).second && i >= kept) result.witnesses.push_back(std::move(witnesses[i]));
  }
}

}  // namespace checkers
