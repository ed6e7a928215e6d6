// A node for the workload broadcast with a timer of its own: every 100 ms it tells a random peer all that it knows.
// g++ -std=c++20 -O2 -o gossip gossip.cc
#include <iostream>
#include <mutex>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <thread>

using nlohmann::json;

namespace {

std::mutex lock;
std::set<int> messages;

void send(const json& src, const json& dest, json body) {
  std::cout << json{{"src", src}, {"dest", dest}, {"body", std::move(body)}}.dump() << std::endl;
}

void gossip(const std::string& name, std::vector<std::string> peers) {
  std::erase(peers, name);
  std::mt19937 random(std::random_device{}());
  while (!peers.empty()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    const std::lock_guard guard(lock);
    send(name, peers[random() % peers.size()], {{"type", "gossip"}, {"messages", messages}});
  }
}

void handle(const json& src, const json& name, const json& body) {
  const std::lock_guard guard(lock);
  const std::string type = body["type"];
  if (type == "gossip") return messages.insert(body["messages"].begin(), body["messages"].end());
  json reply = {{"type", type + "_ok"}, {"in_reply_to", body["msg_id"]}};
  if (type == "init") std::thread(gossip, name, body["node_ids"]).detach();
  if (type == "broadcast") messages.insert(body["message"].get<int>());
  if (type == "read") reply["messages"] = messages;
  send(name, src, std::move(reply));
}

}  // namespace

int main() {
  std::ios::sync_with_stdio(false);
  std::cin.tie(nullptr);  // or reading would flush what the other thread is writing
  for (std::string line; std::getline(std::cin, line);) {
    const json message = json::parse(line);
    handle(message["src"], message["dest"], message["body"]);
  }
}
