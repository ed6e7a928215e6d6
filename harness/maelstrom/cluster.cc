#include "harness/maelstrom/cluster.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <fstream>

#include "checkers/formats/json.h"
#include "harness/sim/random.h"
#include "node/wire/message.h"
#include "node/wire/resp.h"

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;
using node::Effects;
using node::Instant;

namespace {

constexpr std::chrono::seconds kLongestStep{10};
constexpr std::chrono::microseconds kWayToService{500};
constexpr const char* kHarness = "c0";       // as a client: who initialises nodes
constexpr size_t kMostRemembered = 100'000;  // lines: those in which two runs differ come early
constexpr size_t kMostRememberedBytes = 64u << 20;

// A line travels as a message of the world.
node::Packet packet_of(const std::string& from, const std::string& line) {
  return node::encode(from, {}, 0, node::Forward{false, {line}});
}

std::string client_name(node::ClientId client) { return fmt::format("c{}", client); }

node::Reply reply(node::ClientId client, uint64_t ticket, const Value& outcome) {
  std::string resp;
  node::resp::bulk(resp, checkers::to_json(outcome));
  return {client, ticket, std::move(resp)};
}

// Real time: what is due happens when the clock says so, and programs are heard meanwhile.
class PacedLoop : public sim::SimLoop {
 public:
  PacedLoop(sim::World& world, Cluster& cluster)
      : SimLoop(world), world_(world), cluster_(cluster), began_(std::chrono::steady_clock::now()) {}

 private:
  Instant clock() const { return std::chrono::steady_clock::now() - began_; }

  bool advance(Instant end) override {
    if (world_.advance(std::min(clock(), end))) return true;
    if (world_.now() >= end) return false;
    std::vector<pollfd> streams;
    std::vector<int> nodes;
    for (const auto& [number, node] : cluster_.running()) {
      if (node->process() == nullptr || world_.paused(number)) continue;
      node->process()->flush();
      streams.push_back({node->process()->output(), POLLIN, 0});
      nodes.push_back(number);
    }
    const auto wait = std::clamp<node::Duration>(std::min(world_.next(), end) - clock(), node::Duration(0), kTick);
    const timespec time{0, static_cast<long>(wait.count())};
    if (::ppoll(streams.data(), streams.size(), &time, nullptr) <= 0) return true;
    while (world_.advance(clock())) {  // what was due before
    }
    for (size_t i = 0; i < streams.size(); ++i) {
      const auto node = cluster_.running().find(nodes[i]);
      if (streams[i].revents == 0 || node == cluster_.running().end()) continue;
      world_.take(nodes[i], node->second->collect(world_.now()));
    }
    return true;
  }

  sim::World& world_;
  Cluster& cluster_;
  const std::chrono::steady_clock::time_point began_;
};

}  // namespace

Cluster::Cluster(Setup setup) : setup_(std::move(setup)) {
  services_.emplace("lin-kv", Service::Kind::kLinearizable);
  services_.emplace("seq-kv", Service::Kind::kSequential);
  services_.emplace("lww-kv", Service::Kind::kLastWriteWins);
  services_.emplace("lin-tso", Service::Kind::kTimestamps);
}

Service* Cluster::service(const std::string& name) {
  const auto known = services_.find(name);
  return known == services_.end() ? nullptr : &known->second;
}

void Cluster::hear(Instant now, const std::string& node, const std::string& line) {
  if (!setup_.virtual_time || said_.size() >= kMostRemembered || said_bytes_ >= kMostRememberedBytes) return;
  said_.push_back({now, node, line});
  said_bytes_ += line.size();
}

sim::Inhabitants Cluster::inhabitants() {
  sim::Inhabitants all;
  all.program = [this](int number, const std::vector<std::string>& command) {
    return std::make_unique<Node>(*this, number, command);
  };
  if (!setup_.virtual_time) {
    all.loop = [this](sim::World& world) { return std::make_unique<PacedLoop>(world, *this); };
  }
  return all;
}

Node::Node(Cluster& cluster, int number, std::vector<std::string> command)
    : cluster_(cluster), number_(number), command_(std::move(command)) {
  cluster_.came(number_, this);
}

Node::~Node() { cluster_.went(number_); }

