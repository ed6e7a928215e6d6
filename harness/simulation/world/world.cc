#include "harness/simulation/world/world.h"

#include <algorithm>
#include <array>
#include <cassert>
#include <span>

#include "harness/base/random.h"
#include "node/base/contains.h"
#include "node/base/hash.h"
#include "node/testing/runtime_hooks.h"
#include "node/wire/message.h"

namespace harness::sim {

using node::Effect;
using node::hash64;
using node::Input;

namespace {

enum WorldPurpose : uint64_t { kNetwork = 100, kLife, kSync, kCrash, kLinkBreaks, kLinkReturns };

uint64_t hash_of(const Words& words) {
  uint64_t hash = words.size();
  for (const std::string& word : words) hash = mix(hash ^ fingerprint(word));
  return hash;
}

// The interval at which a node retries a broken link (node/runtime/peer_link.h).
constexpr Duration kRetryLink = std::chrono::milliseconds(200);

constexpr std::array kKinds = {"start", "stored",    "request",        "client-gone", "refused",    "message",
                               "link",  "persisted", "persist-failed", "alarm",       "client-came"};
static_assert(kKinds.size() == std::variant_size_v<node::Input>);

const auto kHashOfKind = [] {
  std::array<uint64_t, node::kUnknownKind + 1> hashes{};
  for (size_t kind = 0; kind < hashes.size(); ++kind) hashes[kind] = hash64(node::kind_name(kind));
  return hashes;
}();

class Core : public Program {
 public:
  explicit Core(const node::Options& options) : node_(options) {}
  node::Effects step(Instant now, node::WallTime wall, Input&& input) override {
    return node_.step(now, wall, std::move(input));
  }
  std::string type_of(const node::Packet& packet) const override {
    return std::string(node::kind_name(node::kind_number(packet)));
  }

