// A node that hands out order numbers.
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>

using nlohmann::json;

// One of several. Each runs this program, and each may be killed and started again.
class Node {
 public:
  // [before 2] // ---- What is asked of the node: this part is yours.
  // ---- What is asked of the node.  // [2]

  // [before 2] // The first message: who am I, and who are the others? When it has answered, a node is asked for numbers.
  // A killed node has forgotten its count. So the service lin-kv keeps how often the node has started.  // [2]
  void init(const json& message) {
    name_ = message["body"]["node_id"];
    // [before 2] reply(message, {{"type", "init_ok"}});
    // [2] begin
    ask("lin-kv", {{"type", "read"}, {"key", name_}}, [this, message](const json& answer) {
      life_ = answer.value("value", 0) + 1;  // an error: there is no such key, this is the first life
      ask("lin-kv", {{"type", "write"}, {"key", name_}, {"value", life_}}, [this, message](const json&) {
        reply(message, {{"type", "init_ok"}});
      });
    });
    // [2] end
  }

  // [before 2] // Somebody wants a number that nobody else has. A text would do as well.
  // [before 2] void generate(const json& message) { reply(message, {{"type", "generate_ok"}, {"id", ++count_}}); }
  // [2] begin
  // Unique among nodes by the name, among lives by their number, within a life by the count.
  void generate(const json& message) {
    const std::string id = name_ + "-" + std::to_string(life_) + "-" + std::to_string(++count_);
    reply(message, {{"type", "generate_ok"}, {"id", id}});
  }
  // [2] end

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
  inline static const std::map<std::string, Handler> kHandlers = {{"init", &Node::init}, {"generate", &Node::generate}};

  std::string name_;
  // [before 2] int count_ = 0;
  int life_ = 0;   // how often a node of this name has started  // [2]
  int count_ = 0;  // of the numbers handed out in this life  // [2]
  int asked_ = 0;
  std::map<int, std::function<void(const json&)>> waiting_;
};

int main() {
  Node node;
  for (std::string line; std::getline(std::cin, line);) node.take(json::parse(line));
}
