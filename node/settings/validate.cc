#include <algorithm>
#include <cstdlib>
#include <set>

#include "node/settings/settings.h"

namespace node {

namespace {

using Verdict = std::expected<void, std::string>;

Verdict at_most(std::string_view what, int64_t value, std::string_view bound_name, int64_t bound) {
  if (value <= bound) return {};
  return std::unexpected(std::string(what) + " " + std::to_string(value) + " exceeds " +
                         (bound_name.empty() ? "" : std::string(bound_name) + " ") + std::to_string(bound));
}

Verdict good_peers(const Options& options) {
  std::set<std::string_view> names, addresses;
  for (const Peer& peer : options.peers) {
    if (Verdict verdict = good_name(peer.name); !verdict) return verdict;
    if (peer.address.empty()) return std::unexpected("peer " + peer.name + " has no address");
    const std::string weight = "weight of peer " + peer.name + ", in percent,";
    if (peer.weight < 1) return std::unexpected(weight + " " + std::to_string(peer.weight) + " is less than 1");
    if (Verdict verdict = at_most(weight, peer.weight, "", 10'000); !verdict) return verdict;
    if (!names.insert(peer.name).second) return std::unexpected("peers name " + peer.name + " twice");
    if (!addresses.insert(peer.address).second) {
      return std::unexpected("peers give " + peer.address + " to two nodes, the second is " + peer.name);
    }
  }
  if (!options.join.empty()) {
    if (options.peers.empty()) return {};
    return std::unexpected("a node is told its peers or joins, not both: it learns of them from " +
                           options.join.front());
  }
  if (!options.replaces.empty()) return std::unexpected(std::string("only a node that joins can replace another"));
  if (names.count(options.name) == 0) return std::unexpected("peers do not name this node, " + options.name);
  return {};
}

Verdict good_ring(const Options& options) {
  constexpr int kPoints = 16384;  // the number of hash slots on the ring (ring/ring.h)
  constexpr int kMost = 4096;
  const RingKind& ring = options.ring;
  const std::string name = "ring " + ring.to_string();
  if (ring.count < 1 || ring.count > kMost)
    return std::unexpected(name + " does not count 1 to " + std::to_string(kMost));
  if (ring.cut == RingKind::Cut::kEqual) {
    if (kPoints % ring.count == 0) return {};
    return std::unexpected(name + " is no power of two: partitions would not be equal");
  }
  int64_t points = 0;
  for (const Peer& peer : options.peers) points += std::max(1, (ring.count * peer.weight + 50) / 100);
  return at_most(name + " of all members: points", points, "the number of slots,", kPoints);
}

// Checks that a chosen N does not exceed the number of peers, and that a chosen R or W does not exceed N.
Verdict good_quorums(const Options& options) {
  // A joining node has no list of peers to check against: it takes N, R and W from the cluster.
  const int peers = options.join.empty() ? static_cast<int>(options.peers.size()) : options.replicas;
  if (Verdict verdict = at_most("replicas", options.asked.replicas, "the number of peers,", peers); !verdict)
    return verdict;
  const int replicas = std::min(options.replicas, peers);
  if (Verdict verdict = at_most("read_quorum", options.asked.read_quorum, "replicas", replicas); !verdict)
    return verdict;
  return at_most("write_quorum", options.asked.write_quorum, "replicas", replicas);
}

Verdict good_experiment(const Options& options) {
  const bool repairs = options.hints || options.anti_entropy || options.mode != Mode::kStrict;
  if (!options.non_expanding || !repairs) return {};
  return std::unexpected<std::string>(
      "experiment non-expanding needs mode strict, and hints and anti_entropy off: they repair what it measures");
}

int64_t number_of(const Setting& setting, const Options& options) {
  return std::strtoll(setting.form.show(options).c_str(), nullptr, 10);
}

// Formats a duration setting for an error message, with underscores in its name: "request_timeout 0 ms".
std::string in_words(const Setting& setting, int64_t time) {
  std::string name = setting.name;
  std::replace(name.begin(), name.end(), '-', '_');
  return name + " " + std::to_string(time) + " ms";
}

Verdict good_number(const Setting& setting, const Options& options) {
  const int64_t value = number_of(setting, options);
  if (Verdict verdict = in_range(setting, value); !verdict || setting.below.empty()) return verdict;
  const Setting& bound = setting_named(setting.below);
  const int64_t most = number_of(bound, options);
  if (value < most) return {};
  return std::unexpected(in_words(setting, value) + " is not below " + in_words(bound, most));
}

}  // namespace

std::expected<void, std::string> in_range(const Setting& setting, int64_t value) {
  const int64_t least = setting.form.least;
  if (value >= least) return at_most("--" + setting.name, value, "", setting.form.most);
  if (setting.argument != "MS") {
    return std::unexpected("--" + setting.name + " " + std::to_string(value) + " is less than " +
                           std::to_string(least));
  }
  return std::unexpected(in_words(setting, value) + " is less than " + std::to_string(least) + " ms");
}

std::expected<void, std::string> validate(const Options& options) {
  constexpr int64_t kMaxPeers = 256;
  const Verdict verdicts[] = {good_name(options.name),
                              good_peers(options),
                              at_most("number of peers", static_cast<int64_t>(options.peers.size()), "", kMaxPeers),
                              good_ring(options),
                              good_quorums(options),
                              good_experiment(options)};
  for (const Verdict& verdict : verdicts) {
    if (!verdict) return verdict;
  }
  for (const Setting& setting : all_settings()) {
    if (setting.form.kind != Form::Kind::kNumber) continue;
    if (Verdict verdict = good_number(setting, options); !verdict) return verdict;
  }
  return {};
}

}  // namespace node
