// A linearizable register (MODE lin): a replica keeps the value under the largest tag that has reached it (Attiya,
// Bar-Noy, Dolev: "Sharing memory robustly in message-passing systems", 1995; several writers: Lynch, Shvartsman 1997).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/causality/dot.h"

namespace node {

// Tags order all writes of one register. No two writes have the same tag.
struct Tag {
  uint64_t counter = 0;  // 0: the register was never written
  Actor actor;           // the incarnation that coordinated the write
  friend bool operator==(const Tag&, const Tag&) = default;
  friend auto operator<=>(const Tag&, const Tag&) = default;
};

// The sequence number and tag (logical timestamp) of a client session's latest write. A retry of that write reuses the
// tag, so the retry does not count as a second write.
struct Claim {
  Actor session;
  uint64_t seq = 0;
  Tag tag;
  friend bool operator==(const Claim&, const Claim&) = default;
  friend auto operator<=>(const Claim&, const Claim&) = default;
};

struct Linear {
  Tag tag;
  // The register's value; nullopt if it was never written, or if the write with `tag` was a deletion.
  std::optional<std::string> value;
  std::vector<Claim> claims;  // sorted by session

  // Two claims belong to no session, and let old claims expire (replica/linear.cc). Claims with a lower tag than that
  // of the floor are dropped. The mark has the next floor, and in `seq` the time at which it was set.
  static Actor floor() { return Actor::incarnation(0, 0); }
  static Actor mark() { return Actor::incarnation(0, 1); }

  bool empty() const { return tag.counter == 0; }
  const Claim* find(const Actor& session) const;
  // Merges `other` into this register. Keeps the value with the larger tag, and the newer Claim of each session.
  void merge(const Linear& other);

  void encode(Writer& w) const;
  static Linear decode(Reader& r);  // rejects bytes that are not in canonical form
  friend bool operator==(const Linear&, const Linear&) = default;
};

}  // namespace node
