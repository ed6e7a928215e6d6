// The rules by which the simulated network loses or holds back messages of one type (docs/reference/faults.md).
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness::sim {

class Interceptor {
 public:
  enum class Fate { kPass, kLose, kHold, kSplit };
  struct Rule {
    Fate fate = Fate::kLose;
    std::string type;                     // empty: any
    std::set<std::pair<int, int>> links;  // empty: all
    bool once = false;                    // the rule ends with the first message that it applies to
  };

  void add(Rule rule) { rules_.push_back(std::move(rule)); }
  bool is_idle() const { return rules_.empty(); }

  // The oldest rule that fits decides.
  Fate fate_of(int from, int to, std::string_view type) {
    const auto rule = std::ranges::find_if(rules_, [&](const Rule& each) {
      return (each.type.empty() || each.type == type) && (each.links.empty() || each.links.contains({from, to}));
    });
    if (rule == rules_.end()) return Fate::kPass;
    const Fate fate = rule->fate;
    if (rule->once) rules_.erase(rule);
    ++intercepted_;
    return fate;
  }

  // Ends all rules, and returns to how many messages they have applied.
  uint64_t clear() { return std::exchange(*this, {}).intercepted_; }

 private:
  std::vector<Rule> rules_;
  uint64_t intercepted_ = 0;
};

}  // namespace harness::sim
