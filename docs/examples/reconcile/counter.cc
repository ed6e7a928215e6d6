// A counter. For each actor, the state holds the number of its increments and their sum.
#include <iostream>
#include <nlohmann/json.hpp>

using nlohmann::json;
using State = std::map<std::string, std::pair<int64_t, int64_t>>;

static json answer(json request) {
  const auto state_in = [&](const char* field) {
    return request[field].is_null() ? State() : request[field].get<State>();
  };
  if (request["op"] == "describe") return {{"kinds", {"counter"}}};
  State state = state_in(request["op"] == "merge" ? "a" : "state");
  for (const auto& [actor, entry] : state_in("b")) state[actor] = std::max(state[actor], entry);  // more increments win
  if (request["op"] == "increment") {
    auto& [count, total] = state[request["actor"]];
    ++count;
    total += request["amount"].get<int64_t>();
  }
  int64_t value = 0;
  for (const auto& [actor, entry] : state) value += entry.second;
  return request["op"] == "read" ? json{{"value", value}} : json{{"state", state}};
}

int main() {
  std::ios::sync_with_stdio(false);
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(json::parse(line)) << std::endl;
}
