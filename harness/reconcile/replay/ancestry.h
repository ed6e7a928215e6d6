// The graph of the versions of one history, from which a three-way merge gets its common ancestor.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace harness::reconcile {

// A version is a number, which is greater than those of its parents. Version 0 is the state before the first update.
class Ancestry {
 public:
  // Merges the states of two versions, given that of their ancestor. States are JSON texts.
  using Merge = std::function<std::string(const std::string& a, const std::string& b, const std::string& ancestor)>;

  size_t add(std::string state, std::vector<size_t> parents);
  const std::string& state_of(size_t version) const { return versions_[version].state; }

  // The common ancestors from which no other common ancestor descends. After a criss-cross merge there are several.
  std::vector<size_t> latest_common(size_t a, size_t b) const;
  // Returns the only one of the `ancestors`, or else their merge, as the recursive strategy of Git does. Any single one
  // would make a change that both sides have look like a new one.
  size_t joined(const std::vector<size_t>& ancestors, const Merge& merge);

 private:
  struct Version {
    std::string state;
    std::vector<size_t> parents;
  };

  std::vector<Version> versions_ = {{"null", {}}};
  std::map<std::pair<size_t, size_t>, size_t> joined_;  // without it, the recursion would take exponential time
};

}  // namespace harness::reconcile
