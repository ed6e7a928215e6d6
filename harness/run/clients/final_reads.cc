#include "harness/run/clients/final_reads.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace harness {

FinalReads::FinalReads(const std::vector<std::string>& keys, size_t nodes) : keys_(keys), nodes_(nodes) {
  for (size_t node = 0; node < nodes; ++node) {
    for (const std::string& key : keys) nodes_[node].left.push_back({key, node});
  }
}

std::optional<FinalReads::Next> FinalReads::next(size_t client, size_t clients) {
  // If there are fewer clients than nodes, each client reads through several nodes.
  const size_t step = std::max<size_t>(1, std::min(clients, nodes_.size()));
  for (size_t place = client % step; place < nodes_.size(); place += step) {
    Node& node = nodes_[place];
    if (node.left.empty() || node.timeouts >= kTries) continue;
    Next next{std::move(node.left.front())};
    node.left.pop_front();
    next.pause = next.read.tries > std::exchange(node.round, next.read.tries);
    return next;
  }
  return std::nullopt;
}

void FinalReads::answered(const Read& read) {
  nodes_[read.node].timeouts = 0;
  answered_.insert(read.key);
}

void FinalReads::failed(Read read, bool timed_out) {
  Node& node = nodes_[read.node];
  node.timeouts = timed_out ? node.timeouts + 1 : 0;
  if (read.tries++ < kTries) node.left.push_back(std::move(read));
}

std::vector<std::string> FinalReads::unanswered() const {
  std::vector<std::string> keys;
  std::copy_if(keys_.begin(), keys_.end(), std::back_inserter(keys),
               [this](const std::string& key) { return !answered_.contains(key); });
  return keys;
}

}  // namespace harness
