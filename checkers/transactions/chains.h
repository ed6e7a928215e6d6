// Groups the versions of each key into chains. A transaction that read a version and then wrote its key must have
// replaced exactly that version, or else an update was lost. So the order within a chain is known, and only the order
// of the chains remains to be searched. For lists, each append that no read shows is a chain by itself.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/transactions/steps.h"

namespace checkers::transactions {

struct Chain {
  uint32_t first = 0, last = 0;  // the numbers of the chain's first and last version
};

struct Chains {
  // A read in which a transaction saw another transaction's version, and did not replace that version.
  struct Read {
    uint32_t reader, version;
  };

  std::vector<Chain> all;          // the chains, sorted by key; keys with only one chain are left out
  std::vector<uint32_t> next;      // per version, the next version in its chain, or kNone
  std::vector<uint32_t> ended_by;  // per version, the position in `all` of the chain that ends with it, or kNone
  std::vector<Read> reads;         // the reads whose transaction did not replace the version; only for registers
};

// True if `step` reads a register and sees a version from another transaction, where that transaction took effect and
// the version is its last write to the key.
inline bool shows_other(const Steps& steps, uint32_t reader, const Step& step) {
  if (step.write || step.what >= kOdd) return false;
  const Version& version = steps.versions[step.what];
  return version.last && version.writer != reader && steps.all[version.writer].happened;
}

Chains chains_of(const Steps& steps);

// True if the writer of the chain's first version had read the state that precedes all chains. That state is the
// initial value of a register, or the longest list that was read.
bool replaces_known_state(const Steps& steps, const Chain& chain);

}  // namespace checkers::transactions