const std::string& Node::name() const { return cluster_.setup().names[static_cast<size_t>(number_)]; }

std::filesystem::path Node::log() const {
  const std::filesystem::path& folder = cluster_.setup().logs;
  return folder.empty() ? folder : folder / (name() + ".log");
}

void Node::pause(bool paused) {
  if (process_ != nullptr) process_->stop(paused);
}

Effects Node::step(Instant now, node::WallTime /*wall*/, node::Input&& input) {
  Effects effects;
  if (!cluster_.refusal().empty()) return effects;  // nobody waits for it any more
  if (std::holds_alternative<node::Start>(input)) {
    start(effects);
  } else if (const auto* request = std::get_if<node::ClientRequest>(&input)) {
    ask(*request, effects);
  } else if (const auto* message = std::get_if<node::PeerMessage>(&input)) {
    node::Message decoded;
    if (node::decode(message->packet, decoded)) deliver(std::get<node::Forward>(decoded.body).words.front());
  } else if (std::holds_alternative<node::Alarm>(input)) {
    due(now);
  } else if (const auto* gone = std::get_if<node::ClientGone>(&input)) {
    std::erase_if(asked_, [gone](const auto& each) { return each.second.client == gone->client; });
  }
  if (process_ == nullptr) return effects;
  if (cluster_.setup().virtual_time && !process_->settle(lines_, kLongestStep)) {
    cluster_.refuse(fmt::format(
        "{} is still busy {} s after its last input. Does a loop of it never end? Virtual time waits until a "
        "program rests: it should answer, return, and wait for the next line",
        name(), kLongestStep.count()));
    give_up(effects, cluster_.refusal());
    return effects;
  }
  take_lines(now, effects);
  return effects;
}

// What came first is why.
void Node::give_up(Effects& effects, const std::string& why, int code) {
  if (std::exchange(given_up_, true)) return;
  std::string words = process_ == nullptr ? "" : process_->last_words();
  if (!why.empty()) {
    std::ofstream(log(), std::ios::app) << why << '\n';  // people look there, too
    words = words.empty() ? why : fmt::format("{}. The end of its standard error:\n{}", why, words);
  }
  cluster_.last_words(name()) = words;
  effects.push_back(node::Halt{code, why});
}

Effects Node::collect(Instant now) {
  Effects effects;
  process_->read(lines_);
  take_lines(now, effects);
  return effects;
}

void Node::start(Effects& effects) {
  const Cluster::Setup& setup = cluster_.setup();
  // The same order of sets in every run of a Python program, and a seed for whoever wants one.
  const std::vector<std::string> environment = {"PYTHONHASHSEED=0", fmt::format("SEED={}", setup.seed)};
  auto process = LineProcess::start(command_, environment, log(), setup.memory_mb);
  if (!process) {
    give_up(effects, process.error());
    return;
  }
  process_ = std::move(*process);
  node::Links links;
  checkers::List all;
  for (const std::string& each : setup.names) {
    all.emplace_back(each);
    if (each != name()) links.to.emplace_back(each, each);
  }
  effects.emplace_back(std::move(links));
  init_ = ++last_message_;
  tell(kHarness, Map{{"type", "init"}, {"msg_id", init_}, {"node_id", name()}, {"node_ids", std::move(all)}});
  if (!setup.dialect.has_topology()) return;
  // Everybody is everybody's neighbour.
  Map topology;
  for (const std::string& each : setup.names) {
    checkers::List neighbours;
    for (const std::string& other : setup.names) {
      if (other != each) neighbours.emplace_back(other);
    }
    topology.emplace_back(each, std::move(neighbours));
  }
  tell(kHarness, Map{{"type", "topology"}, {"msg_id", ++last_message_}, {"topology", std::move(topology)}});
}

void Node::ask(const node::ClientRequest& request, Effects& effects) {
  Value operation;
  const std::string& words = request.words.front();
  if (!checkers::JsonReader(words).read(operation) || operation["f"].string() == "remove") {
    effects.push_back(
        reply(request.client, request.ticket, Map{{"type", "fail"}, {"error", "Maelstrom has no such operation"}}));
    return;
  }
  if (!initialised_ || operation["f"].string() == "ping") {
    const Value answer =
        initialised_ ? Map{{"type", "ok"}} : Map{{"type", "fail"}, {"error", "init is not answered yet"}};
    effects.push_back(reply(request.client, request.ticket, answer));
    return;
  }
  asked_[++last_message_] = {request.client, request.ticket, operation["f"].string() == "read"};
  Value body = cluster_.setup().dialect.body_of(operation);
  body.set("msg_id", last_message_);
  tell(client_name(request.client), std::move(body));
}

