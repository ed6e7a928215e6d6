// Names for updates: an Actor says who made an update, and a Dot says which of that actor's updates it is.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/base/bytes.h"

namespace node {

// The 128-bit ID of a writer: either a node's incarnation (one run of its process) or a client's session name in ASCII.
// The top bit tells the two apart. A node draws a new random incarnation at every start. Under its old ID it could
// reuse update numbers, and replicas would discard the new updates as already seen.
class Actor {
 public:
  static constexpr size_t kMaxSessionBytes = 16;

  Actor() = default;
  static Actor incarnation(uint64_t high, uint64_t low) { return Actor(high | uint64_t{1} << 63, low); }
  // The actor for a session's name. The name must be 1–16 characters of A-Za-z0-9._-; any other name gives the null
  // actor.
  static Actor session(std::string_view name);

  bool is_null() const { return high_ == 0 && low_ == 0; }
  bool is_incarnation() const { return high_ >> 63; }
  // The session's name, or 32 hex digits of an incarnation.
  std::string to_string() const;
  // Parses a session's name or an incarnation's 32 hex digits. Returns the null actor for any other text.
  static Actor parse(std::string_view text);

  void encode(Writer& w) const { w.fixed128(high_, low_); }
  static constexpr size_t kEncodedBytes = 16;
  static Actor decode(const char* bytes) {
    uint64_t parts[2];
    std::memcpy(parts, bytes, kEncodedBytes);
    return Actor(big_endian(parts[0]), big_endian(parts[1]));
  }
  static Actor decode(Reader& r) {
    const char* const bytes = r.take(kEncodedBytes);
    return bytes == nullptr ? Actor() : decode(bytes);
  }

  friend bool operator==(const Actor&, const Actor&) = default;
  friend auto operator<=>(const Actor&, const Actor&) = default;
  // The same order as <=>, in fewer instructions.
  friend bool operator<(const Actor& a, const Actor& b) {
    return a.high_ != b.high_ ? a.high_ < b.high_ : a.low_ < b.low_;
  }

 private:
  Actor(uint64_t high, uint64_t low) : high_(high), low_(low) {}
  uint64_t high_ = 0;
  uint64_t low_ = 0;
};

// The n-th update of an actor, counted from 1. A dot names one update and is never reused.
struct Dot {
  // The largest update number (Dot::n) that a client may send in a tag, token or sequence number. Nodes count upwards
  // from the numbers that clients send. Without a limit, n could overflow, and the key's record could no longer be
  // decoded.
  static constexpr uint64_t kMaxNamed = uint64_t{1} << 62;

  Actor actor;
  uint64_t n = 0;

  std::string to_string() const;
  static Dot parse(std::string_view text);  // returns n = 0 if the text is malformed or n exceeds kMaxNamed
  void encode(Writer& w) const {
    actor.encode(w);
    w.u64(n);
  }
  [[gnu::always_inline]] static Dot decode(Reader& r) {
    const Actor actor = Actor::decode(r);
    return {actor, r.u64()};
  }

  friend bool operator==(const Dot&, const Dot&) = default;
  friend auto operator<=>(const Dot&, const Dot&) = default;
  friend bool operator<(const Dot& a, const Dot& b) { return a.actor != b.actor ? a.actor < b.actor : a.n < b.n; }
};

}  // namespace node
