#include "node/runtime/runtime.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/base/holds.h"
#include "node/runtime/image_reader.h"
#include "node/runtime/log.h"
#include "node/wire/resp.h"

namespace node {

namespace {

// How many times one iteration of the event loop may drain the inbox. Without a limit, a core that keeps sending
// messages to itself would starve the sockets.
constexpr int kRoundsPerTurn = 16;
// The clock is read only once per this many inputs, because reading it is slow compared with handling one input.
constexpr size_t kStepsPerClockRead = 16;
constexpr size_t kInputsPerPrefetch = 32;
constexpr auto kFinalTimeout = std::chrono::milliseconds(300);

Instant monotonic_now() { return std::chrono::steady_clock::now().time_since_epoch(); }

WallTime wall_now() {
  return std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
}

ServerOptions server_options(const RuntimeOptions& options) {
  ServerOptions server;
  server.listen = options.listen;
  server.inherited_fd = options.inherited_fd;
  server.max_clients = options.max_clients;
  server.name = options.name;
  server.limits = options.limits;
  return server;
}

std::string encoded(Words greeting, std::string_view purpose = {}) {
  if (!purpose.empty()) greeting.emplace_back(purpose);
  std::string bytes;
  resp::words(bytes, greeting);
  return bytes;
}

}  // namespace

Runtime::Runtime(RuntimeOptions options, Step step)
    : options_(std::move(options)),
      step_(std::move(step)),
      loop_(make_loop()),
      wakeup_(loop_.get()),
      inbox_{{}, {}, AdmissionControl(options_.max_queue_delay)},
      server_(loop_.get(), server_options(options_), &inbox_) {
  const auto on_alarm = [](evutil_socket_t, short, void* self) {
    auto& runtime = *static_cast<Runtime*>(self);
    runtime.armed_.reset();
    runtime.alarm_.reset();
    runtime.inbox_.first.emplace_back(Alarm{});
  };
  alarm_event_.reset(evtimer_new(loop_.get(), on_alarm, this));
}

Runtime::~Runtime() = default;

std::expected<void, std::string> Runtime::start() {
  const Instant began = monotonic_now();
  // Listen first, so that an unavailable address is reported before a long load.
  if (auto listening = server_.listen(); !listening) return listening;
  std::array<size_t, kTables.size()> loaded{};
  if (auto done = load(loaded); !done) return done;
  const std::string disk = options_.storage->describe();
  storage_ = std::make_unique<StorageThread>(std::move(options_.storage), [this] { wakeup_.ring(); });
  turn();
  ready_ = true;
  if (halt_) return {};

  const std::string inherited = server_.inherited_address();
  const auto took = std::chrono::duration<double, std::milli>(monotonic_now() - began);
  log_line(options_.name,
           fmt::format("ready on {}{}{}; {}: {} records, {} hints loaded in {:.1f} ms{}{}", address().text(),
                       inherited.empty() ? "" : " and ", inherited, disk, loaded[static_cast<size_t>(Table::kRecords)],
                       loaded[static_cast<size_t>(Table::kHints)], took.count(), options_.remark.empty() ? "" : "; ",
                       options_.remark));
  return {};
}

// Loads the stored items, and passes them to the core page by page. The last page is only queued in the inbox, because
// it makes the core start working, and the storage thread does not exist yet.
std::expected<void, std::string> Runtime::load(std::array<size_t, kTables.size()>& counts) {
  const Start::Detail detail = options_.storage->remembers() ? Start::Detail::kItem : Start::Detail::kNumber;
  ImageReader reader(*options_.storage);
  bool first = true;
  for (bool more = true; more && !halt_; first = false) {
    std::expected<ImageReader::Page, std::string> page = reader.next();
    if (!page) return std::unexpected(page.error());
    for (const StoredItem& item : page->items) ++counts[static_cast<size_t>(item.table)];
    more = page->more;
    Input input = Stored{std::move(page->items), more};
    if (first) {
      std::vector<StoredItem>& image = std::get<Stored>(input).image;
      input =
          Start{options_.incarnation, std::move(image), {address().text(), server_.inherited_address()}, more, detail};
    }
    if (more) {
      step(wall_now(), std::move(input));
    } else {
      inbox_.first.push_back(std::move(input));
    }
  }
  return {};
}

// Keeps the connections to the peers whose address is unchanged.
void Runtime::set_links(const Links& links) {
  const std::string life = fmt::format("{:016x}{:016x}{}", options_.incarnation[0], options_.incarnation[1],
                                       links.known.self.disk.is_null() ? "" : links.known.self.encode());
  greeting_ = {"PEER", options_.name, life};
  server_.know(links.known);
  std::vector<Peer> before = std::exchange(peers_, {});
  const Directory linked_before = std::exchange(linked_, {});
  for (const auto& [name, text] : links.to) {
    const auto to = Address::parse(text);
    if (!to) log_line(options_.name, fmt::format("no link to {}: {}", name, to.error()));
    if (!to || name == options_.name || linked_.add(name) < peers_.size()) continue;
    const NodeIndex known = linked_before.index(name);
    if (known != Directory::kNobody && before[known].link->ends().to.text() == to->text()) {
      peers_.push_back(std::move(before[known]));
      continue;
    }
    PeerLink::Ends ends{options_.name, name, *to, std::nullopt, ""};
    if (!address().is_wildcard() && address().family() == to->family()) ends.from = address();
    // Queue link up/down events ahead of the waiting client requests, so that the core does not forward a request over
    // a link that has just broken.
    const auto tell = [this, peer = name](bool up, const std::string& refusal) {
      inbox_.first.emplace_back(LinkChanged{peer, up, refusal});
    };
    peers_.push_back({std::make_unique<PeerLink>(loop_.get(), std::move(ends), options_.links, tell), nullptr});
  }
  for (const Peer& peer : peers_) {
    peer.link->set_greeting(encoded(greeting_));
    if (peer.heartbeats) peer.heartbeats->set_greeting(encoded(greeting_, kHeartbeats));
  }
  server_.expect_peers(peers_.size());
}

// Heartbeats have a connection of their own, and leave at once. A busy node, or one behind a slow link, so does not
// look dead. Unless both connections work, they share the fate of the other messages.
void Runtime::send(Send& message) {
  const NodeIndex index = linked_.index(message.to);
  if (index == Directory::kNobody) {
    if (message.to == options_.name) inbox_.first.emplace_back(PeerMessage{std::move(message.packet)});
    return;
  }
  auto& [link, heartbeats] = peers_[index];
  if (message.is_heartbeat && !heartbeats) {
    heartbeats = std::make_unique<PeerLink>(loop_.get(), link->ends(), options_.links, nullptr);
    heartbeats->set_greeting(encoded(greeting_, kHeartbeats));
  }
  if (!message.is_heartbeat || !link->up() || !heartbeats->is_settled()) return link->send(message.packet);
  heartbeats->send(message.packet);
  heartbeats->flush();
}

int Runtime::run() {
  while (!halt_ && !stop_asked_) {
    event_base_loop(loop_.get(), EVLOOP_ONCE);
    turn();
  }
  return shut_down();
}

void Runtime::stop() {
  stop_asked_ = true;
  wakeup_.ring();
}

void Runtime::turn() {
  collect_from_storage();
  const Instant until = monotonic_now() + inbox_.admission.turn();
  for (int i = 0; i < kRoundsPerTurn && !inbox_.empty() && !halt_; ++i) round(until);
  for (const Peer& peer : peers_) peer.link->flush();
  server_.flush();
  set_alarm();
  look_at_the_queue();
  if (!inbox_.empty()) wakeup_.ring();
}

void Runtime::look_at_the_queue() {
  const Instant now = monotonic_now();
  const auto* first = inbox_.clients.empty() ? nullptr : std::get_if<ClientRequest>(&inbox_.clients.front());
  const size_t refused = inbox_.admission.turned(now, std::exchange(served_, 0), inbox_.clients.size(),
                                                 first == nullptr ? now : inbox_.came(now, *first));
  if (refused > 0) inbox_.first.emplace_back(Refused{refused});
}

void Runtime::prefetch() {
  std::array<const Input*, kInputsPerPrefetch> inputs{};
  size_t count = 0;
  for (auto next = inbox_.clients.begin(); next != inbox_.clients.end() && count < inputs.size(); ++next)
    inputs[count++] = &*next;
  if (count > 1 && options_.prefetch) options_.prefetch({inputs.data(), count});
}

void Runtime::round(Instant until) {
  const WallTime wall = wall_now();
  steps_ = 0;
  stepping_.clear();
  std::swap(stepping_, inbox_.first);
  for (Input& input : stepping_) {
    step(wall, std::move(input));
    if (halt_) return;
  }
  // Serve at least one client request, even if this iteration of the event loop has run out of time.
  for (size_t i = 0, all = inbox_.clients.size(); i < all; ++i) {
    if (i % kInputsPerPrefetch == 0) prefetch();
    ++served_;
    step(wall, std::move(inbox_.clients.front()));
    inbox_.clients.pop_front();
    if (halt_) return;
    if (now_ >= until) break;
  }
  if (storage_->remembers()) {
    storage_->submit(std::exchange(batch_, {}));
  } else if (last_persist_ > 0) {
    storage_->submit(std::exchange(last_persist_, 0));
  }
  collect_from_storage();
}

void Runtime::step(WallTime wall, Input&& input) {
  // One input from a peer has many messages.
  if (steps_++ % kStepsPerClockRead == 0 || holds<PeerMessage>(input)) now_ = monotonic_now();
  if (auto* request = std::get_if<ClientRequest>(&input)) inbox_.take_turn(now_, *request);
  effects_ = step_(now_, wall, std::move(input), std::move(effects_));
  for (Effect& effect : effects_) carry_out(effect);
}

void Runtime::collect_from_storage() {
  for (Input& outcome : storage_->collect()) inbox_.first.push_back(std::move(outcome));
}

void Runtime::carry_out(Effect& effect) {
  const auto reply = [this](Reply& answer) {
    if (served_ > 0 && answer.resp.starts_with("-BUSY")) --served_;
    server_.reply(std::move(answer));
  };
  const auto persist = [this](Persist& item) {
    if (storage_->remembers()) {
      batch_.push_back(std::move(item));
    } else {
      last_persist_ = item.number;
    }
  };
  std::visit(
      Overloaded{[this](Send& message) { send(message); }, reply, persist, [this](Links& links) { set_links(links); },
                 [this](SetAlarm& alarm) { alarm_ = alarm.at; }, [this](Halt& halt) { halt_ = std::move(halt); },
                 [this](const LogLine& line) { log(line.text); }},
      effect);
}

void Runtime::log(const std::string& text) {
  if (ready_) return log_line(options_.name, text);
  options_.remark = text + (options_.remark.empty() ? "" : "; ") + options_.remark;
}

void Runtime::set_alarm() {
  if (!alarm_ || alarm_ == armed_) return;
  armed_ = alarm_;
  // Use a delay above zero: an alarm in the past would otherwise starve the sockets.
  const timeval delay = to_timeval(std::max<Duration>(*alarm_ - monotonic_now(), std::chrono::microseconds(1)));
  event_add(alarm_event_.get(), &delay);
}

int Runtime::shut_down() {
  server_.stop_accepting();
  storage_->hurry();
  if (!halt_) {
    // Commit and answer the accepted requests. If a commit fails during shutdown, the exit code still reports the
    // failure.
    storage_->wait_until_idle();
    turn();
    storage_->wait_until_idle();
    turn();
  }
  server_.flush_finally(kFinalTimeout);
  storage_.reset();
  if (!halt_) {
    log_line(options_.name, "stopped");
    return 0;
  }
  log_line(options_.name, fmt::format("ends with code {}: {}", halt_->code, halt_->reason));
  return halt_->code;
}

}  // namespace node