void Node::tell(const std::string& from, Value body) {
  cluster_.sent();
  deliver(checkers::to_json(Map{{"src", from}, {"dest", name()}, {"body", std::move(body)}}));
}

void Node::deliver(const std::string& line) {
  cluster_.on_message("receive", line);
  process_->write(line);
}

void Node::due(Instant now) {
  while (!later_.empty() && later_.begin()->first <= now) {
    const auto act = std::move(later_.begin()->second);
    later_.erase(later_.begin());
    act(now);
  }
}

void Node::take_lines(Instant now, Effects& effects) {
  for (const std::string& line : std::exchange(lines_, {})) route(line, now, effects);
  if (!later_.empty()) effects.push_back(node::SetAlarm{later_.begin()->first});
  if (!process_->closed()) return;
  const LineProcess::Ending ending = process_->ending();
  give_up(effects, ending.how, ending.code);
}

void Node::route(const std::string& line, Instant now, Effects& effects) {
  cluster_.sent();
  cluster_.hear(now, name(), line);
  Value message;
  if (checkers::JsonReader reader(line); !reader.read(message) || !reader.end() || !message["dest"].is_string()) {
    give_up(effects,
            fmt::format("it wrote \"{}\" to its standard output, and that is no message: what is not for other "
                        "nodes or clients belongs on its standard error",
                        line.substr(0, 200)));
    return;
  }
  cluster_.on_message("send", line);
  const std::string& dest = message["dest"].string();
  const std::vector<std::string>& names = cluster_.setup().names;
  if (std::find(names.begin(), names.end(), dest) != names.end()) {
    effects.push_back(node::Send{dest, packet_of(name(), line)});
    return;
  }
  ++unseen_messages_;
  if (dest == "clock" || cluster_.service(dest) != nullptr) {
    serve(dest, message["body"], now);
  } else if (dest.starts_with("c")) {
    answer(dest, message["body"], effects);
  } else {
    give_up(effects, fmt::format("it wrote to {}: there are {}, lin-kv, seq-kv, lww-kv, lin-tso and clock", dest,
                                 fmt::join(names, ", ")));
  }
}

// Any node may answer a client, as a leader does to whom the request was passed on.
void Node::answer(const std::string& dest, const Value& body, Effects& effects) {
  if (body["type"].string() == "init_ok" && body["in_reply_to"].integer() == init_) initialised_ = true;
  for (const auto& [number, node] : cluster_.running()) {
    const auto asked = node->asked_.find(body["in_reply_to"].integer());
    if (asked == node->asked_.end() || client_name(asked->second.client) != dest) continue;
    const auto& [client, ticket, reads] = asked->second;
    effects.push_back(reply(client, ticket, cluster_.setup().dialect.outcome_of(body, reads)));
    node->asked_.erase(asked);
    return;
  }
}

void Node::serve(const std::string& service, const Value& body, Instant now) {
  const Value& number = body["msg_id"];  // copied below
  const auto reply = [this, service, number](Value answer) {
    answer.set("in_reply_to", number);
    tell(service, std::move(answer));
  };
  if (service == "clock") {
    const auto time = std::chrono::duration_cast<node::Duration>(std::chrono::duration<double, std::milli>(
        body["ms"].is_double() ? body["ms"].number() : static_cast<double>(body["ms"].integer())));
    later_.emplace(now + time, [reply](Instant) { reply(Map{{"type", "sleep_ok"}}); });
    return;
  }
  const uint64_t drawn = sim::draw(cluster_.setup().seed, {static_cast<uint64_t>(number_), ++served_});
  later_.emplace(now + kWayToService, [this, service, body, reply, drawn](Instant then) {
    Value answer = cluster_.service(service)->answer(name(), body, drawn);
    later_.emplace(then + kWayToService, [reply, answer = std::move(answer)](Instant) { reply(answer); });
  });
}

}  // namespace harness::maelstrom
