// A node of Raft (Ongaro and Ousterhout, 2014) that does not hold elections yet.
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

using nlohmann::json;

constexpr int kElectionMs = 2000;  // an election timeout is between this and twice this
constexpr int kHeartbeatMs = 500;

// One member of the cluster. The names are those of the paper's figure 2.
class Node {
 public:
  // ---- Elections: this part is yours.

  // The first message: who am I, and who are the others?
  void init(const json& message) {
    name_ = message["body"]["node_id"];
    for (const std::string node : message["body"]["node_ids"]) {
      if (node != name_) others_.push_back(node);
    }
    const char* seed = std::getenv("SEED");
    random_.seed(std::hash<std::string>{}((seed ? seed : "") + name_));
    reply(message, {{"type", "init_ok"}});
    reset_election_timer();
  }

  // A client asks who leads.
  void status(const json& message) { reply(message, {{"type", "status_ok"}, {"term", term_}, {"leader", leader_}}); }

  // What the story of a failure shows of this node.
  json state() const { return {{"term", term_}, {"role", role_}, {"voted_for", voted_for_}}; }

  // Every message that is not an answer to `ask` comes here, and goes to the method of its type.
  void receive(const json& message) {
    const std::string type = message["body"]["type"];
    if (type == "init") return init(message);
    if (type == "status") return status(message);
    throw std::runtime_error("no method for " + message.dump());
  }

  // Sets a timer. Those that were set before still go off, too.
  void reset_election_timer() {
    sleep(kElectionMs + random_() % kElectionMs, [this] { start_election(); });
  }

  // Takes power without asking anybody.
  void start_election() {
    ++term_;
    role_ = "leader";
    leader_ = name_;
  }

  // ---- Lines of JSON: this part is done.

  // To a node, a client or a service. Nobody says whether it arrives.
  void send(const std::string& dest, const json& body) {
    std::cout << json{{"src", name_}, {"dest", dest}, {"body", body}} << std::endl;
  }

  // The answer to a message that has a msg_id, as those of clients do.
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

  // Returns at once, and calls `then` after that time.
  void sleep(int milliseconds, std::function<void()> then) {
    ask("clock", {{"type", "sleep"}, {"ms", milliseconds}}, [then](const json&) { then(); });
  }

  // Takes one message after another, and reports the state whenever it has changed.
  void run() {
    std::string reported;
    for (std::string line; std::getline(std::cin, line);) {
      const json message = json::parse(line);
      const json& body = message["body"];
      if (!body.contains("in_reply_to")) {
        receive(message);
      } else if (const auto then = waiting_.extract(body["in_reply_to"].get<int>())) {
        then.mapped()(body);
      }
      if (const std::string current = state().dump(); current != reported) {
        std::cerr << "state " + current + "\n";
        reported = current;
      }
    }
  }

 private:
  std::string name_;
  std::vector<std::string> others_;
  int term_ = 0;
  json voted_for_;  // a name, or null
  std::string role_ = "follower";
  json leader_;  // of this term, if it is known; otherwise null

  std::mt19937 random_;
  int asked_ = 0;
  std::map<int, std::function<void(const json&)>> waiting_;
};

int main() { Node().run(); }
