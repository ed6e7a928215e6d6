#include "harness/simulation/maelstrom/cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/random.h"
#include "harness/settings/topology.h"
#include "harness/virtual_time/uptime.h"
#include "node/wire/message.h"

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;
using node::Effects;
using node::Instant;

namespace {

constexpr std::chrono::microseconds kWayToService{500};
// How long to wait for a node's answer to `topology`. After that the node counts as ready without an answer, unless the
// dialect requires one.
constexpr std::chrono::seconds kTopologyTimeout{1};
constexpr int kStorageFailed = 75;           // the exit code, as that of the built-in node
constexpr const char* kHarness = "c0";       // the client that initialises nodes
constexpr int kInitId = 1, kTopologyId = 2;  // the msg_ids of the init and topology requests
// Limit on output lines kept to compare two runs; they usually differ early.
constexpr size_t kMostRemembered = 100'000;
constexpr size_t kMostRememberedBytes = 64u << 20;
constexpr size_t kMostUnreadMb = 256;  // the limit on one program's queued input

// Wraps a line in a packet for the simulated network.
node::Packet packet_of(const std::string& from, const std::string& line) {
  return node::encode(from, {}, 0, node::Forward{false, {line}});
}

std::string line_of(const node::Packet& packet) {
  node::Message decoded;
  return node::decode(packet, decoded) ? std::move(std::get<node::Forward>(decoded.body).words.front()) : "";
}

std::string client_name(node::ClientId client) { return fmt::format("c{}", client); }

bool is_client_name(const std::string& name) {
  return name.size() > 1 && name[0] == 'c' && name.find_first_not_of("0123456789", 1) == std::string::npos;
}

// Adds the `id` that Maelstrom's network gives each message, as the first field.
std::string with_id(std::string line, const Value& message, int64_t id) {
  if (std::none_of(message.map().begin(), message.map().end(), [](const auto& field) { return field.first == "id"; })) {
    return line.insert(line.find('{') + 1, fmt::format("\"id\":{},", id));
  }
  Map fields{{"id", id}};
  std::ranges::copy_if(message.map(), std::back_inserter(fields),
                       [](const auto& field) { return field.first != "id"; });
  return checkers::to_json(Value(std::move(fields)));
}

// Replaces the `id` of a message that has it as its first field.
std::string with_other_id(std::string_view line, int64_t id) {
  return fmt::format("{{\"id\":{}{}", id, line.substr(line.find(',')));
}

// A client gets the line that a client program would write (harness/systems/program/json_script.h), or plain words.
node::Reply reply(node::ClientId client, uint64_t ticket, const Value& outcome) {
  return {client, ticket, outcome.is_string() ? outcome.string() : checkers::to_json(outcome)};
}

// Guesses the slip behind a line that is no message.
const char* advice_for(const std::string& line, const Value& parsed) {
  if (parsed.is_map()) return R"(a message has "src", "dest" and "body", and logs belong on its standard error)";
  if (line == "{") return "each message must be on a single line, without indentation";
  if (line.starts_with("{'")) return "JSON strings need double quotes";
  if (line.starts_with('{') && line.find("}{") != std::string::npos)
    return "a newline must follow each message, before any thread writes the next";
  return "standard output is only for messages, so write logs to standard error";
}

}  // namespace

Cluster::Cluster(Setup setup) : setup_(std::move(setup)) {
  services_.emplace("lin-kv", Service::Kind::kLinearizable);
  services_.emplace("seq-kv", Service::Kind::kSequential);
  services_.emplace("lww-kv", Service::Kind::kLastWriteWins);
  services_.emplace("lin-tso", Service::Kind::kTimestamps);
}

