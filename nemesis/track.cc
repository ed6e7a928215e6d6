#include "nemesis/track.h"

#include <algorithm>
#include <utility>

#include "nemesis/partitions.h"

namespace nemesis {

using workloads::Random;

bool overlap(const Span& a, const Span& b) { return a.from <= b.to && b.from <= a.to; }

Millis around(Millis mean, Random& random) {
  return mean * 3 / 4 + Millis(random.below(static_cast<uint64_t>(mean.count() / 2 + 1)));
}

Random random_of(std::string_view nemesis, uint64_t seed) {
  uint64_t name = 0;
  for (const char c : nemesis) name = name * 257 + static_cast<unsigned char>(c);
  return Random(seed ^ Random(name).next());
}

Nodes shuffled(Nodes nodes, Random& random) {
  for (size_t left = nodes.size(); left > 1; --left) std::swap(nodes[left - 1], nodes[random.below(left)]);
  return nodes;
}

Nodes choose(const Nodes& nodes, size_t count, Random& random) {
  Nodes chosen = shuffled(nodes, random);
  chosen.resize(count);
  Nodes in_order;
  for (const std::string& node : nodes) {
    if (std::find(chosen.begin(), chosen.end(), node) != chosen.end()) in_order.push_back(node);
  }
  return in_order;
}

size_t largest_minority(size_t count) { return std::max<size_t>(1, (count - 1) / 2); }

size_t nodes_to_kill(std::string_view targets, size_t count) {
  return targets == "all" ? count : targets == "minority" ? largest_minority(count) : 1;
}

size_t one_or_minority(size_t count, Random& random) { return random.below(2) == 0 ? 1 : largest_minority(count); }

Nodes aimed(const Settings& settings, const Nodes& candidates, size_t count, Random& random) {
  const size_t all = settings.nodes.size();
  if (settings.aim == kLeader) return {std::string(kLeader)};
  if (!settings.aimed_nodes.empty()) {
    Nodes named = candidates;
    std::erase_if(named, [&](const std::string& node) { return !std::ranges::contains(settings.aimed_nodes, node); });
    return choose(named, std::min<size_t>(1, named.size()), random);
  }
  if (settings.aim == "one") count = 1;
  if (settings.aim == "minority") count = largest_minority(all);
  if (settings.aim == "majority") count = all / 2 + 1;
  if (settings.aim == "all") count = all;
  return choose(candidates, std::min(count, candidates.size()), random);
}

int between(int least, int most, Random& random) {
  const int count = most - least + 1;
  return least + static_cast<int>(random.below(static_cast<uint64_t>(count)));
}

Nodes without(Nodes nodes, const std::vector<Strike>& strikes, const Span& span) {
  for (const Strike& strike : strikes) {
    if (!overlap(strike.span, span)) continue;
    for (const std::string& node : strike.nodes)
      nodes.erase(std::remove(nodes.begin(), nodes.end(), node), nodes.end());
  }
  return nodes;
}

std::vector<std::string_view> possible_shapes(const Settings& settings) {
  const std::vector<std::string> named = shapes_in(settings.partition_shape);
  std::vector<std::string_view> shapes;
  for (const PartitionShape& shape : partition_shapes()) {
    const bool wanted = named.empty() || std::ranges::contains(named, shape.name);
    if (wanted && settings.nodes.size() >= least_nodes(shape.name)) shapes.push_back(shape.name);
  }
  return shapes;
}

FaultEvent partition_in_shape(std::string_view shape, const Nodes& order, Random& random) {
  Partition partition;  // stays empty for the leader, whom the runner finds when the fault begins
  if (shape == "isolate-one") partition = isolate_one(order);
  if (shape == "halves") partition = halves(order);
  if (shape == "majorities-ring") partition = majorities_ring(order);
  if (shape == "bridge") partition = bridge(order);
  if (shape == "one-way") partition = one_way(order, 1 + random.below(order.size() - 1));
  FaultEvent line = event_of({}, FaultEvent::Action::kPartition);
  line.shape = shape;
  line.cuts = std::move(partition.cuts);
  line.sides = std::move(partition.sides);
  return line;
}

std::string why_no_links(const Settings& settings) {
  return settings.nodes.size() < 2 ? "a network fault needs at least 2 nodes, but there is only 1" : "";
}

void Track::outlast_elections() {
  if (settings_.fault_length) return;
  length_ = std::max(length_, outlasting(settings_.elects_within));
  rest_ = std::max(rest_, length_ / 2);
}

std::optional<Span> Track::next() {
  Span span = free_from(next_);
  if (span.to - span.from < shortest_) return std::nullopt;
  next_ = std::max(span.from + around(settings_.interval, random_), span.to + std::max(rest_, settings_.least_rest));
  return span;
}

Span Track::free_from(Millis from) {
  Span span{from, from + around(length_, random_)};
  for (const Span& other : blocked_) {
    if (!overlap(span, other)) continue;
    if (other.from - span.from > shortest_) {
      span.to = other.from - Millis(1);
    } else {
      span = {other.to + Millis(1), other.to + Millis(1) + around(length_, random_)};
    }
  }
  span.to = std::min(span.to, settings_.time_limit - Millis(1));
  return span;
}

}  // namespace nemesis
