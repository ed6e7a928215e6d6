// Filters out duplicates of forwarded requests. Executing a write twice is harmful: an increment without an ID would
// count twice, and an old SET would supersede newer writes.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "node/wire/message.h"

namespace node {

class OnceOnly {
 public:
  // Returns true the first time that `id` is seen, and false afterwards. Returns false for an id that is too old to be
  // tracked; the forwarding node then times out.
  bool first(const RequestId& id) {
    Window& window = windows_[id.incarnation];
    if (id.n + kWidth <= window.newest || !window.seen.insert(id.n).second) return false;
    if (id.n > window.newest) window.newest = id.n;
    while (*window.seen.begin() + kWidth <= window.newest) window.seen.erase(window.seen.begin());
    return true;
  }

 private:
  static constexpr uint64_t kWidth = 1 << 14;  // how many request numbers are tracked per sender
  struct Window {
    uint64_t newest = 0;
    std::set<uint64_t> seen;  // the request numbers seen so far that are within kWidth of the newest
  };
  std::map<Actor, Window> windows_;  // one window per sender, keyed by the sender's incarnation
};

}  // namespace node
