#include "harness/dynamo/system/dynamo_ring.h"

#include <algorithm>
#include <numeric>

#include "harness/dynamo/system/settings.h"
#include "node/ring/ring.h"
#include "node/ring/routing_table.h"
#include "node/settings/settings.h"

namespace harness {

namespace {

node::Options ring_options(const ClusterSettings& settings, const std::vector<std::string>& members) {
  node::Options options;
  options.replicas = settings.replicas;
  if (const auto kind = node::RingKind::parse(settings.dynamo.ring)) options.ring = *kind;
  for (const std::string& name : members) options.peers.push_back({name, name});
  return options;
}

class DynamoRing : public RingLayout {
 public:
  std::vector<Arc> arcs(const ClusterSettings& settings, const std::vector<std::string>& members) const override {
    const node::RoutingTable table = node::RoutingTable::first(ring_options(settings, members));
    std::vector<node::NodeIndex> all(table.members.size());
    std::iota(all.begin(), all.end(), node::NodeIndex{0});
    const node::Ring ring(table.points, all);

    std::vector<Arc> arcs;
    for (unsigned slot = 0; slot < node::kSlots;) {
      const unsigned end = ring.end(static_cast<node::Slot>(slot));
      Arc arc{static_cast<double>(slot) / node::kSlots, static_cast<double>(end) / node::kSlots, {}};
      const auto& nodes = ring.preference_list(static_cast<node::Slot>(slot));
      const size_t homes = std::min(nodes.size(), static_cast<size_t>(settings.replicas));
      for (size_t i = 0; i < homes; ++i) arc.homes.push_back(table.members[nodes[i]].name);
      arcs.push_back(std::move(arc));
      slot = end;
    }
    return arcs;
  }

  double position(const std::string& key) const override {
    return static_cast<double>(node::slot_of(key)) / node::kSlots;
  }
};

}  // namespace

Checked check_ring(const ClusterSettings& settings, int nodes) {
  const std::string& ring = settings.dynamo.ring;
  if (ring.empty()) return {};
  if (auto known = check_word("ring", ring.substr(0, ring.find(':')), {"tokens", "equal"}); !known) return known;
  if (const auto kind = node::RingKind::parse(ring); !kind) return std::unexpected(kind.error());
  std::vector<std::string> members;
  for (int i = 1; i <= nodes; ++i) members.push_back("n" + std::to_string(i));
  node::Options options = ring_options(settings, members);
  options.name = "n1";
  options.replicas = options.read_quorum = options.write_quorum = 1;  // so that only the ring can be wrong
  return node::validate(options);
}

const RingLayout& dynamo_ring() {
  static const DynamoRing kRing;
  return kRing;
}

}  // namespace harness
