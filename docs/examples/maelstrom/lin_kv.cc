// A node for the workload lin-kv: hands every operation to the service lin-kv, and its answer back.
// g++ -O2 -o lin_kv lin_kv.cc
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>

using nlohmann::json;

int main() {
  std::ios::sync_with_stdio(false);
  std::string name, line;
  std::map<int, std::pair<json, json>> asked;  // our msg_id -> the client and its msg_id
  int number = 0;
  const auto send = [&name](const json& dest, const json& body) {
    std::cout << json{{"src", name}, {"dest", dest}, {"body", body}} << std::endl;
  };
  while (std::getline(std::cin, line)) {
    const json message = json::parse(line);
    json body = message["body"];
    if (body["type"] == "init") {
      name = body["node_id"];
      send(message["src"], {{"type", "init_ok"}, {"in_reply_to", body["msg_id"]}});
    } else if (message["src"] == "lin-kv") {
      const auto& [client, its_number] = asked[body["in_reply_to"]];
      body["in_reply_to"] = its_number;
      send(client, body);
      asked.erase(asked.find(message["body"]["in_reply_to"]));
    } else {
      asked[++number] = {message["src"], body["msg_id"]};
      body["msg_id"] = number;
      send("lin-kv", body);
    }
  }
}