// After a restart, ids begin at a random number. A node can count its msg_ids on from there, and will not mistake an
// answer to an earlier life. But the ids order neither lives nor nodes, and different nodes see the same ones.
Cluster::Life Cluster::next_life(int number, Instant now) {
  constexpr uint64_t kSeed = 0x6c696665, kMachine = 1, kIds = 2;
  constexpr uint64_t kMinId = uint64_t{1} << 24, kIdRange = uint64_t{1} << 30;  // some nodes read ids into 32 bits
  const uint64_t life = ++lives_[number],
                 machine = sim::draw(setup_.seed, {kSeed, kMachine, 0, static_cast<uint64_t>(number)});
  const uint64_t seed = sim::draw(setup_.seed, {kSeed, static_cast<uint64_t>(number), life});
  if (life == 1) return {seed, vtime::first_origin(machine), 0};
  return {seed, vtime::origin_after_reboot(machine, now),
          static_cast<int64_t>(kMinId + sim::draw(setup_.seed, {kSeed, kIds, 0, life}) % kIdRange)};
}

Service* Cluster::service(const std::string& name) {
  const auto known = services_.find(name);
  return known == services_.end() ? nullptr : &known->second;
}

int64_t Cluster::sent(const std::string& src, const std::string& dest) {
  const auto is_local = [](const std::string& name) { return name == "clock" || name == "disk"; };
  if (!is_local(src) && !is_local(dest))
    ++(is_client_name(src) || is_client_name(dest) ? client_messages_ : server_messages_);
  return static_cast<int64_t>(messages_++);
}

bool Cluster::is_node(const std::string& name) const {
  return std::find(setup_.names.begin(), setup_.names.end(), name) != setup_.names.end();
}

void Cluster::hear(Instant now, const std::string& node, const std::string& line) {
  if (!pace().is_repeatable() || said_.size() >= kMostRemembered || said_bytes_ >= kMostRememberedBytes) return;
  said_.push_back({now, node, line});
  said_bytes_ += line.size();
}

