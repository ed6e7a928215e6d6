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
constexpr size_t kNotes = 50;
constexpr size_t kShownSiblings = 20;

List names(const std::vector<std::string>& nodes) { return List(nodes.begin(), nodes.end()); }

}  // namespace

// One read or write. Its requests are sent one after the other.
struct Dashboard::Try {
  std::string node;
  Inspector::Order order;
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
      lineup_(cluster_.hosts, cluster_.phases),
      controls_({cluster_.system, cluster_.worker, cluster_.hosts, cluster_.phases, lineup_, cluster_.why_whole,
                 cluster_.replicas}),
      watch_(cluster_.loop, cluster_.connector, cluster_.system, cluster_.hosts, lineup_,
             cluster_.phases.ping_timeout()),
      timer_(cluster_.loop, [this] { publish(); }),
      began_(cluster_.loop.now()) {
  server_.get("/", [this](const http::Request&) { return http::html(page()); });
  server_.stream("/events");
  // By this, a page that an earlier harness has sent notices that it must reload.
  server_.publish("identity", checkers::to_json(Value(server_.token())));
  if (cluster_.playground) {
    server_.post("/act", [this](const auto& request, const auto& reply) { reply(act(request)); });
    server_.post("/try", [this](const auto& request, const auto& reply) { try_value(request, reply); });
  }
  if (const Inspector* inspector = cluster_.system.traits().inspector; inspector != nullptr && cluster_.playground) {
    key_watch_ = std::make_unique<KeyWatch>(cluster_.loop, cluster_.connector, *inspector, cluster_.hosts, watch_,
                                            cluster_.replicas);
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
    controls_.offer(hosts, FaultEvent::Action::kSlowLinks);
    // Nodes get clocks of their own by being traced, which would keep a debugger away from a user's own nodes.
    if (key_watch_) controls_.offer(hosts, FaultEvent::Action::kSkewClock);
    return {};
  }
  std::vector<std::string> nodes = lineup_.nodes();
  if (auto prepared = ScenePlayer::prepare(*scene, nodes, hosts); !prepared) return prepared;
  assert(key_watch_ && "a scene runs on the built-in store");
  player_ = std::make_unique<ScenePlayer>(
      *scene, ScenePlayer::Stage{cluster_.loop, cluster_.phases.faults(), watch_, *key_watch_, std::move(nodes),
                                 std::bind_front(&Dashboard::send, this)});
  server_.get("/scene.txt", [this](const http::Request&) { return http::Answer{.body = player_->scene().text}; });
  server_.post("/next", [this](const http::Request& request, const http::Server::Reply& reply) {
    next_scene_step(std::strtoul(request.field("step").c_str(), nullptr, 10));
    reply({});
  });
  return {};
}

void Dashboard::next_scene_step(size_t shown) {
  Value last = snapshot();
  if (!player_->next(shown)) return;
  past_steps_.push_back(std::move(last));
  server_.publish("past", checkers::to_json(past_steps_));
}

std::string Dashboard::page() const {
  const std::string& title = player_ ? player_->scene().title : cluster_.title;
  const Value data = Map{{"token", server_.token()},
                         {"title", title},
                         {"whole", cluster_.why_whole},
                         {"why_not", Map(controls_.why_not().begin(), controls_.why_not().end())},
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
  follow_members();
  if (server_.listeners() == 0) return stop_polling();
  if (!resting_) watch_.begin();
  if (!resting_ && key_watch_) key_watch_->begin();
  if (!watch_.has_looked()) return;
  if (!resting_ && player_) player_->advance();
  if (std::string ranges = checkers::to_json(watch_.ranges()); ranges != shown_ranges_) {
    server_.publish("ring", ranges);
    shown_ranges_ = std::move(ranges);
  }
  server_.publish("state", checkers::to_json(snapshot()));
}

void Dashboard::follow_members() {
  lineup_.update(watch_.newest_report()["members"]);
  if (cluster_.playground && !resting_) controls_.follow_lineup();
  const auto has_not_left = [this](const Host& host) { return lineup_.membership_of(host.name) != "left"; };
  const auto nodes = static_cast<int>(std::ranges::count_if(cluster_.hosts, has_not_left));
  if (std::exchange(described_nodes_, nodes) != nodes) about_ = cluster_.about(nodes);
}

// The sides of the partition, without hosts that have no node. Empty unless it separates some nodes from others.
List Dashboard::sides() const {
  List sides;
  for (std::vector<std::string>& side : cluster_.phases.faults().sides()) {
    std::erase_if(side, [this](const std::string& name) { return !lineup_.has(name); });
    if (!side.empty()) sides.emplace_back(names(side));
  }
  return sides.size() > 1 ? sides : List();
}

Value Dashboard::snapshot() const {
  const Value& newest = watch_.newest_report();
  List nodes, links;
  for (const Host& host : cluster_.hosts) nodes.emplace_back(node(host));
  for (const auto& [one, other] : controls_.cut_links()) links.emplace_back(names({one, other}));
  const Clients& clients = cluster_.phases.clients();
  const Map siblings = watch_.siblings();
  const size_t shown = std::min(siblings.size(), kShownSiblings);
  return Map{{"about", about_},
             {"phase", state_.phase},
             {"left", state_.left ? Value(state_.left->count()) : Value()},
             {"load", clients.running()},
             {"operations", clients.counts().done()},
             {"ok", clients.counts().ok},
             {"fail", clients.counts().fail},
             {"info", clients.counts().info},
             {"detail", state_.detail},
             {"faults", cluster_.phases.faults().current()},
             {"failure", cluster_.playground ? controls_.failure() : ""},
             {"sides", sides()},
             {"cut_links", std::move(links)},
             {"programs", programs_ ? programs_->snapshot() : Value()},
             {"copies", key_watch_ ? key_watch_->snapshot() : Value()},
             {"scene", player_ ? player_->snapshot() : Value()},
             {"change", newest["change"]},
             {"shares", newest["shares"]},
             {"nodes", std::move(nodes)},
             {"siblings", Map(siblings.begin(), siblings.begin() + static_cast<std::ptrdiff_t>(shown))},
             {"conflicts", static_cast<int64_t>(siblings.size())},
             {"notes", List(notes_.begin(), notes_.end())}};
}

Map Dashboard::node(const Host& host) const {
  const Watch::Seen& seen = watch_.seen(host.name);
  Map shown{{"name", host.name},
            {"takes_part", lineup_.has(host.name)},
            {"membership", lineup_.membership_of(host.name)},
            {"answers", seen.answers},
            {"port", cluster_.system.traits().serves_outside ? Value(int64_t{host.outside_port}) : Value()},
            {"slow", controls_.is_slow(host.name)},
            {"undo", names(cluster_.phases.faults().undone_by(host.name))}};
  if (!seen.answers) return shown;  // its last report may no longer be true
  for (const auto& [name, value] : seen.report.map()) {
    if (name != "members" && name != "shares" && name != "change") shown.emplace_back(name, value);
  }
  return shown;
}

http::Answer Dashboard::act(const http::Request& request) {
  const std::string action = request.field("action");
  if (action == "start-load" || action == "stop-load") {
    switch_load(action == "start-load");
    return {};
  }
  const Controls::Done done = controls_.act(action, comma_list(request.field("nodes")));
  return done ? http::Answer{} : http::refusal(400, done.error());
}

void Dashboard::switch_load(bool on) {
  Clients& clients = cluster_.phases.clients();
  if (on == clients.running()) return;
  // Abandon pending operations not only when the load stops but also when it starts, because a client must start with
  // none.
  clients.abandon("the load was stopped");
  if (on) clients.start();
  note(on ? "the load starts" : "the load stops");
}

void Dashboard::try_value(const http::Request& request, const http::Server::Reply& reply) {
  const std::string node = request.field("node"), key = request.field("key");
  if (!key_watch_) return reply(http::refusal(400, "the dashboard cannot read or write this store's values"));
  if (!lineup_.has(node)) return reply(http::refusal(400, fmt::format("there is no node \"{}\"", node)));
  if (key.empty()) return reply(http::refusal(400, "the key is empty"));
  const auto verb = request.fields.contains("value") ? Inspector::Verb::kPut : Inspector::Verb::kGet;
  send(node, {verb, key, request.field("value"), request.field("context")},
       [reply](const Value& answer) { reply(http::json(checkers::to_json(answer))); });
}

void Dashboard::send(const std::string& node, const Inspector::Order& order, std::function<void(const Value&)> done) {
  const Host& host = *std::ranges::find(cluster_.hosts, node, &Host::name);
  auto attempt = std::make_shared<Try>();
  attempt->node = node;
  attempt->order = order;
  attempt->requests = cluster_.system.traits().inspector->requests(order);
  attempt->connection = cluster_.connector.connect(host, cluster_.system.traits().greeting, 0);
  attempt->done = std::move(done);
  attempt->began = cluster_.loop.now();
  tries_.insert(attempt);
  next_step(attempt);
}

// Passes the answer on, unless the key holds another kind of data and there is another way to read it.
void Dashboard::conclude(Try& attempt, const std::string& why_unanswered) {
  const Inspector& inspector = *cluster_.system.traits().inspector;
  Value told = Map{{"error", why_unanswered}};
  if (!attempt.replies.empty()) {
    if (const auto verb = inspector.other_read(attempt.order.verb, attempt.replies))
      return send(attempt.node, {*verb, attempt.order.key}, std::move(attempt.done));
    told = inspector.answer(attempt.order.verb, attempt.replies);
  }
  told.set("milliseconds", attempt.milliseconds);
  attempt.done(told);
}

void Dashboard::next_step(const std::shared_ptr<Try>& attempt) {
  const Request& request = attempt->requests[attempt->replies.size()];
  attempt->connection->send(request, kTryTimeout, [this, attempt](const Connection::Outcome& outcome) {
    if (attempt->replies.empty())
      attempt->milliseconds = std::chrono::duration<double, std::milli>(cluster_.loop.now() - attempt->began).count();
    if (outcome.answered) attempt->replies.push_back(outcome.reply);
    if (outcome.answered && attempt->replies.size() < attempt->requests.size()) return next_step(attempt);
    conclude(*attempt, outcome.why);
    cluster_.loop.post([attempt] {});  // keeps the connection alive until this callback has returned
    tries_.erase(attempt);
  });
}

}  // namespace harness
