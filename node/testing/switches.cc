#include "node/testing/switches.h"

#include "node/base/hash.h"

namespace node {

namespace {

// Mixes the bits of `x` (the finaliser of MurmurHash3).
uint64_t mix_bits(uint64_t x) {
  x = (x ^ (x >> 33)) * 0xff51afd7ed558ccd;
  x = (x ^ (x >> 33)) * 0xc4ceb9fe1a85ec53;
  return x ^ (x >> 33);
}

constexpr Duration kSeldomOffered = std::chrono::milliseconds(300);
constexpr Duration kSeldomCompared = std::chrono::milliseconds(1'000);

}  // namespace

Options with_rare_paths(Options options) {
  if (options.rare_paths == 0) return options;
  const uint64_t seed = hash64(options.name, options.rare_paths);
  const auto one_of_three = [seed](std::string_view what) { return hash64(what, seed) % 3 == 0; };
  const auto one_of_six = [seed](std::string_view what) { return hash64(what, seed) % 6 == 0; };
  Limits& limits = options.limits;
  // Shrink some limits, so that repair moves only a few records at a time. Repair still finishes, because few test runs
  // have more than a few hundred records.
  if (one_of_three("leaf-items")) limits.leaf_items = 2;
  if (one_of_three("sync-branches")) limits.sync_branches = 2;
  if (one_of_three("sync-items")) limits.sync_items = 16;
  if (one_of_three("sync-bytes")) limits.sync_bytes = 2'000;
  if (one_of_three("page-bytes")) limits.batch_bytes = 2'000;
  if (one_of_three("reaped-at-once")) limits.reaped_at_once = 1;
  if (one_of_three("hint-batch")) options.hint_batch = 1;
  if (one_of_six("max-hint-bytes")) options.max_hint_bytes = 2'000;
  if (one_of_six("max-open-requests")) options.max_open_requests = 8;
  // Make the hint timeout almost as long as the request timeout, so that the coordinator rarely falls back to storing a
  // hint.
  if (one_of_six("patient")) options.hint_timeout = options.request_timeout * 9 / 10;
  if (one_of_six("suspicious")) options.suspect_after = options.heartbeat_interval * 5 / 2;
  // Use only the seed here, not the node's name, so that all nodes get the same heartbeat fanout. Each node assumes
  // that its peers have the same fanout when it computes how often to expect their heartbeats.
  if (hash64("taking-turns", options.rare_paths) % 6 == 0) options.heartbeat_fanout = 1;
  if (one_of_six("often-offered")) options.handoff_interval /= 8;
  if (one_of_six("often-compared")) options.anti_entropy_interval /= 8;
  // For some seeds, slow down repair on all nodes, so that replicas stay different for a while. Repair remains fast
  // enough for replicas to converge, even if hints are delivered one at a time.
  const bool all = hash64("all-behind", options.rare_paths) % 4 == 0;
  if (all || one_of_six("seldom-offered")) options.handoff_interval = kSeldomOffered;
  if (all || one_of_six("seldom-compared")) options.anti_entropy_interval = kSeldomCompared;
  // Erase tombstones early, but not so early that the harness's clients could still be retrying a request.
  if (one_of_three("reap-soon")) {
    options.max_hint_age = std::chrono::seconds(2);
    options.reap_after = std::chrono::seconds(5);
  }
  return options;
}

bool TestSwitches::drawn(std::string_view point, uint64_t occasion) const {
  const bool alive = hash64(point, rare_paths_) % 2 == 0;
  return alive && mix_bits(hash64(point, rare_paths_ + 1) ^ occasion) % 4 == 0;
}

}  // namespace node
