// [before 6] // Which three nodes of a cluster keep a key? Each node works that out by itself, from the names of all members.
// [before 6] //
// [before 6] // What is given takes a number for the key, modulo the number of nodes. See what that moves when a node joins, and mend
// [before 6] // it. Every process must find the same homes, so use no memory of earlier members, and no random numbers.
// Rendezvous hashing: each key has an order of its own for the members, and the first three keep it.  // [6]
#include <algorithm>
#include <cstddef>
#include <functional>
#include <iostream>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>  // [6]
#include <vector>

using nlohmann::json;
using Names = std::vector<std::string>;

// A large number, the same in every process.
size_t number_of(const std::string& text) { return std::hash<std::string>()(text); }

// [before 6] // The three members that keep this key.
// A newcomer takes its place in that order, and all others keep theirs.  // [6]
Names homes(const Names& members, const std::string& key) {
  // [before 6] Names circle = members;
  // [before 6] std::sort(circle.begin(), circle.end());
  // [before 6] const size_t first = number_of(key);
  // [before 6] Names three;
  // [before 6] for (size_t i = 0; i < 3; ++i) three.push_back(circle[(first % circle.size() + i) % circle.size()]);
  // [before 6] return three;
  // [6] begin
  std::vector<std::pair<size_t, std::string>> order;
  for (const std::string& member : members) order.emplace_back(number_of(member + " " + key), member);
  std::sort(order.rbegin(), order.rend());
  return {order[0].second, order[1].second, order[2].second};
  // [6] end
}

// From here on nothing is left to do: one line of JSON in, one line out.

json answer(const json& request) {
  const Names members = request["members"];
  json all = json::array();
  for (const std::string key : request["keys"]) all.push_back(homes(members, key));
  return {{"homes", all}};
}

int main() {
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(json::parse(line)).dump() << std::endl;
}
