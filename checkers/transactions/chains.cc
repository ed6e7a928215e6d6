#include "checkers/transactions/chains.h"

#include <algorithm>

namespace checkers::transactions {
namespace {

// Fills `chains.next` and `chains.reads`. Returns, for each version, whether it follows another version in a chain.
std::vector<bool> link_registers(const Steps& steps, Chains& chains) {
  struct Use {
    uint32_t transaction = kNone;
    // The version of the key that this transaction read most recently, counting only versions that other transactions
    // wrote. A read of the initial state resets it.
    uint32_t read = kNone;
    uint32_t written = kNone;  // the version of the key that this transaction wrote most recently
  };
  std::vector<bool> continues(steps.versions.size(), false);
  std::vector<Use> uses(steps.keys.size());
  std::vector<uint32_t> read;
  for (uint32_t transaction = 0; transaction < steps.all.size(); ++transaction) {
    if (!steps.all[transaction].ok()) continue;
    read.clear();
    for (const Step& step : steps.of(transaction)) {
      Use& use = uses[step.key];
      if (use.transaction != transaction) use = {transaction};
      if (step.write) use.written = step.what;
      if (use.written == kNone && step.what == kInitial) use.read = kNone;
      if (use.written == kNone && step.what != use.read && shows_other(steps, transaction, step))
        read.push_back(use.read = step.what);
    }
    for (const uint32_t version : read) {
      const Use& use = uses[steps.versions[version].key];
      if (use.written == kNone || use.read == kNone) {
        chains.reads.push_back({transaction, version});
      } else if (version != use.read) {
        // The transaction read `version`, then read a second version of the key, and then wrote the key. So its write
        // replaced the second version, and `version` was only read. Record that read. Skip it if another transaction
        // also replaced the second version, because that lost update is reported separately.
        const uint32_t next = chains.next[use.read];
        if (next == kNone || next == use.written) chains.reads.push_back({transaction, version});
      } else if (chains.next[version] == kNone) {
        chains.next[version] = use.written;
        continues[use.written] = true;
      }
    }
  }
  return continues;
}

}  // namespace

Chains chains_of(const Steps& steps) {
  Chains chains;
  chains.next.assign(steps.versions.size(), kNone);
  chains.ended_by.assign(steps.versions.size(), kNone);
  const std::vector<bool> continues =
      steps.on_lists ? std::vector<bool>(steps.versions.size(), false) : link_registers(steps, chains);
  std::vector<std::pair<uint32_t, uint32_t>> firsts;  // pairs of a key and the first version of one of its chains
  for (uint32_t i = 0; i < steps.versions.size(); ++i) {
    const Version& version = steps.versions[i];
    if (version.last && version.place == 0 && !continues[i] && steps.all[version.writer].happened)
      firsts.emplace_back(version.key, i);
  }
  std::stable_sort(firsts.begin(), firsts.end());
  for (size_t i = 0; i < firsts.size(); ++i) {
    const auto [key, first] = firsts[i];
    if ((i == 0 || firsts[i - 1].first != key) && (i + 1 == firsts.size() || firsts[i + 1].first != key)) continue;
    uint32_t last = first;
    while (chains.next[last] != kNone) last = chains.next[last];
    chains.ended_by[last] = static_cast<uint32_t>(chains.all.size());
    chains.all.push_back({first, last});
  }
  return chains;
}

bool replaces_known_state(const Steps& steps, const Chain& chain) {
  const Version& first = steps.versions[chain.first];
  for (const Step& step : steps.of(first.writer)) {
    if (step.key != first.key) continue;
    if (step.write) break;
    if (steps.on_lists ? step.what < kOdd && step.what == steps.longest[step.key].list->size() : step.what == kInitial)
      return true;
  }
  return false;
}

}  // namespace checkers::transactions
