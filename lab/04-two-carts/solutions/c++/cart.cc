// [before 4] // One customer's cart, kept by several replicas that meet now and then.
// [before 4] //
// [before 4] // Write the five functions below. A state is whatever they need, as long as JSON can hold it. Keep nothing outside of
// [before 4] // it: a replica may crash, and another process may answer the next request.
// [4] begin
// The cart remembers which additions it has heard of: those that it has heard of and does not hold were removed.
#include <algorithm>
// [4] end
#include <iostream>
#include <map>  // [4]
#include <nlohmann/json.hpp>
#include <set>  // [4]
#include <string>
#include <vector>

// [before 4] using nlohmann::json;  // used like a map or a vector: cart["added"]["r1:5"] = "milk"
using nlohmann::json;  // [4]

// [before 4] // The cart that nobody has touched yet.
// [before 4] json empty() {
// [before 4]   return {{"added", json::object()}};  // the tag of each addition, and its item
// [4] begin
// Of one replica's additions 1 to `all`, and single ones beyond a gap.
struct Numbers {
  int all = 0;
  std::set<int> beyond;
  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Numbers, all, beyond)

  void add(int number) {
    if (number > all) beyond.insert(number);
    close_gaps();
  }
  void add(const Numbers& other) {
    all = std::max(all, other.all);
    beyond.insert(other.beyond.begin(), other.beyond.end());
    close_gaps();
  }
  bool has(int number) const { return number <= all || beyond.count(number) > 0; }

 private:
  void close_gaps() {
    while (beyond.count(all + 1) > 0) ++all;
    beyond.erase(beyond.begin(), beyond.upper_bound(all));
  }
};

struct Cart {
  std::map<std::string, std::string> items;  // the tag of each addition that is in the cart, and its item
  std::map<std::string, Numbers> heard;      // of each replica's additions
  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Cart, items, heard)

  void hear_of(const std::string& tag) { heard[replica_of(tag)].add(number_of(tag)); }
  bool has_heard_of(const std::string& tag) const {
    const auto found = heard.find(replica_of(tag));
    return found != heard.end() && found->second.has(number_of(tag));
  }

 private:
  static std::string replica_of(const std::string& tag) { return tag.substr(0, tag.rfind(':')); }
  static int number_of(const std::string& tag) { return std::stoi(tag.substr(tag.rfind(':') + 1)); }
};

Cart empty() { return {}; }

// An addition stays if both hold it, or if one holds it and the other has never heard of it.
Cart merge(const Cart& one, const Cart& other) {
  Cart merged;
  const auto keep = [&merged](const Cart& side, const Cart& opposite) {
    for (const auto& [tag, item] : side.items) {
      if (opposite.items.count(tag) > 0 || !opposite.has_heard_of(tag)) merged.items[tag] = item;
    }
    for (const auto& [replica, numbers] : side.heard) merged.heard[replica].add(numbers);
  };
  keep(one, other);
  keep(other, one);
  return merged;
  // [4] end
}

// [before 4] // A customer adds `item`. The tag names this addition and no other: "r1:5" is the fifth at replica r1.
// [before 4] json add(json cart, const std::string& item, const std::string& tag) {
// [before 4]   cart["added"][tag] = item;
// [before 4]   return cart;
// [4] begin
Cart add(const Cart& cart, const std::string& item, const std::string& tag) {
  Cart addition;
  addition.items[tag] = item;
  addition.hear_of(tag);
  return merge(cart, addition);
  // [4] end
}

// [before 4] // A customer saw `item` with these tags, perhaps at another replica, and removes it. Other additions of it stay.
// [before 4] json remove(json cart, const std::string& /*item*/, const std::vector<std::string>& tags) {
// [before 4]   for (const std::string& tag : tags) cart["added"].erase(tag);
// [before 4]   return cart;
// [4] begin
Cart remove(const Cart& cart, const std::string& /*item*/, const std::vector<std::string>& tags) {
  Cart removal;
  for (const std::string& tag : tags) removal.hear_of(tag);
  return merge(cart, removal);
  // [4] end
}

// [before 4] // Two replicas meet. What do both know afterwards?
// [before 4] json merge(const json& /*one*/, const json& other) {
// [before 4]   return other;  // the last one wins
// [before 4] }
// [before 4]
// [before 4] // What the customer is shown: each item, with the tags of its additions.
// [before 4] json read(const json& cart) {
json read(const Cart& cart) {  // [4]
  json items = json::object();
  // [before 4] for (const auto& [tag, item] : cart["added"].items()) items[item.get<std::string>()].push_back(tag);
  for (const auto& [tag, item] : cart.items) items[item].push_back(tag);  // [4]
  return items;
}

// From here on nothing is left to do: one line of JSON in, one line out.

// [before 4] json or_empty(const json& cart) { return cart.is_null() ? empty() : cart; }
Cart or_empty(const json& cart) { return cart.is_null() ? empty() : cart.get<Cart>(); }  // [4]

json answer(const json& request) {
  const std::string op = request["op"];
  if (op == "merge") return {{"state", merge(or_empty(request["a"]), or_empty(request["b"]))}};
  // [before 4] const json cart = or_empty(request["state"]);
  const Cart cart = or_empty(request["state"]);  // [4]
  if (op == "read") return {{"items", read(cart)}};
  const std::string item = request["item"];
  if (op == "add") return {{"state", add(cart, item, request["tag"])}};
  const std::vector<std::string> observed = request["observed"];
  return {{"state", remove(cart, item, observed)}};
}

int main() {
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(json::parse(line)).dump() << std::endl;
}
