// What the nodes of the benchmark share: Maelstrom's protocol, timers, and the data that they replicate.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace buggy {

using Json = nlohmann::json;
using Clock = std::chrono::steady_clock;
using Millis = std::chrono::milliseconds;

// True if the command line has switched this bug on. Each name needs a row in main.cc.
bool has_bug(std::string_view name);
const char* store_service();

// A replicated state machine. A subclass puts the requests of clients in one order, and calls apply() in that order.
// A request is {"client": …, "body": …}.
class Node {
 public:
  Node();
  virtual ~Node() = default;
  void run();  // until standard input ends

 protected:
  virtual void start() = 0;
  virtual void submit(const Json& request) = 0;
  virtual void receive(const std::string& from, const Json& body) = 0;

  void send(const std::string& to, const Json& body);
  void ask_store(Json body, std::function<void(const Json&)> then);  // store_service()
  void after(Millis time, std::function<void()> then) { timers_.emplace(Clock::now() + time, std::move(then)); }
  void every(Millis time, const std::function<void()>& then);
  Millis between(Millis least, Millis most);

  // Carries out the request unless it has been already, and answers if this node awaits it.
  void apply(const Json& request);
  void await(const Json& request) { awaited_.insert(id_of(request)); }
  bool stop_awaiting(const Json& request) { return awaited_.erase(id_of(request)) > 0; }
  void answer(const Json& request, Json body);
  void refuse(const Json& request) { answer(request, {{"type", "error"}, {"code", 11}, {"text", "no leader"}}); }
  Json execute(const Json& body);

  std::string name_;
  std::vector<std::string> peers_;  // the other nodes

 private:
  static std::string id_of(const Json& request) { return request["client"].dump() + request["body"]["msg_id"].dump(); }
  void take(const Json& message);
  Json execute_on_register(const Json& body);
  Json execute_on_logs(const Json& body);

  std::string output_;
  std::multimap<Clock::time_point, std::function<void()>> timers_;
  std::map<int64_t, std::function<void(const Json&)>> asked_;
  int64_t questions_ = 0;
  std::mt19937_64 random_;
  std::set<std::string> awaited_, applied_;
  std::map<Json, Json> data_, offsets_;
};

std::unique_ptr<Node> make_raft();
std::unique_ptr<Node> make_kafka();
std::unique_ptr<Node> make_transactor();

}  // namespace buggy
