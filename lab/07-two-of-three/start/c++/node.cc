// A node that keeps a copy of every key.
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

using nlohmann::json;

// One of several that keep the same. Any of them may be asked to read and to write.
class Node {
 public:
  // ---- What is asked of the node: this part is yours.

  // The first message: who am I, and who are the others?
  void init(const json& message) {
    name_ = message["body"]["node_id"];
    for (const std::string node : message["body"]["node_ids"]) {
      if (node != name_) others_.push_back(node);
    }
    reply(message, {{"type", "init_ok"}});
  }

  // Somebody puts `value` under `key`.
  void write(const json& message) {
    values_[message["body"]["key"]] = message["body"]["value"];
    reply(message, {{"type", "write_ok"}});
  }

  // What is under `key`? null: nothing was ever written.
  void read(const json& message) { reply(message, {{"type", "read_ok"}, {"value", values_[message["body"]["key"]]}}); }

  // Calls `then` after that time.
  void sleep(int milliseconds, std::function<void(const json&)> then) {
    ask("clock", {{"type", "sleep"}, {"ms", milliseconds}}, std::move(then));
  }

  // ---- Lines of JSON: this part is done.

  // To a node or a service. Nobody says whether it arrives.
  void send(const std::string& dest, const json& body) {
    std::cout << json{{"src", name_}, {"dest", dest}, {"body", body}} << std::endl;
  }

  // The answer to a message.
  void reply(const json& message, json body) {
    body["in_reply_to"] = message["body"]["msg_id"];
    send(message["src"], body);
  }

  // Sends a question, and calls `then` with the body of the first answer, if one comes.
  void ask(const std::string& dest, json body, std::function<void(const json&)> then) {
    waiting_[++asked_] = std::move(then);
    body["msg_id"] = asked_;
    send(dest, body);
  }

  // An answer goes to who waits for it, any other message to the handler of its type.
  void take(const json& message) {
    const json& body = message["body"];
    if (!body.contains("in_reply_to")) return (this->*kHandlers.at(body["type"]))(message);
    if (const auto then = waiting_.extract(body["in_reply_to"].get<int>())) then.mapped()(body);
  }

 private:
  using Handler = void (Node::*)(const json& message);
  inline static const std::map<std::string, Handler> kHandlers = {
      {"init", &Node::init}, {"write", &Node::write}, {"read", &Node::read}};

  std::string name_;
  std::vector<std::string> others_;
  std::map<std::string, json> values_;
  int asked_ = 0;
  std::map<int, std::function<void(const json&)>> waiting_;
};

int main() {
  Node node;
  for (std::string line; std::getline(std::cin, line);) node.take(json::parse(line));
}