 private:
  node::Node node_;
};

std::vector<std::string> names_of(const std::vector<node::Options>& nodes) {
  std::vector<std::string> names;
  for (const node::Options& options : nodes) names.push_back(options.name);
  return names;
}

}  // namespace

World::World(const WorldSetup& setup, std::vector<node::Options> nodes)
    : setup_(setup),
      network_(draw(setup.seed, {kNetwork}), setup.network, nodes.size()),
      machines_(nodes.size()),
      audit_(disk_of(), on_broken(), names_of(nodes)),
      quorums_(disk_of(), on_broken(), names_of(nodes)),
      steady_(disk_of(), on_broken(), names_of(nodes), quorums_) {
  if (setup.budget) budget_.emplace(*setup.budget, size());
  for (int node = 0; node < size(); ++node) {
    configure(node, std::move(nodes[static_cast<size_t>(node)]));
  }
}

Audit::DiskOf World::disk_of() const {
  return [this](int node) -> const Disk& { return machine(node).disk; };
}

Audit::Broke World::on_broken() {
  return [this](int node, const std::string& rule) { broke(node, rule); };
}

void World::configure(int node, node::Options options, MakeProgram program) {
  node_of_name_[options.name] = node;
  if (!options.address.empty()) node_of_name_[options.address] = node;
  for (const node::Peer& peer : options.peers) {
    if (peer.name == options.name) node_of_name_[peer.address] = node;
  }
  machine(node).options = std::move(options);
  machine(node).make = std::move(program);
}

// ---- Clients

World::Ticket World::submit(int node, Words words, ClientId client, OnReply reply, uint64_t cause) {
  const Ticket ticket = answered_.size();
  answered_.push_back(false);
  queue_.note("submit", {ticket, static_cast<uint64_t>(node), hash_of(words)});
  if (!running(node)) {
    reply(nullptr);  // connection refused
    return ticket;
  }
  if (budget_) budget_->on_request();
  auto before =
      setup_.audited ? steady_.on_request(words, machine(node).clock.monotonic(now())) : SteadyCluster::Before();
  questions_.emplace_hint(questions_.end(), ticket, Question{node, client, std::move(reply), words, std::move(before)});
  input(node, node::ClientRequest{client, ticket, std::move(words)}, cause);
  return ticket;
}

void World::hang_up(int node, ClientId client) {
  std::erase_if(questions_, [&](const auto& each) { return each.second.node == node && each.second.client == client; });
  if (!running(node)) return;
  // Tell the node in a separate event that its client is gone. A direct call could re-enter the node while the effects
  // of its last step are still being carried out.
  schedule(now(), Event::Kind::kGone, node).number = client;
}

void World::answer(int node, const node::Reply& reply) {
  queue_.note("reply", {reply.ticket, fingerprint(reply.resp)});
  if (reply.ticket >= answered_.size()) return broke(node, "answered a request that was never sent");
  if (answered_[reply.ticket]) return broke(node, "answered a request twice");
  answered_[reply.ticket] = true;
  auto question = questions_.find(reply.ticket);
  if (question == questions_.end()) return;  // the client has hung up
  const OnReply tell = std::move(question->second.reply);
  if (const Question& asked = question->second; setup_.audited) {
    const Machine& m = machine(node);
    if (m.clock.monotonic(now()) - m.started < 2 * m.options.heartbeat_interval)
      audit_.on_early_answer(node, reply.resp);
    quorums_.on_answer(node, asked.words, reply.resp);
    steady_.on_answer(node, asked.words, reply.resp, asked.before, machine(node).clock.monotonic(now()));
  }
  questions_.erase(question);
  tell(&reply.resp);
}

// ---- Faults

void World::crash(int node) {
  Machine& m = machine(node);
  if (m.core == nullptr) return;
  queue_.note("crash", {static_cast<uint64_t>(node)});
  if (m.server != nullptr) m.server->node_ends();
  m.core.reset();
  m.paused = false;
  m.sockets.clear();
  narrow_links_.disconnect(node);
  m.disk.lose_power(draw(setup_.seed, {kCrash, static_cast<uint64_t>(node), m.starts}));
  std::vector<OnReply> broken;
  for (auto question = questions_.begin(); question != questions_.end();) {
    if (question->second.node == node) {
      broken.push_back(std::move(question->second.reply));
      question = questions_.erase(question);
    } else {
      ++question;
    }
  }
  for (int other = 0; other < size(); ++other) {
    const bool linked = running(other) && machine(other).links.index(name_of(node)) != node::Directory::kNobody;
    if (linked) link_changes(other, node, false);
  }
  for (const OnReply& tell : broken) tell(nullptr);
}

void World::start(int node) {
  Machine& m = machine(node);
  if (m.core != nullptr || (m.options.peers.empty() && m.options.join.empty())) return;
  ++m.starts;
  m.started = m.clock.monotonic(now());
  m.links = {};
  m.broken_links.clear();
  m.last_persist = 0;
  m.exit_code.reset();
  m.core = m.make ? m.make() : std::make_unique<Core>(m.options);
  if (write_changes_) m.changes.emplace(m.options);
  const node::RuntimeHooks hooks(m.options.bug);
  uint64_t birth = m.starts;  // seeds the node's actor id, its id in version vectors
  hooks.reuse_actor(birth);
  const auto bits = [&](uint64_t half) { return draw(setup_.seed, {kLife, static_cast<uint64_t>(node), birth, half}); };
  if (!hooks.skips_sync_at_start()) m.disk.sync_found();
  queue_.note("start", {static_cast<uint64_t>(node)});
  const uint64_t high = bits(0);
  const uint64_t low = bits(1);
  quorums_.on_start(m.options);
  steady_.on_start(m.options);
  step(node, node::Start{{high, low}, m.disk.image()}, 0);
  for (int other = 0; other < size(); ++other) {
    if (machine(other).broken_links.count(node) > 0) link_changes(other, node, true);
  }
}

void World::replace_disk(int node, const std::vector<StoredItem>& image, bool lost) {
  machine(node).disk.replace(image);
  steady_.on_replaced_disk();
  if (!lost) return;
  audit_.on_lost_disk();
  quorums_.on_lost_disk();
}

void World::put_back_disk(int node) {
  machine(node).disk.put_back_image();
  audit_.on_lost_disk();
  quorums_.on_old_disk(node);
  steady_.on_replaced_disk();
}

void World::pause(int node) {
  Machine& m = machine(node);
  m.paused = true;
  if (m.core != nullptr) m.core->pause(true);
}

void World::resume(int node) {
  Machine& m = machine(node);
  m.paused = false;
  if (m.core != nullptr) m.core->pause(false);
  std::vector<std::pair<Input, uint64_t>> arrived;
  arrived.swap(m.sockets);
  if (budget_) budget_->on_resume(arrived.size());
  for (auto& [waiting, cause] : arrived) input(node, std::move(waiting), cause);
}

void World::set_alarm(int node, Instant at) {
  Machine& m = machine(node);
  m.alarm_at = at;
  schedule(m.clock.when(at), Event::Kind::kAlarm, node).number = ++m.alarm;
}

// An alarm that was set by the old speed comes somewhat early or late, which does no harm. It would be far off only if
// the clock almost stood still, or if one of the two speeds is a multiple of the true one.
void World::set_drift(int node, int64_t millionths) {
  constexpr int64_t kHalfSpeed = -500'000, kDoubleSpeed = 1'000'000;
  Machine& m = machine(node);
  const bool is_far_off = m.clock.drift() < kHalfSpeed || std::max(m.clock.drift(), millionths) >= kDoubleSpeed;
  m.clock.set_drift(now(), millionths);
  if (is_far_off && m.core != nullptr) set_alarm(node, std::max(m.alarm_at, m.clock.monotonic(now())));
}

void World::release_disk(int node) {
  machine(node).disk.hold(false);
  sync(node);
}

void World::slow_down_disk(int node, int factor, Duration delay) {
  Machine& m = machine(node);
  const bool faster = factor < m.disk.slowness() || delay < m.disk.delay();
  m.disk.slow_down(factor, delay);
  // A sync that is already running restarts at the faster speed.
  if (faster && m.core != nullptr && m.disk.batch() > 0) await_sync(node);
}

void World::fail_disk(int node, std::string reason) {
  Machine& m = machine(node);
  const uint64_t from = m.disk.first_pending();
  m.disk.crash(0);
  input(node, node::PersistFailed{from == 0 ? m.last_persist + 1 : from, std::move(reason)});
}

// ---- Events

World::Event& World::schedule(Instant at, Event::Kind kind, int node) {
  if (free_events_.empty()) free_events_.push_back(&events_.emplace_back(*this));
  Event& event = *free_events_.back();
  free_events_.pop_back();
  event.kind = kind;
  event.node = node;
  event.starts = machine(node).starts;
  queue_.schedule(at, event);
  return event;
}

void World::Event::happen() {
  if (world.budget_ && kind == Kind::kDeliver) world.budget_->on_arrival(packet.size(), depth);
  world.handle(*this);
  if (!packet.empty()) node::Packet().swap(packet);  // frees a message that was not delivered
  world.free_events_.push_back(this);
}

void World::handle(Event& event) {
  Machine& m = machine(event.node);
  if (m.core == nullptr || m.starts != event.starts) return;
  switch (event.kind) {
    case Event::Kind::kDeliver: {
      const Machine& sender = machine(event.from);
      if (sender.core == nullptr || sender.starts != event.from_starts) return;
      if (network_.is_cut(event.from, event.node)) {
        ++cut_messages_;
        return;
      }
      arriving_ = &event;
      input(event.node, node::PeerMessage{std::move(event.packet)}, event.cause);
      arriving_ = nullptr;
      return;
    }
    case Event::Kind::kLinkBroken:
      if (network_.is_cut(event.from, event.node)) return;  // a partition hides the broken connection from the node
      m.broken_links.insert(event.from);
      if (running(event.from)) link_changes(event.node, event.from, true);  // the peer has already restarted
      return input(event.node, node::LinkChanged{name_of(event.from), false});
    case Event::Kind::kLinkUp:
      if (!running(event.from) || m.broken_links.count(event.from) == 0) return;
      if (network_.is_cut(event.from, event.node) || network_.is_cut(event.node, event.from)) {
        return link_changes(event.node, event.from, true);
      }
      m.broken_links.erase(event.from);
      return input(event.node, node::LinkChanged{name_of(event.from), true});
    case Event::Kind::kAlarm:
      if (event.number == m.alarm) input(event.node, node::Alarm{});
      return;
    case Event::Kind::kSynced:
      if (event.number != m.syncs || m.disk.batch() == 0) return;  // the sync was rescheduled or has failed
      if (!m.disk.broken().empty()) {
        m.disk.count_lost(m.disk.batch());
        return fail_disk(event.node, m.disk.broken());
      }
      return m.server != nullptr ? m.server->batch_is_due() : batch_is_durable(event.node, event.cause);
    case Event::Kind::kGone:
      return input(event.node, node::ClientGone{event.number});
  }
}

void World::batch_is_durable(int node, uint64_t cause) {
  const uint64_t through = machine(node).disk.finish_sync();
  quorums_.on_synced(node, through);
  input(node, node::Persisted{through}, cause);
  sync(node);
}

uint64_t World::draw_now(uint64_t purpose, int node) const {
  return draw(setup_.seed, {purpose, static_cast<uint64_t>(node), static_cast<uint64_t>(now().count())});
}

// ---- One step of one node

void World::input(int node, Input&& input, uint64_t cause) {
  Machine& m = machine(node);
  if (m.core == nullptr || over_budget_) return;
  if (m.paused) {
    m.sockets.emplace_back(std::move(input), cause);
  } else {
    step(node, std::move(input), cause);
  }
}

void World::step(int node, Input&& input, uint64_t cause) {
  Machine& m = machine(node);
  ++events_done_;
  const Instant shown = m.clock.monotonic(now());
  if (m.core->is_hashed(shown, input)) {
    queue_.note(kKinds[input.index()], {static_cast<uint64_t>(node), static_cast<uint64_t>(now().count())});
  }
  if (m.changes) m.changes->before(now(), input);
  node::Effects effects = m.core->step(shown, m.clock.wall(now()), std::move(input));
  if (m.changes) {
    m.changes->after(now(), effects);
    if (!m.changes->bytes().empty()) write_changes_(node, m.changes->bytes());
    m.changes->bytes().clear();
  }
  if (budget_) budget_->on_events(1 + m.core->take_unseen_messages());
  take(node, std::move(effects), cause);
  check_budget(node);
}

void World::check_budget(int node) {
  if (!budget_ || over_budget_) return;
  std::string what = budget_->check(now());
  if (what.empty()) return;
  what += ". That was " + std::to_string(now() / std::chrono::milliseconds(1)) + " ms after the nodes were started";
  what += arriving_ == nullptr ? ", in a step of " + name_of(node)
                               : ", when " + name_of(node) + " received a message from " + name_of(arriving_->from);
  over_budget_ = OverBudget{node, std::move(what)};
}

void World::take(int node, node::Effects effects, uint64_t cause) {
  const uint64_t before = std::exchange(cause_, cause);
  carry_out(node, std::move(effects));
  cause_ = before;
}

void World::carry_out(int node, node::Effects effects) {
  Machine& m = machine(node);
  const uint64_t starts = m.starts;
  std::optional<node::Halt> halt;
  for (Effect& effect : effects) {
    if (auto* message = std::get_if<node::Send>(&effect)) {
      send(node, *message);
    } else if (auto* reply = std::get_if<node::Reply>(&effect)) {
      answer(node, *reply);
      if (m.core == nullptr || m.starts != starts) return;  // the reply's callback has killed the node
    } else if (auto* persist = std::get_if<node::Persist>(&effect)) {
      const uint64_t value_hash = persist->value ? fingerprint(*persist->value) : 0;
      queue_.note("persist", {persist->number, fingerprint(persist->key), value_hash});
      if (persist->number != ++m.last_persist) broke(node, "skipped a sequence number in its writes to disk");
      if (setup_.audited) {
        audit_.on_persist(node, *persist, value_hash);
        quorums_.on_persist(node, *persist);
      }
      if (disk_watcher_) disk_watcher_(*persist);
      m.disk.write(std::move(*persist));
    } else if (auto* links = std::get_if<node::Links>(&effect)) {
      m.links = {};
      for (const auto& link : links->to) m.links.add(link.first);
    } else if (auto* alarm = std::get_if<node::SetAlarm>(&effect)) {
      set_alarm(node, alarm->at);
    } else if (auto* end = std::get_if<node::Halt>(&effect)) {
      halt = std::move(*end);
    } else if (auto* line = std::get_if<node::LogLine>(&effect); line != nullptr && write_line_) {
      write_line_(node, line->text);
    }
  }
  if (halt) {
    crash(node);
    m.exit_code = halt->code;
    if (on_halt_) on_halt_(node, *halt);
  } else {
    sync(node);
  }
}

uint64_t World::identity_of(int from, int to, size_t kind, uint64_t cause) {
  const uint64_t way = static_cast<uint64_t>(from) << 32 | static_cast<uint64_t>(to);
  const uint64_t moment = cause == 0 ? static_cast<uint64_t>(now().count()) : 0;
  const uint64_t identity = draw(cause, {way, moment, kHashOfKind[kind]});
  if (cause == 0) return draw(identity, {occurrence_now(identity)});
  // The low bits choose the place in the table. Taking them from `cause` keeps an operation's entries close together.
  return draw(identity, {++occurrences_.at(identity << 17 | (cause & 0x1ffff), 0)});
}

// Counts a message, and returns how many messages with the same `identity` have been sent at the current virtual time,
// including this one.
uint32_t World::occurrence_now(uint64_t identity) {
  if (moment_ != now()) occurrences_now_.clear();
  moment_ = now();
  for (auto& [known, count] : occurrences_now_) {
    if (known == identity) return ++count;
  }
  occurrences_now_.emplace_back(identity, 1);
  return 1;
}

void World::link_changes(int node, int peer, bool up) {
  const uint64_t purpose = up ? kLinkReturns : kLinkBreaks;
  const uint64_t drawn = draw(setup_.seed, {purpose, static_cast<uint64_t>(node), static_cast<uint64_t>(peer),
                                            static_cast<uint64_t>(now().count())});
  const NetworkSetup& net = network_.setup();
  const Duration shortest = up ? Duration{1} : net.shortest;
  const Duration longest = up ? kRetryLink : net.longest;
  const Duration takes = shortest + Duration(drawn % static_cast<uint64_t>((longest - shortest).count() + 1));
  schedule(now() + takes, up ? Event::Kind::kLinkUp : Event::Kind::kLinkBroken, node).from = peer;
}

void World::send(int node, node::Send& send) {
  auto found = node_of_name_.find(send.to);
  if (found == node_of_name_.end()) return broke(node, "sent a message to an unknown node: " + send.to);
  const int to = found->second;
  if (to != node && machine(node).links.index(send.to) == node::Directory::kNobody) return;
  const size_t kind = node::kind_number(send.packet);
  // Attribute the message to a client operation, using the request id in the message. causes_ maps request ids to
  // operations. A new request id is mapped to the operation that is being handled now.
  const std::string_view id = node::cause_of(send.packet);
  const bool background = id.find_first_not_of('\0') == std::string_view::npos;
  const uint64_t id_hash = background ? 0 : hash64(id);
  causes_.prefetch(id_hash);
  queue_.note("send", {static_cast<uint64_t>(node), static_cast<uint64_t>(to), fingerprint(send.packet)});
  ++traffic_[kind].messages;
  traffic_[kind].bytes += send.packet.size();
  if (watcher_) watcher_(node, to, send.packet);
  if (const auto* copy = setup_.audited ? audit_.on_send(node, to, send.packet) : nullptr) {
    quorums_.on_copy(copy->key, copy->delta);
    steady_.on_copy(node, *copy);
  }
  const bool cut = network_.is_cut(node, to);
  if (cut) ++cut_messages_;
  using Fate = Interceptor::Fate;
  const Fate fate = cut || to == node || interceptor_.is_idle()
                        ? Fate::kPass
                        : interceptor_.fate_of(node, to, type_of(node, send.packet));
  latest_[sent_++ % latest_.size()] = {node, to, !cut && fate == Fate::kPass};
  Message message{
      node, to, machine(node).starts, kind, background ? 0 : causes_.at(id_hash, cause_), std::move(send.packet)};
  if (fate == Fate::kHold)
    held_.push_back(std::move(message));
  else if (fate == Fate::kPass && !cut && !send.is_heartbeat && narrow_links_.has({node, to}))
    throttle(std::move(message));  // heartbeats have a connection of their own
  else if (fate == Fate::kPass)
    transmit(std::move(message));
}

void World::throttle(Message&& message) {
  const NarrowLinks::Direction direction(message.from, message.to);
  if (!running(message.to)) return;
  const Audit::Batch batch = setup_.audited ? Audit::batch_in(message.packet) : Audit::Batch();
  if (batch.payload != 0 && narrow_links_.copies_of(direction, batch.payload) >= batch.max_copies)
    broke(message.from, "sent records again that were still waiting for a slow link");
  const size_t bytes = message.packet.size();
  auto depart = [this, waiting = std::move(message)]() mutable { transmit(std::move(waiting)); };
  narrow_links_.send(direction, {bytes, batch.payload, std::move(depart)});
}

void World::transmit(Message&& message) {
  const int to = message.to;
  const Network::Arrivals arrivals =
      network_.send(now(), identity_of(message.from, to, message.kind, message.cause), message.from, to);
  if (!running(to)) return;
  for (int copy = 0; copy < arrivals.count; ++copy) {
    Event& event = schedule(arrivals.at[copy], Event::Kind::kDeliver, to);
    event.from = message.from;
    event.from_starts = message.from_starts;
    event.cause = message.cause;
    event.depth = arriving_ == nullptr ? 1 : arriving_->depth + 1;
    if (budget_) budget_->on_departure(message.packet.size(), event.depth);
    if (copy + 1 == arrivals.count) {
      event.packet = std::move(message.packet);
    } else {
      event.packet = message.packet;
    }
  }
}

uint64_t World::pass_messages() {
  for (Message& message : std::exchange(held_, {})) transmit(std::move(message));
  return interceptor_.clear();
}

int World::busiest() const {
  const auto weight = [this](int node) {
    std::set<int> receivers;
    size_t messages = 0;
    bool heard = false;
    for (const Sent& sent : std::span(latest_).first(std::min(sent_, latest_.size()))) {
      if (sent.from != node) continue;
      receivers.insert(sent.to);
      ++messages;
      heard = heard || sent.gets_through;
    }
    return heard ? receivers.size() * latest_.size() + messages : 0;
  };
  int busiest = -1;
  for (int node = 0; node < size(); ++node) {
    if (weight(node) > weight(busiest)) busiest = node;
  }
  return busiest;
}

void World::sync(int node) {
  Machine& m = machine(node);
  if (m.core != nullptr && m.disk.begin_sync()) await_sync(node);
}

void World::await_sync(int node) {
  Machine& m = machine(node);
  assert(m.core != nullptr && m.disk.batch() > 0 && "only a running node syncs, and never an empty batch");
  ++m.syncs;
  const uint64_t drawn = draw_now(kSync, node);
  const auto width = static_cast<uint64_t>((setup_.longest_sync - setup_.shortest_sync).count()) + 1;
  const Duration more(network_.setup().drawn.has(drawn) ? drawn % width : 0);
  const Duration takes = (setup_.shortest_sync + more) * m.disk.slowness() + m.disk.delay();
  Event& event = schedule(now() + takes, Event::Kind::kSynced, node);
  event.number = m.syncs;
  event.cause = cause_;
}

std::map<std::string, World::Traffic, std::less<>> World::traffic() const {
  std::map<std::string, Traffic, std::less<>> by_name;
  for (size_t kind = 0; kind < traffic_.size(); ++kind) {
    if (traffic_[kind].messages > 0) by_name.emplace(node::kind_name(kind), traffic_[kind]);
  }
  return by_name;
}

void World::broke(int node, const std::string& rule) {
  std::string violation = name_of(node) + " " + rule;
  if (!node::contains(violations_, violation)) violations_.push_back(std::move(violation));
}

}  // namespace harness::sim
