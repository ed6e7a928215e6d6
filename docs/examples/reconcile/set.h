// An add-wins set: a removal undoes the additions that its replica has seen.
#pragma once

#include <map>
#include <set>
#include <string>

class Set {
 public:
  void add(const std::string& item, const std::string& tag) { added_[tag] = item; }
  void remove(const std::string& item) {
    for (const auto& [tag, added] : added_) {
      if (added == item) removed_.insert(tag);
    }
  }
  void merge(const Set& other) {
    added_.insert(other.added_.begin(), other.added_.end());
    removed_.insert(other.removed_.begin(), other.removed_.end());
  }
  std::set<std::string> items() const {
    std::set<std::string> items;
    for (const auto& [tag, item] : added_) {
      if (!removed_.contains(tag)) items.insert(item);
    }
    return items;
  }

 private:
  std::map<std::string, std::string> added_;  // the item of each tag
  std::set<std::string> removed_;             // tags
};
