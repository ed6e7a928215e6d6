// What the built-in store was doing while each kind of fault was in force. Its rare bugs need such a combination, so a
// search that never reached one says nothing about it.
#pragma once

#include <array>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"

namespace harness {

inline constexpr std::array<std::string_view, 6> kCombinedFaults = {"join",        "leave",     "remove",
                                                                    "one-way cut", "partition", "node down"};
inline constexpr std::array<std::string_view, 4> kCombinedWork = {"read", "retry", "handoff", "tombstone"};

std::string combination_of(std::string_view work, std::string_view fault);  // "retry during join"

// When nodes did what no history shows, on the history's clock.
struct BackgroundWork {
  std::vector<checkers::Nanos> handoffs;    // a hint was delivered
  std::vector<checkers::Nanos> tombstones;  // one was stored or erased
};

std::set<std::string> combinations_in(const checkers::History& history, const BackgroundWork& background);

}  // namespace harness
