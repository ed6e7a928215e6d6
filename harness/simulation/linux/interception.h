// The rules that hold, split or break the connections between hosts, and the types that they give to messages
// (docs/reference/faults.md#connections-of-databases). A message is what a program sends at one time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/simulation/linux/world.h"
#include "harness/simulation/world/interceptor.h"
#include "nemesis/action.h"

namespace harness::servers {

class Interception {
 public:
  using Link = std::pair<uint32_t, uint32_t>;  // from, to
  using Fate = sim::Interceptor::Fate;

  // Returns the type of a message that is sent now.
  std::string_view note_message(Link link, Instant now);
  std::function<void(Link, std::string_view type)> on_message;

  void add(const nemesis::FaultEvent& rule, const std::set<Link>& links);
  // Each of these uses up a rule that applies once.
  Fate fate_of(Link link, std::string_view type) { return fate_in(of_messages_, link, type); }
  bool breaks(Link link, std::string_view moment) { return fate_in(of_breaks_, link, moment) != Fate::kPass; }

  void hold(std::function<void()> release) { held_.push_back(std::move(release)); }
  // Ends all rules and releases what they have held. Returns how often they have applied.
  uint64_t end();

 private:
  static Fate fate_in(sim::Interceptor& rules, Link link, std::string_view type);

  sim::Interceptor of_messages_, of_breaks_;
  std::vector<std::function<void()>> held_;
  std::map<Link, Instant> last_message_;
};

}  // namespace harness::servers