std::unique_ptr<sim::Simulation> Cluster::simulate(sim::WorldSetup world) {
  sim::NodePrograms programs;
  programs.program = [this](int number, const std::vector<std::string>& command) {
    return std::make_unique<Node>(*this, number, command);
  };
  programs.read_reply = [](const std::string& line) { return Reply{Reply::Kind::kString, line, 0, {}}; };
  pace().set_up(*this, world, programs);
  return std::make_unique<sim::Simulation>(world, static_cast<int>(setup_.names.size()), programs);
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

std::string Node::type_of(const node::Packet& packet) const {
  return checkers::parse_json(line_of(packet)).value_or(Value())["body"]["type"].string();
}

void Node::pause(bool paused) {
  if (process_ != nullptr) process_->stop(paused);
}

Effects Node::step(Instant now, node::WallTime wall, node::Input&& input) {
  Effects effects = std::exchange(too_early_, {});
  if (!cluster_.refusal().empty()) return effects;  // the run is ending
  if (stage_ == Stage::kOthers && cluster_.is_initialised()) meet_peers(now);
  if (const auto* birth = std::get_if<node::Start>(&input)) {
    disk_ = DiskService(birth->image);
    start(now, wall, effects);
  } else if (const auto* persisted = std::get_if<node::Persisted>(&input)) {
    for (Value& answer : disk_.answers_for(*persisted)) tell("disk", std::move(answer));
  } else if (const auto* failed = std::get_if<node::PersistFailed>(&input)) {
    // The node did nothing wrong, so it has no last words, which would count as the report of a crash.
    std::ofstream(log(), std::ios::app) << "the node was stopped, because its disk failed: " << failed->reason << '\n';
    cluster_.on_step(name());
    cluster_.last_words(name()).clear();
    effects.push_back(node::Halt{kStorageFailed, failed->reason});
    return effects;
  } else if (const auto* request = std::get_if<node::ClientRequest>(&input)) {
    ask(*request, now, effects);
  } else if (const auto* message = std::get_if<node::PeerMessage>(&input)) {
    if (std::string line = line_of(message->packet); !line.empty()) hear_peer(std::move(line));
  } else if (std::holds_alternative<node::Alarm>(input)) {
    due(now);
  } else if (const auto* gone = std::get_if<node::ClientGone>(&input)) {
    forget(gone->client);
  }
  if (process_ == nullptr) return effects;
  const auto rest = cluster_.pace().run(*process_, clocks_at(now, wall), lines_);
  own_alarm_ = rest.until;
  if (rest.refusal.empty()) {
    take_lines(now, effects);
  } else {
    cluster_.refuse(fmt::format("{} {}. Virtual time passes only while a program waits: for input, a timer or a lock",
                                name(), rest.refusal));
    give_up(effects, cluster_.refusal());
  }
  return effects;
}

bool Node::is_hashed(Instant now, const node::Input& input) const {
  return !std::holds_alternative<node::Alarm>(input) || !own_alarm_ ||
         (!later_.empty() && later_.begin()->first <= now);
}

// Ends a node because of a problem. If this is called several times, only the first reason is kept.
void Node::give_up(Effects& effects, const std::string& why, int code) {
  if (std::exchange(given_up_, true)) return;
  std::string words = process_ == nullptr ? "" : process_->last_words();
  if (!why.empty()) {
    std::ofstream(log(), std::ios::app) << why << '\n';  // people look for the reason in the node's log, too
    words = words.empty() ? why : fmt::format("{}. The end of its standard error:\n{}", why, words);
  }
  cluster_.on_step(name());
  cluster_.last_words(name()) = words;
  effects.push_back(node::Halt{code, why});
}

Effects Node::collect(Instant now) {
  Effects effects;
  process_->read(lines_);
  take_lines(now, effects);
  return effects;
}

vtime::Clocks Node::clocks_at(Instant now, node::WallTime wall) const {
  return {now, wall + now % node::WallTime(1), life_.origin};
}

void Node::start(Instant now, node::WallTime wall, Effects& effects) {
  const Cluster::Setup& setup = cluster_.setup();
  // PYTHONHASHSEED makes Python order its sets the same way in every run. Each node gets its own, since hash() differs
  // between real machines.
  // SEED is for programs that seed their own random numbers.
  NodeProcess::Options options{
      .environment = {fmt::format("PYTHONHASHSEED={}", number_), fmt::format("SEED={}", setup.seed)},
      .log = log(),
      .limits = setup.limits,
      .enclosure = setup.enclosure};
  life_ = cluster_.next_life(number_, now);
  if (cluster_.pace().supervises()) options.supervisor_seed = life_.seed;
  if (cluster_.pace().is_repeatable()) options.clocks = clocks_at(now, wall);
  auto process = NodeProcess::start(command_, options);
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
  Map init{{"type", "init"}, {"msg_id", kInitId}, {"node_id", name()}, {"node_ids", std::move(all)}};
  init.insert(init.end(), setup.init.begin(), setup.init.end());
  tell(kHarness, std::move(init));
}

// Advances the node's start-up handshake. `topology` and the messages of peers wait until every node has answered
// `init`. Otherwise a node with a thread per message might handle them before it knows its own name.
void Node::go_on_starting(const Value& body, Instant now, Effects& effects) {
  const bool of_init = stage_ == Stage::kInit;
  if ((!of_init && stage_ != Stage::kTopology) || body["in_reply_to"].integer() != (of_init ? kInitId : kTopologyId))
    return;
  const Cluster::Setup& setup = cluster_.setup();
  const bool refused = body["type"].string() != (of_init ? "init_ok" : "topology_ok");
  const std::string flaw = of_init || refused ? "" : setup.dialect.flaw_of(body, "topology");
  if ((refused && of_init) || (setup.dialect.requires_topology_ok() && (refused || !flaw.empty()))) {
    return give_up(effects, fmt::format("it answered {} with {}{}{}", of_init ? "init" : "topology",
                                        checkers::to_json(body).substr(0, 200), flaw.empty() ? "" : ": ", flaw));
  }
  stage_ = of_init ? Stage::kOthers : Stage::kReady;
  if (!of_init) return;
  cluster_.note_initialised(number_);
  cluster_.has_real_clocks = cluster_.has_real_clocks || process_->sees_real_clocks();
  // The node meets its peers in a step. If others are not ready at this alarm, the runner's pings bring further steps.
  if (setup.dialect.has_topology() || !held_.empty()) later_.emplace(now, [](Instant) {});
}

void Node::meet_peers(Instant now) {
  const Cluster::Setup& setup = cluster_.setup();
  stage_ = setup.dialect.has_topology() ? Stage::kTopology : Stage::kReady;
  instead_.clear();
  if (stage_ == Stage::kTopology) {
    topology_sent_ = now;
    tell(kHarness,
         Map{{"type", "topology"}, {"msg_id", kTopologyId}, {"topology", topology_of(setup.topology, setup.names)}});
  }
  held_bytes_ = 0;
  for (const std::string& line : std::exchange(held_, {})) deliver(line);
}

void Node::hear_peer(std::string line) {
  if (stage_ > Stage::kOthers) return deliver(line);
  held_bytes_ += line.size();
  held_.push_back(std::move(line));
  limit_input();
}

// Says what became of `init` or `topology`, whichever is awaited.
std::string Node::why_unanswered() const {
  const bool of_init = stage_ == Stage::kInit;
  const std::string what = fmt::format("{} was not answered: ", of_init ? "init" : "topology");
  if (instead_.empty()) return what + process_->why_silent();
  return what + fmt::format(R"(it wrote {}, but the answer needs "dest":"{}", and "in_reply_to":{} in its body{})",
                            instead_, kHarness, of_init ? kInitId : kTopologyId,
                            held_.empty() ? "" : "; messages from other nodes are held until the node answers");
}

std::string Node::why_not_ready(Instant now) const {
  if (stage_ == Stage::kOthers) {
    for (const auto& [number, other] : cluster_.running()) {
      if (other->stage_ == Stage::kInit)
        return fmt::format("it waits for {}, where {}", other->name(), other->why_unanswered());
    }
    return "it waits for the other nodes to start";
  }
  const bool patient = stage_ == Stage::kInit || cluster_.setup().dialect.requires_topology_ok() ||
                       now - topology_sent_ < kTopologyTimeout;
  return stage_ != Stage::kReady && patient ? why_unanswered() : "";
}

void Node::forget(node::ClientId client) {
  std::erase_if(asked_, [this, client](const auto& each) {
    const Asked& asked = each.second;
    if (asked.client == client && asked.lines_before == lines_written_) {
      cluster_.answers.unanswered(fmt::format("{} got {}: {}", name(), asked.type, process_->why_silent()));
    }
    return asked.client == client;
  });
}

void Node::ask(const node::ClientRequest& request, Instant now, Effects& effects) {
  const Value operation = checkers::parse_json(request.words.front()).value_or(Value());
  if (operation.is_null() || (operation["f"].string() == "remove" && !cluster_.setup().dialect.has_carts())) {
    effects.push_back(
        reply(request.client, request.ticket, Map{{"type", "fail"}, {"error", "Maelstrom has no such operation"}}));
    return;
  }
  const std::string why = why_not_ready(now);
  if (operation["f"].string() == "ping") {
    effects.push_back(reply(request.client, request.ticket, why.empty() ? Value(Map{{"type", "ok"}}) : Value(why)));
    return;
  }
  if (!why.empty()) {
    const char* error = stage_ == Stage::kTopology ? "topology is not answered yet" : "init is not answered yet";
    effects.push_back(reply(request.client, request.ticket, Map{{"type", "fail"}, {"error", error}}));
    return;
  }
  if (operation["f"].string() == "deliver") {  // the message of a scenario, which finds the answer in the node's steps
    effects.push_back(reply(request.client, request.ticket, Map{{"type", "ok"}}));
    return tell(kHarness, operation["value"]);
  }
  const std::string client = client_name(request.client);
  const int64_t number = cluster_.next_request_of(client);
  Value body = cluster_.setup().dialect.body_of(operation);
  asked_[{client, number}] = {request.client, request.ticket, body["type"].string(), lines_written_};
  body.set("msg_id", number);
  tell(client, std::move(body));
}

void Node::tell(const std::string& from, Value body) {
  const int64_t id = cluster_.sent(from, name());
  deliver(checkers::to_json(Map{{"id", id}, {"src", from}, {"dest", name()}, {"body", std::move(body)}}),
          from == "clock");
}

void Node::deliver(const std::string& line, bool is_from_clock) {
  step_.is_tick &= is_from_clock;
  cluster_.on_message("receive", line);
  if (cluster_.after_step) step_.received.push_back(line);
  process_->write(with_other_id(line, life_.first_id + delivered_++));
  limit_input();
}

// Real-time runs have no limit on the number of messages, so a message storm would fill the harness's memory.
void Node::limit_input() {
  if (held_bytes_ + process_->unread() > kMostUnreadMb << 20) {
    cluster_.refuse(
        fmt::format("{} receives messages faster than it reads them: its backlog exceeds the limit of {} MiB", name(),
                    kMostUnreadMb));
  }
}

void Node::due(Instant now) {
  while (!later_.empty() && later_.begin()->first <= now) {
    const auto act = std::move(later_.begin()->second);
    later_.erase(later_.begin());
    act(now);
  }
}

void Node::take_lines(Instant now, Effects& effects) {
  cluster_.on_step(name());
  for (const std::string& line : std::exchange(lines_, {})) route(line, now, effects);
  if (cluster_.after_step) report_step();
  const Instant alarm =
      std::min(own_alarm_.value_or(Instant::max()), later_.empty() ? Instant::max() : later_.begin()->first);
  if (alarm != Instant::max()) effects.push_back(node::SetAlarm{alarm});
  if (!process_->closed()) return;
  const NodeProcess::Ending ending = process_->ending();
  if (process_->flooded()) cluster_.note_flood(fmt::format("{} was killed, because {}", name(), ending.how));
  give_up(effects, ending.how, ending.code);
}

void Node::report_step() {
  Step step = std::exchange(step_, {});
  step.node = name();
  step.log = process_->new_log_lines();
  if (!step.received.empty() || !step.sent.empty() || !step.log.empty()) cluster_.after_step(step);
}

void Node::route(const std::string& line, Instant now, Effects& effects) {
  cluster_.hear(now, name(), line);
  const Value message = checkers::parse_json(line).value_or(Value());
  if (!message["dest"].is_string()) {
    give_up(effects, fmt::format("it wrote \"{}\" to its standard output, which is not a valid message: {}",
                                 line.substr(0, 200), advice_for(line, message)));
    return;
  }
  if (const std::string flaw = flaw_of_envelope(message); !flaw.empty()) {
    return give_up(effects, fmt::format("it wrote {}: {}", line.substr(0, 200), flaw));
  }
  const std::string& dest = message["dest"].string();
  ++lines_written_;
  if (stage_ != Stage::kReady && (instead_.empty() || is_client_name(dest))) instead_ = line.substr(0, 200);
  const std::string sent = with_id(line, message, cluster_.sent(message["src"].string(), dest));
  cluster_.on_message("send", sent);
  if (cluster_.after_step) step_.sent.push_back(sent);
  step_.is_tick &= dest == "clock";
  if (cluster_.is_node(dest)) {
    const auto is_dest = [&dest](const auto& each) { return each.second->name() == dest; };
    const bool has_started =
        cluster_.is_initialised() || std::any_of(cluster_.running().begin(), cluster_.running().end(), is_dest);
    (has_started ? effects : too_early_).push_back(node::Send{dest, packet_of(name(), sent)});
    return;
  }
  ++unseen_messages_;
  if (cluster_.service(dest) != nullptr && !cluster_.setup().dialect.has_stores()) {
    give_up(effects, fmt::format("it sent a message to {}, but in this workload nodes must store the data themselves, "
                                 "and {}",
                                 dest,
                                 cluster_.setup().dialect.has_disk() ? "the only services are clock and disk"
                                                                     : "the only service is clock"));
  } else if (dest == "disk") {
    use_disk(message["body"], now, effects);
  } else if (dest == "clock" || cluster_.service(dest) != nullptr) {
    serve(dest, message["body"], now);
  } else if (dest == kHarness) {
    go_on_starting(message["body"], now, effects);
  } else if (is_client_name(dest)) {
    answer(dest, message["body"], effects);
  } else {
    give_up(effects, fmt::format("it sent a message to {}, but the only destinations are {}, {}", dest,
                                 fmt::join(cluster_.setup().names, ", "), services()));
  }
}

std::string Node::services() const {
  const Dialect& dialect = cluster_.setup().dialect;
  return dialect.has_stores() ? "lin-kv, seq-kv, lww-kv, lin-tso and clock"
         : dialect.has_disk() ? "disk and clock"
                              : "clock";
}

void Node::use_disk(const Value& request, Instant now, Effects& effects) {
  if (!cluster_.setup().dialect.has_disk())
    return give_up(effects, "it sent a message to disk, but nodes have that service only with --storage disk");
  if (request["type"].string() == "error") return;  // some nodes answer every unexpected reply with an error
  if (Value answer = disk_.serve(request, effects); !answer.is_null())
    later_.emplace(now + kWayToService, [this, answer = std::move(answer)](Instant) { tell("disk", answer); });
}

// Returns what is wrong with a message's envelope (the fields outside its body). `src` need not be this node, because a
// node may forward a message under the name of the original sender.
std::string Node::flaw_of_envelope(const Value& message) const {
  const std::string& src = message["src"].string();
  if (!cluster_.is_node(src) && !is_client_name(src) && cluster_.service(src) == nullptr) {
    return fmt::format("\"src\" must be the node's own name, \"{}\", as given in `init`", name());
  }
  for (const auto& [field, value] : message.map()) {
    if (!cluster_.setup().dialect.allows_in_envelope(field, value))
      return fmt::format("Maelstrom does not allow the field \"{}\" outside the body", field);
  }
  return "";
}

// Delivers a node's answer to a client. It need not come from the node that the client asked: for example, that node
// may have forwarded the request to a leader.
void Node::answer(const std::string& dest, const Value& body, Effects& effects) {
  const Dialect& dialect = cluster_.setup().dialect;
  for (const auto& [number, node] : cluster_.running()) {
    const auto asked = node->asked_.find({dest, body["in_reply_to"].integer()});
    if (asked == node->asked_.end()) continue;
    const auto& [client, ticket, type, lines_before] = asked->second;
    cluster_.answers.answered(dest, type, body, dialect.flaw_of(body, type));
    effects.push_back(reply(client, ticket, dialect.outcome_of(body, type)));
    node->asked_.erase(asked);
    return;
  }
  cluster_.answers.unawaited(dest, body);
}

void Node::serve(const std::string& service, const Value& body, Instant now) {
  const Value& number = body["msg_id"];  // a reference is safe, because `reply` captures a copy
  const auto reply = [this, service, number](Value answer) {
    answer.set("in_reply_to", number);
    tell(service, std::move(answer));
  };
  if (service == "clock") {
    if (body["type"].string() == "error") return;  // some nodes answer the service's sleep_ok with an error; ignore it
    const auto time = std::chrono::duration_cast<node::Duration>(std::chrono::duration<double, std::milli>(
        body["ms"].is_double() ? body["ms"].number() : static_cast<double>(body["ms"].integer())));
    later_.emplace(now + time, [reply](Instant) { reply(Map{{"type", "sleep_ok"}}); });
    return;
  }
  const uint64_t drawn = sim::draw(cluster_.setup().seed, {static_cast<uint64_t>(number_), ++served_});
  const auto way = [this, drawn](uint64_t direction) {
    return kWayToService + cluster_.setup().delay.of(sim::draw(drawn, {direction}));
  };
  later_.emplace(now + way(0), [this, service, body, reply, drawn, way](Instant then) {
    Value answer = cluster_.service(service)->answer(name(), body, drawn);
    if (answer.is_null()) return;
    later_.emplace(then + way(1), [reply, answer = std::move(answer)](Instant) { reply(answer); });
  });
}

}  // namespace harness::maelstrom
