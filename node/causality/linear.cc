#include "node/causality/linear.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>

namespace node {

namespace {

void encode_tag(Writer& w, const Tag& tag) {
  w.u64(tag.counter);
  tag.actor.encode(w);
}

Tag decode_tag(Reader& r) {
  Tag tag;
  tag.counter = r.u64();
  tag.actor = Actor::decode(r);
  return tag;
}

}  // namespace

const Claim* Linear::find(const Actor& session) const {
  auto it = std::lower_bound(claims.begin(), claims.end(), session,
                             [](const Claim& claim, const Actor& actor) { return claim.session < actor; });
  return it != claims.end() && it->session == session ? &*it : nullptr;
}

void Linear::merge(const Linear& other) {
  // Break ties by value. Two values have the same tag only after disk corruption, and the tie-break makes replicas
  // converge even then.
  if (std::tie(tag, value) < std::tie(other.tag, other.value)) {
    tag = other.tag;
    value = other.value;
  }
  // In descending order, the first claim of each session is its newest.
  std::vector<Claim> merged;
  std::merge(claims.rbegin(), claims.rend(), other.claims.rbegin(), other.claims.rend(), std::back_inserter(merged),
             std::greater<>());
  claims.assign(std::reverse_iterator(std::ranges::unique(merged, {}, &Claim::session).begin()), merged.rend());
  if (const Claim* lowest = find(floor())) {
    std::erase_if(claims, [below = lowest->tag](const Claim& claim) { return claim.tag < below; });
  }
}

void Linear::encode(Writer& w) const {
  w.u64(tag.counter);
  if (empty()) return;  // an unused register takes only one byte of a record
  tag.actor.encode(w);
  w.u64(value.has_value());
  if (value) w.string(*value);
  w.u64(claims.size());
  for (const Claim& claim : claims) {
    claim.session.encode(w);
    w.u64(claim.seq);
    encode_tag(w, claim.tag);
  }
}

Linear Linear::decode(Reader& r) {
  Linear linear;
  linear.tag.counter = r.u64();
  if (linear.empty()) return linear;
  linear.tag.actor = Actor::decode(r);
  uint64_t has_value = r.u64();
  if (has_value > 1) r.fail();
  if (has_value == 1) linear.value = r.string();
  uint64_t claims = r.count();
  for (uint64_t i = 0; i < claims && r.ok(); ++i) {
    Claim claim;
    claim.session = Actor::decode(r);
    claim.seq = r.u64();
    claim.tag = decode_tag(r);
    if (!linear.claims.empty() && !(linear.claims.back().session < claim.session)) r.fail();
    linear.claims.push_back(claim);
  }
  return linear;
}

}  // namespace node
