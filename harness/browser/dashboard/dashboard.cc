#include "harness/browser/dashboard/dashboard.h"

#include <event2/event.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/base/comma_list.h"
#include "harness/browser/dashboard/key_watch.h"
#include "harness/browser/dashboard/programs.h"
#include "harness/browser/dashboard/scene_player.h"
#include "harness/hosts/kind.h"
#include "harness/pages/page.h"
#include "nemesis/action.h"

namespace harness {

using checkers::List;
using checkers::Map;
using checkers::Value;
using nemesis::FaultEvent;

namespace {

constexpr std::chrono::milliseconds kPublishInterval{100}, kSocketsInterval{10};
constexpr std::chrono::milliseconds kLastWords{300};     // how long to wait for the last events to be sent
constexpr std::chrono::milliseconds kTryTimeout{3'000};  // longer than a node's timeout
// What the buttons for clocks and links do. The skew is long enough to write by hand meanwhile.
constexpr std::chrono::milliseconds kButtonSkew{60'000}, kButtonDelay{200};
constexpr size_t kNotes = 50;
constexpr size_t kShownSiblings = 20;

List names(const std::vector<std::string>& nodes) { return List(nodes.begin(), nodes.end()); }

}  // namespace

// One read or write. Its requests are sent one after the other.
struct Dashboard::Try {
  Inspector::Verb verb = Inspector::Verb::kGet;
  std::unique_ptr<Connection> connection;
  std::vector<Request> requests;
  std::vector<Reply> replies;
  std::function<void(const Value&)> done;
  SteadyClock::time_point began;
  double milliseconds = 0;  // the latency of the first request
};

Dashboard::Dashboard(Cluster cluster, http::Listener listener)
    : cluster_(std::move(cluster)),
      own_sockets_(cluster_.sockets == nullptr ? std::make_unique<EventLoop>() : nullptr),
      poll_timer_(cluster_.loop, [this] { poll_sockets(); }),
      server_(own_sockets_ ? own_sockets_->base() : cluster_.sockets->base(), std::move(listener)),
      watch_(cluster_.loop, cluster_.connector, cluster_.system, cluster_.hosts, cluster_.phases.ping_timeout()),
      timer_(cluster_.loop, [this] { publish(); }),
      began_(cluster_.loop.now()) {
  server_.get("/", [this](const http::Request&) { return http::html(page()); });
  server_.stream("/events");
  if (cluster_.playground) {
    server_.post("/act", [this](const auto& request, const auto& reply) { act(request, reply); });
    server_.post("/try", [this](const auto& request, const auto& reply) { try_value(request, reply); });
  }
  if (const Inspector* inspector = cluster_.system.traits().inspector; inspector != nullptr && cluster_.playground) {
    key_watch_ =
        std::make_unique<KeyWatch>(cluster_.loop, cluster_.connector, *inspector, cluster_.hosts, cluster_.replicas);
    server_.post("/watch", [this](const http::Request& request, const http::Server::Reply& reply) {
      if (!player_) key_watch_->choose(request.field("key"));
      reply({});
    });
  }
  if (cluster_.programs != nullptr) {
    programs_ = std::make_unique<ProgramWatch>(cluster_.loop, *cluster_.programs);
    server_.post("/request", [this](const http::Request& request, const http::Server::Reply& reply) {
      const auto sent = programs_->request(request.field("node"), request.field("body"));
      reply(sent ? http::Answer{} : http::refusal(400, sent.error()));
    });
  }
  if (own_sockets_) poll_timer_.arm(kSocketsInterval);
  timer_.arm(kPublishInterval);
}

std::expected<void, std::string> Dashboard::prepare(Hosts& hosts, const std::optional<Scene>& scene) {
  if (!scene) {
    const auto offer = [&](FaultEvent::Action action) {
      const auto prepared = hosts.prepare(action);
      why_not_[std::string(to_string(action))] = prepared ? "" : prepared.error();
    };
    offer(FaultEvent::Action::kSlowLinks);
    // Nodes get clocks of their own by being traced, which would keep a debugger away from a user's own nodes.
    if (key_watch_) offer(FaultEvent::Action::kSkewClock);
    return {};
  }
  std::vector<std::string> nodes;
  for (const Host& host : cluster_.hosts) {
    if (cluster_.phases.roster().has(host.name)) nodes.push_back(host.name);
  }
  if (auto prepared = ScenePlayer::prepare(*scene, nodes, hosts); !prepared) return prepared;
  assert(key_watch_ && "a scene runs on the built-in store");
  player_ = std::make_unique<ScenePlayer>(
      *scene, ScenePlayer::Stage{cluster_.loop, cluster_.phases.faults(), watch_, *key_watch_, std::move(nodes),
                                 std::bind_front(&Dashboard::send, this)});
  server_.get("/scene.txt", [this](const http::Request&) { return http::Answer{.body = player_->scene().text}; });
  server_.post("/next", [this](const http::Request& request, const http::Server::Reply& reply) {
    player_->next(std::strtoul(request.field("step").c_str(), nullptr, 10));
    reply({});
  });
  return {};
}

std::string Dashboard::page() const {
  const std::string& title = player_ ? player_->scene().title : cluster_.title;
  const Value data = Map{{"token", server_.token()},
                         {"title", title},
                         {"about", cluster_.about},
                         {"whole", cluster_.why_whole},
                         {"why_not", Map(why_not_.begin(), why_not_.end())},
                         {"workload", cluster_.workload},
                         {"replicas", cluster_.replicas},
                         {"programs", cluster_.programs != nullptr},
                         {"playground", cluster_.playground},
                         {"members", cluster_.system.traits().membership != nullptr},
                         {"inspected", cluster_.system.traits().inspector != nullptr},
                         {"values", key_watch_ != nullptr}};
  return web::page(title, player_ ? "scene" : "dashboard", checkers::to_json(data));
}

void Dashboard::poll_sockets() {
  poll_timer_.arm(kSocketsInterval);
  event_base_loop(own_sockets_->base(), EVLOOP_NONBLOCK);
}

Dashboard::~Dashboard() {
  for (const auto& attempt : tries_) attempt->connection->cancel();
  timer_.disarm();
  rest();
  server_.say_goodbye();
  cluster_.loop.run_until([this] { return server_.sent(); }, cluster_.loop.now() + kLastWords);
}

void Dashboard::note(const std::string& text) {
  const double seconds = std::chrono::duration<double>(cluster_.loop.now() - began_).count();
  notes_.emplace_back(Map{{"seconds", seconds}, {"text", text}});
  if (notes_.size() > kNotes) notes_.pop_front();
}

void Dashboard::rest() {
  resting_ = true;
  stop_polling();
}

void Dashboard::stop_polling() {
  watch_.end();
  if (key_watch_) key_watch_->end();
}

void Dashboard::show_now(const Progress::State& state) {
  show(state);
  publish();
  cluster_.loop.run_until([this] { return server_.sent(); }, cluster_.loop.now() + kLastWords);
}

void Dashboard::publish() {
  timer_.arm(kPublishInterval);
  if (programs_) programs_->read_logs([this](const std::string& text) { note(text); });
  if (server_.listeners() == 0) return stop_polling();
  if (!resting_) watch_.begin();
  if (!resting_ && key_watch_) key_watch_->begin();
  if (!watch_.has_looked()) return;
  if (!resting_ && player_) player_->advance();
  if (std::string ranges = checkers::to_json(watch_.ranges()); ranges != shown_ranges_) {
    server_.publish("ring", ranges);
    shown_ranges_ = std::move(ranges);
  }
  server_.publish("state", snapshot());
}

std::string Dashboard::snapshot() const {
  Value newest;  // the node report with the newest routing table, which lists the members
  List nodes;
  for (const Host& host : cluster_.hosts) {
    const Value& report = watch_.seen(host.name).report;
    if (newest.is_null() || report["table"].integer() > newest["table"].integer()) newest = report;
    nodes.emplace_back(node(host));
  }
  List sides, links;
  for (const auto& [one, other] : cut_links_) links.emplace_back(names({one, other}));
  for (const auto& side : cluster_.phases.faults().sides()) sides.emplace_back(names(side));
  const Clients& clients = cluster_.phases.clients();
  const Map siblings = watch_.siblings();
  const size_t shown = std::min(siblings.size(), kShownSiblings);
  return checkers::to_json(
      Map{{"phase", state_.phase},
          {"left", state_.left ? Value(state_.left->count()) : Value()},
          {"load", clients.running()},
          {"operations", clients.counts().done()},
          {"ok", clients.counts().ok},
          {"fail", clients.counts().fail},
          {"info", clients.counts().info},
          {"detail", state_.detail},
          {"faults", cluster_.phases.faults().current()},
          {"sides", std::move(sides)},
          {"cut_links", std::move(links)},
          {"programs", programs_ ? programs_->snapshot() : Value()},
          {"copies", key_watch_ ? key_watch_->snapshot() : Value()},
          {"scene", player_ ? player_->snapshot() : Value()},
          {"change", newest["change"]},
          {"members", newest["members"]},
          {"shares", newest["shares"]},
          {"nodes", std::move(nodes)},
          {"siblings", Map(siblings.begin(), siblings.begin() + static_cast<std::ptrdiff_t>(shown))},
          {"conflicts", static_cast<int64_t>(siblings.size())},
          {"notes", List(notes_.begin(), notes_.end())}});
}

Map Dashboard::node(const Host& host) const {
  const Watch::Seen& seen = watch_.seen(host.name);
  Map shown{{"name", host.name},
            {"takes_part", cluster_.phases.roster().has(host.name)},
            {"answers", seen.answers},
            {"port", cluster_.system.traits().serves_outside ? Value(int64_t{host.outside_port}) : Value()},
            {"slow", slow_.contains(host.name)},
            {"undo", names(cluster_.phases.faults().undone_by(host.name))}};
  for (const auto& [name, value] : seen.report.map()) {
    if (name != "members" && name != "shares" && name != "change") shown.emplace_back(name, value);
  }
  return shown;
}

void Dashboard::act(const http::Request& request, const http::Server::Reply& reply) {
  if (request.field("action") == "join") return add_node(reply);
  if (request.field("action") == "start-load" || request.field("action") == "stop-load")
    return reply(switch_load(request.field("action") == "start-load"));
  if (request.field("action") == "cut-link" || request.field("action") == "restore-link")
    return reply(switch_link(comma_list(request.field("nodes")), request.field("action") == "cut-link"));
  if (request.field("action") == "slow-down" || request.field("action") == "speed-up")
    return reply(switch_slow_links(request.field("nodes"), request.field("action") == "slow-down"));
  if (request.field("action") == "undo-all" || request.field("action") == "fast-links") slow_.clear();
  if (request.field("action") == "undo-all" || request.field("action") == "heal") cut_links_.clear();
  if (request.field("action") == "undo-all") {
    cluster_.phases.faults().undo_all();
    return reply({.body = "all faults are undone\n"});
  }
  const auto fault = fault_of(request);
  if (!fault) return reply(http::refusal(400, fault.error()));
  Faults& faults = cluster_.phases.faults();
  faults.begin(*fault);
  // A killed node is no longer paused.
  if (fault->action == FaultEvent::Action::kKill || fault->action == FaultEvent::Action::kLoseDisk) {
    FaultEvent resume = *fault;
    resume.action = FaultEvent::Action::kResume;
    std::erase_if(resume.nodes, [&faults](const std::string& node) {
      const std::vector<std::string> undo = faults.undone_by(node);
      return std::find(undo.begin(), undo.end(), "resume") == undo.end();
    });
    if (!resume.nodes.empty()) faults.begin(resume);
  }
  reply({.body = to_text(*fault) + "\n"});
}

http::Answer Dashboard::switch_link(const std::vector<std::string>& ends, bool off) {
  const auto is_node = [this](const std::string& name) { return cluster_.phases.roster().has(name); };
  if (ends.size() != 2 || ends[0] == ends[1] || !std::ranges::all_of(ends, is_node))
    return http::refusal(400, "a link needs two different nodes");
  if (!cluster_.why_whole.empty()) return http::refusal(400, cluster_.why_whole);
  const std::pair<std::string, std::string> link = std::minmax(ends[0], ends[1]);
  cut_links_.erase(link);
  if (off) cut_links_.insert(link);
  cluster_.phases.faults().begin(cut({}, off));
  return {.body = fmt::format("the link between {} and {} is {}\n", ends[0], ends[1], off ? "cut" : "restored")};
}

// Delays all messages between `node` and the other nodes, or ends that.
http::Answer Dashboard::switch_slow_links(const std::string& node, bool slow) {
  if (std::ranges::count(cluster_.hosts, node, &Host::name) == 0)
    return http::refusal(400, fmt::format("there is no node \"{}\"", node));
  if (const std::string& why = why_not_["slow-links"]; !why.empty()) return http::refusal(400, why);
  slow_.erase(node);
  if (slow) slow_.insert(node);
  FaultEvent fault =
      nemesis::event_of({}, slow_.empty() ? FaultEvent::Action::kFastLinks : FaultEvent::Action::kSlowLinks);
  if (!slow_.empty()) fault.delay = kButtonDelay;
  for (const Host& from : cluster_.hosts) {
    for (const Host& to : cluster_.hosts) {
      if (from.name != to.name && (slow_.contains(from.name) || slow_.contains(to.name)))
        fault.cuts.push_back({from.name, to.name});
    }
  }
  cluster_.phases.faults().begin(fault);
  return {.body = slow ? fmt::format("messages from and to {} take {} ms longer\n", node, kButtonDelay.count())
                       : fmt::format("{} is no longer slowed down\n", node)};
}

http::Answer Dashboard::switch_load(bool on) {
  Clients& clients = cluster_.phases.clients();
  if (on != clients.running()) {
    // Abandon pending operations not only when the load stops but also when it starts, because a client must start with
    // none.
    clients.abandon("the load was stopped");
    if (on) clients.start();
    note(on ? "the load starts" : "the load stops");
  }
  return {.body = on ? "the clients are running\n" : "the clients have stopped\n"};
}

// Parses the fault that an HTTP request asks for. It accepts:
// - the actions of a fault schedule that take only nodes as operands, or no operands;
// - "skew-clock", which sets the clocks of the named nodes ahead by kButtonSkew;
// - "cut-off" and "reconnect", which move the named nodes out of or back into the network. The page sends these instead
// of a whole partition, because its view of the current partition may be out of date.
std::expected<FaultEvent, std::string> Dashboard::fault_of(const http::Request& request) const {
  using Operands = nemesis::Action::Operands;
  std::string name = request.field("action");
  const bool reconnects = name == "reconnect";
  const bool cuts = name == "cut-off" || reconnects;
  if (cuts) name = "partition";
  const nemesis::Action* action = nemesis::find_action(name);
  if (action == nullptr) return std::unexpected(fmt::format("there is no action \"{}\"", name));
  FaultEvent fault = nemesis::event_of({}, action->id, comma_list(request.field("nodes")));
  const auto offered = why_not_.find(name);
  if (offered != why_not_.end() && !offered->second.empty()) return std::unexpected(offered->second);
  const bool skews = action->id == FaultEvent::Action::kSkewClock && offered != why_not_.end();
  if (skews) fault.clock_skew = kButtonSkew;
  for (const std::string& node : fault.nodes) {
    if (std::ranges::count(cluster_.hosts, node, &Host::name) == 0)
      return std::unexpected(fmt::format("there is no node \"{}\"", node));
  }
  const bool changes = nemesis::changes_members(action->id);
  const bool takes_nodes = action->operands == Operands::kNodes || changes || cuts || skews;
  const bool whole = action->operands == Operands::kNone && !action->by_runner;
  if (!kRealHosts.why_not(action->id).empty() || !(takes_nodes || whole))
    return std::unexpected(fmt::format("{} is not available from the dashboard", name));
  if (takes_nodes == fault.nodes.empty())
    return std::unexpected(fmt::format("{} {}", name, takes_nodes ? "needs nodes" : "does not take any nodes"));
  if (changes && cluster_.system.traits().membership == nullptr)
    return std::unexpected(fmt::format("nodes of {} cannot join or leave", cluster_.system.name()));
  if (cuts && !cluster_.why_whole.empty()) return std::unexpected(cluster_.why_whole);
  return cuts ? cut(fault.nodes, !reconnects) : fault;
}

// Returns the network partition that results from cutting off `nodes` (or reconnecting them, if `off` is false). All
// cut-off nodes form one side. Links that were cut one by one stay cut.
FaultEvent Dashboard::cut(const std::vector<std::string>& nodes, bool off) const {
  const auto sides = cluster_.phases.faults().sides();
  std::vector<std::string> side = sides.size() == 2 ? sides.back() : std::vector<std::string>();
  std::erase_if(
      side, [&nodes](const std::string& node) { return std::find(nodes.begin(), nodes.end(), node) != nodes.end(); });
  if (off) side.insert(side.end(), nodes.begin(), nodes.end());
  if (side.empty() && cut_links_.empty()) return nemesis::event_of({}, FaultEvent::Action::kHeal, {});
  FaultEvent fault;
  fault.action = FaultEvent::Action::kPartition;
  fault.shape = "by hand";
  fault.sides.resize(2);
  const auto on_side = [&side](const Host& host) {
    return std::find(side.begin(), side.end(), host.name) != side.end();
  };
  for (const Host& from : cluster_.hosts) {
    if (cluster_.phases.roster().has(from.name)) fault.sides[on_side(from)].push_back(from.name);
    for (const Host& to : cluster_.hosts) {
      if (on_side(from) != on_side(to) || cut_links_.contains(std::minmax(from.name, to.name)))
        fault.cuts.push_back({from.name, to.name});
    }
  }
  if (side.empty()) fault.sides.clear();
  return fault;
}

// Starts a new node on an unused host. Wipes the host's disk first, because it may still hold the data of a former
// node.
void Dashboard::add_node(const http::Server::Reply& reply) {
  const Faults& faults = cluster_.phases.faults();
  const auto first = cluster_.hosts.end() - static_cast<std::ptrdiff_t>(cluster_.phases.spares());
  const auto free = std::find_if(first, cluster_.hosts.end(), [&](const Host& host) {
    return !cluster_.phases.roster().has(host.name) && !faults.changing(host.name) && cleared_.count(host.name) == 0;
  });
  if (free == cluster_.hosts.end()) {
    return reply(http::refusal(
        409, fmt::format("no node can be added, because all {} hosts are in use; restart with a larger --nodes",
                         cluster_.hosts.size())));
  }
  const FaultEvent join = nemesis::event_of({}, FaultEvent::Action::kJoin, {free->name});
  reply({.body = to_text(join) + "\n"});
  cleared_.insert(free->name);
  cluster_.worker.run(
      [node = free->name](Hosts& hosts) { (void)hosts.apply_to(FaultEvent::Action::kLoseDisk, {node}); },
      [this, join] {
        cleared_.erase(join.nodes.front());
        cluster_.phases.faults().begin(join);
      });
}

void Dashboard::try_value(const http::Request& request, const http::Server::Reply& reply) {
  const std::string node = request.field("node"), key = request.field("key");
  if (!key_watch_) return reply(http::refusal(400, "the dashboard cannot read or write this store's values"));
  if (std::ranges::count(cluster_.hosts, node, &Host::name) == 0)
    return reply(http::refusal(400, fmt::format("there is no node \"{}\"", node)));
  if (key.empty()) return reply(http::refusal(400, "the key is empty"));
  const auto verb = request.fields.contains("value") ? Inspector::Verb::kPut : Inspector::Verb::kGet;
  send(node, {verb, key, request.field("value"), request.field("context")},
       [reply](const Value& answer) { reply(http::json(checkers::to_json(answer))); });
}

void Dashboard::send(const std::string& node, const Inspector::Order& order, std::function<void(const Value&)> done) {
  const Host& host = *std::ranges::find(cluster_.hosts, node, &Host::name);
  auto attempt = std::make_shared<Try>();
  attempt->verb = order.verb;
  attempt->requests = cluster_.system.traits().inspector->requests(order);
  attempt->connection = cluster_.connector.connect(host, cluster_.system.traits().greeting, 0);
  attempt->done = std::move(done);
  attempt->began = cluster_.loop.now();
  tries_.insert(attempt);
  next_step(attempt);
}

void Dashboard::next_step(const std::shared_ptr<Try>& attempt) {
  const Request& request = attempt->requests[attempt->replies.size()];
  attempt->connection->send(request, kTryTimeout, [this, attempt](const Connection::Outcome& outcome) {
    if (attempt->replies.empty())
      attempt->milliseconds = std::chrono::duration<double, std::milli>(cluster_.loop.now() - attempt->began).count();
    if (outcome.answered) attempt->replies.push_back(outcome.reply);
    if (outcome.answered && attempt->replies.size() < attempt->requests.size()) return next_step(attempt);
    Value told = attempt->replies.empty() ? Value(Map{{"error", outcome.why}})
                                          : cluster_.system.traits().inspector->answer(attempt->verb, attempt->replies);
    told.set("milliseconds", attempt->milliseconds);
    attempt->done(told);
    cluster_.loop.post([attempt] {});  // keeps the connection alive until this callback has returned
    tries_.erase(attempt);
  });
}

}  // namespace harness
