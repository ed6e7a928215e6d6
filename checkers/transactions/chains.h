// What is open about the order of versions. A transaction that read a version and then wrote its key has replaced that
// very version, or an update was lost. So the versions of a key form chains, and only the order of the chains is open.
// Of lists, each append that no read shows is a chain by itself.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/transactions/steps.h"

namespace checkers::transactions {

struct Chain {
  uint32_t first = 0, last = 0;  // versions
};

struct Chains {
  // A transaction that read a version of another one and did not replace it.
  struct Read {
    uint32_t reader, version;
  };

  std::vector<Chain> all;          // key by key; only of keys that have several
  std::vector<uint32_t> next;      // by version: the one that replaced it in its chain, or kNone
  std::vector<uint32_t> ended_by;  // by version: the chain in `all` that it ends, or kNone
  std::vector<Read> reads;         // of registers
};

// Is the step a read of a register that shows a version which another transaction has left behind?
inline bool shows_other(const Steps& steps, uint32_t reader, const Step& step) {
  if (step.write || step.what >= kOdd) return false;
  const Version& version = steps.versions[step.what];
  return version.last && version.writer != reader && steps.all[version.writer].happened;
}

Chains chains_of(const Steps& steps);

// Did the writer of the chain's first version read the state before all chains: the initial one, or the longest list?
bool replaces_known_state(const Steps& steps, const Chain& chain);

}  // namespace checkers::transactions
