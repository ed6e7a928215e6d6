// Decides whether one order of all elements, deleted ones included, agrees with every read of a list.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace harness::reconcile {

class ListOrder {
 public:
  using Elements = std::vector<std::string>;
  // `reader` showed `first` somewhere before `second`.
  struct Fact {
    std::string first, second, reader;
  };

  // Adds a read that has no element twice. If no order is left, returns a cycle of facts, of which the first is from
  // this read. Otherwise it returns nothing.
  std::vector<Fact> add(const Elements& read, const std::string& reader);

 private:
  Elements path(const std::string& from, const std::string& to) const;
  std::vector<Fact> facts_along(const Elements& path) const;

  std::map<std::string, std::set<std::string>> next_;  // what some read showed directly after an element
  std::vector<std::pair<Elements, std::string>> reads_;
};

}  // namespace harness::reconcile
