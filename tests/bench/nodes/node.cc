#include "tests/bench/nodes/node.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace buggy {

Node::Node() {
  uint64_t seed = 0;
  if (::getentropy(&seed, sizeof seed) != 0) std::abort();
  random_.seed(seed);
}

void Node::run() {
  std::string input;
  for (char chunk[1 << 16];;) {
    while (!timers_.empty() && timers_.begin()->first <= Clock::now()) timers_.extract(timers_.begin()).mapped()();
    std::fwrite(output_.data(), 1, output_.size(), stdout);
    std::fflush(stdout);
    output_.clear();
    int timeout = -1;
    if (!timers_.empty())
      timeout = std::max(0, static_cast<int>(std::chrono::ceil<Millis>(timers_.begin()->first - Clock::now()).count()));
    if (pollfd stream{STDIN_FILENO, POLLIN, 0}; ::poll(&stream, 1, timeout) <= 0) continue;
    const ssize_t size = ::read(STDIN_FILENO, chunk, sizeof chunk);
    if (size <= 0) return;
    input.append(chunk, static_cast<size_t>(size));
    for (size_t end = input.find('\n'); end != std::string::npos; end = input.find('\n')) {
      take(Json::parse(input.substr(0, end)));
      input.erase(0, end + 1);
    }
  }
}

void Node::take(const Json& message) {
  const std::string from = message["src"];
  const Json& body = message["body"];
  if (body["type"] == "init") {
    name_ = body["node_id"];
    peers_ = body["node_ids"];
    std::erase(peers_, name_);
    send(from, {{"type", "init_ok"}, {"in_reply_to", body["msg_id"]}});
    start();
  } else if (from == store_service()) {
    asked_.extract(body["in_reply_to"].get<int64_t>()).mapped()(body);
  } else if (from.front() == 'c') {
    submit({{"client", from}, {"body", body}});
  } else {
    receive(from, body);
  }
}

void Node::send(const std::string& to, const Json& body) {
  output_ += R"({"src":")" + name_ + R"(","dest":")" + to + R"(","body":)" + body.dump() + "}\n";
}

void Node::ask_store(Json body, std::function<void(const Json&)> then) {
  body["msg_id"] = ++questions_;
  asked_[questions_] = std::move(then);
  send(store_service(), body);
}

void Node::every(Millis time, const std::function<void()>& then) {
  after(time, [this, time, then] {
    then();
    every(time, then);
  });
}

Millis Node::between(Millis least, Millis most) {
  return least + Millis(random_() % static_cast<uint64_t>((most - least).count()));
}

void Node::apply(const Json& request) {
  if (!applied_.insert(id_of(request)).second && !has_bug("retry-applies-twice")) return;
  Json result = execute(request["body"]);
  if (stop_awaiting(request)) answer(request, std::move(result));
}

void Node::answer(const Json& request, Json body) {
  body["in_reply_to"] = request["body"]["msg_id"];
  send(request["client"], body);
}

Json Node::execute(const Json& body) {
  if (body["type"] == "read" || body["type"] == "write" || body["type"] == "cas") return execute_on_register(body);
  if (body["type"] != "txn") return execute_on_logs(body);
  Json steps = body["txn"];
  for (Json& step : steps) {
    if (step[0] == "r") {
      step[2] = data_[step[1]];
    } else {
      data_[step[1]].push_back(step[2]);
    }
  }
  return {{"type", "txn_ok"}, {"txn", steps}};
}

Json Node::execute_on_register(const Json& body) {
  Json& value = data_[body["key"]];
  if (body["type"] != "write" && value.is_null()) return {{"type", "error"}, {"code", 20}};
  if (body["type"] == "read") return {{"type", "read_ok"}, {"value", value}};
  if (body["type"] == "cas" && value != body["from"]) return {{"type", "error"}, {"code", 22}};
  value = body[body["type"] == "cas" ? "to" : "value"];
  return {{"type", body["type"].get<std::string>() + "_ok"}};
}

Json Node::execute_on_logs(const Json& body) {
  const std::string type = body["type"];
  Json result{{"type", type + "_ok"}};
  if (type == "send") {
    Json& log = data_[body["key"]];
    result["offset"] = log.size();
    log.push_back({log.size(), body["msg"]});
  } else if (type == "poll") {
    result["msgs"] = Json::object();
    for (const auto& [key, offset] : body["offsets"].items()) {
      for (size_t at = offset; at < data_[key].size(); ++at) result["msgs"][key].push_back(data_[key][at]);
    }
  } else if (type == "commit_offsets") {
    for (const auto& [key, offset] : body["offsets"].items()) offsets_[key] = std::max(offsets_[key], offset);
  } else {
    result["offsets"] = Json::object();
    for (const Json& key : body["keys"]) {
      if (offsets_.contains(key)) result["offsets"][key.get<std::string>()] = offsets_[key];
    }
  }
  return result;
}

}  // namespace buggy
