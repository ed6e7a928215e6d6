// A shopping cart with quantities, a wish list and limited stock. The merge of Cart is wrong, and LoggedCart fixes it.
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

inline const std::map<std::string, int> kStock = {{"milk", 3}, {"tea", 1}};

struct Cart {
  std::map<std::string, int> quantities;
  std::set<std::string> wishes;

  // Adds one of the item, removes all of it, or moves it to the wish list. Returns false if there is no more of it.
  bool update(const std::string& /*actor*/, const std::string& what, const std::string& item) {
    if (what == "add" && quantities.contains(item) && quantities[item] == kStock.at(item)) return false;
    wishes.erase(item);
    if (what == "add") ++quantities[item];
    if (what != "add") quantities.erase(item);
    if (what == "wish") wishes.insert(item);
    return true;
  }
  // Keeps all that either side has.
  void merge(const Cart& other) {
    for (const auto& [item, quantity] : other.quantities) quantities[item] = std::max(quantities[item], quantity);
    wishes.insert(other.wishes.begin(), other.wishes.end());
  }
  Cart show() const { return *this; }

  bool is_in_stock() const {
    return std::ranges::all_of(quantities, [](const auto& line) { return line.second <= kStock.at(line.first); });
  }
  bool has_no_wish_in_cart() const {
    return std::ranges::none_of(wishes, [this](const std::string& item) { return quantities.contains(item); });
  }
};

// Keeps the operations instead of their outcome. All replicas apply them in the order of their logical times.
class LoggedCart {
 public:
  bool update(const std::string& actor, const std::string& what, const std::string& item) {
    if (!show().update(actor, what, item)) return false;
    log_.emplace(log_.empty() ? 1 : std::get<0>(*log_.rbegin()) + 1, actor, what, item);
    return true;
  }
  void merge(const LoggedCart& other) { log_.insert(other.log_.begin(), other.log_.end()); }
  Cart show() const {
    Cart cart;
    for (const auto& [time, actor, what, item] : log_) cart.update(actor, what, item);
    return cart;
  }

 private:
  std::set<std::tuple<int, std::string, std::string, std::string>> log_;
};
