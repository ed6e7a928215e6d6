// Implements add_time() and Writers (anomalies.h).
#include <algorithm>

#include "checkers/transactions/anomalies.h"

namespace checkers::transactions {

void add_time(const Steps& steps, Graph& graph) {
  std::vector<std::pair<int64_t, uint32_t>> returns;
  uint32_t processes = 0;
  for (uint32_t i = 0; i < steps.all.size(); ++i) {
    const Transaction& one = steps.all[i];
    if (one.ok()) returns.emplace_back(one.returned(), i);
    processes = std::max(processes, one.source->client + 1);
  }
  std::sort(returns.begin(), returns.end());
  std::vector<uint32_t> last(processes, kNone);  // the last answered transaction of each process
  // Encode the real-time order in O(n) edges, by using a chain of helper vertices in order of time. Each transaction
  // gets an edge to the first helper vertex after its return, and an edge from the last one before its call.
  uint32_t joint = kNone;
  size_t next = 0;
  for (uint32_t i = 0; i < steps.all.size(); ++i) {
    const Transaction& one = steps.all[i];
    if (next < returns.size() && returns[next].first < one.called()) {
      const uint32_t before = std::exchange(joint, graph.add_joint());
      if (before != kNone) graph.add(before, joint, Edge::kOn);
    }
    for (; next < returns.size() && returns[next].first < one.called(); ++next) {
      graph.add(returns[next].second, joint, Edge::kTime);
    }
    if (one.failed()) continue;
    if (joint != kNone) graph.add(joint, i, Edge::kOn);
    if (const uint32_t before = last[one.source->client]; before != kNone) graph.add(before, i, Edge::kProcess);
    if (one.ok()) last[one.source->client] = i;
  }
}

Writers::Writers(const Steps& steps) : offsets_(steps.keys.size() + 1, 0) {
  std::vector<uint32_t> last(steps.keys.size(), kNone);  // per key, the last writer that was counted
  const auto for_each_writer = [&](auto work) {
    std::fill(last.begin(), last.end(), kNone);
    for (const Version& version : steps.versions) {
      if (!steps.all[version.writer].happened || std::exchange(last[version.key], version.writer) == version.writer)
        continue;
      work(version);
    }
  };
  for_each_writer([&](const Version& version) { ++offsets_[version.key + 1]; });
  for (size_t key = 1; key < offsets_.size(); ++key) offsets_[key] += offsets_[key - 1];
  transactions_.resize(offsets_.back());
  std::vector<uint32_t> ends(offsets_.begin(), offsets_.end() - 1);
  for_each_writer([&](const Version& version) { transactions_[ends[version.key]++] = version.writer; });
}

}  // namespace checkers::transactions
