#include "harness/run/replicas/replicas.h"

#include <algorithm>

#include "harness/systems/dumps.h"
#include "harness/systems/segregated_cart.h"

namespace harness {

namespace {

// The shortest pause between two pings of a starting node. The actual pause is the time waited so far divided by
// kPartOfWait, but at least this long.
constexpr std::chrono::milliseconds kPingInterval{3};
constexpr int kPartOfWait = 20;

}  // namespace

struct Replicas::Look {
  Look(Replicas& replicas, Connector& connector, const Host& host)
      : name(host.name),
        client(connector.connect(host, {}, 0)),
        again(replicas.loop_, [this, &replicas] { replicas.ping(*this); }) {}

  const std::string name;
  std::unique_ptr<Connection> client;
  Timer again;
  bool done = false;
  bool refuses = false;
  std::string why;     // why the node is not ready yet
  uint64_t epoch = 0;  // the epoch of the node's routing table
  checkers::Dump dump;
};

Replicas::Replicas(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
                   const Roster& roster, std::chrono::milliseconds ping_timeout, bool segregated_carts)
    : loop_(loop), system_(system), roster_(roster), ping_timeout_(ping_timeout), segregated_carts_(segregated_carts) {
  for (const Host& host : hosts) looks_.push_back(std::make_unique<Look>(*this, connector, host));
}

Replicas::~Replicas() {
  for (auto& look : looks_) look->client->cancel();
}

bool Replicas::all_done() const { return std::ranges::all_of(looks_, &Look::done); }

std::vector<std::string> Replicas::wait_for(Need need, SteadyClock::time_point calm_since,
                                            SteadyClock::time_point deadline, const std::function<bool()>& stop) {
  need_ = need;
  calm_since_ = calm_since;
  began_ = loop_.now();
  for (auto& look : looks_) {
    look->client->cancel();  // drop the connection, which may date from before the node's restart
    look->done = !roster_.has(look->name);
    look->epoch = 0;
    look->why = "there was no time left to query it";
    if (!look->done) ping(*look);
  }
  loop_.run_until([&] { return all_done() || stop(); }, deadline);
  for (auto& look : looks_) {
    look->again.disarm();
    if (!look->done) look->client->cancel();
  }
  return awaited();
}

std::string Replicas::why_silent(const std::string& node) const {
  const auto look = std::ranges::find(looks_, node, &Look::name);
  return look == looks_.end() ? "" : (*look)->why;
}

std::vector<std::string> Replicas::awaited() const {
  std::vector<std::string> names;
  for (const auto& look : looks_) {
    if (!look->done) names.push_back(look->name);
  }
  return names;
}

int Replicas::refusing() const {
  return static_cast<int>(
      std::count_if(looks_.begin(), looks_.end(), [](const auto& look) { return look->done && look->refuses; }));
}

void Replicas::ping(Look& look) {
  const auto calm = std::chrono::floor<std::chrono::milliseconds>(loop_.now() - calm_since_);
  ask(look, need_ == Need::kReady ? system_.ready(calm) : system_.ping());
}

void Replicas::ask(Look& look, const Question& question) {
  look.client->send(question.request, ping_timeout_, [this, question, &look](const Connection::Outcome& outcome) {
    const bool yes = outcome.answered && question.is_yes(outcome.reply);
    const bool refuses = look.refuses = yes && question.is_served && !question.is_served(outcome.reply);
    // If no node refused before the faults, as followers do, then a node that refuses now is still starting.
    if (refuses && calm_since_ == SteadyClock::time_point()) some_refuse_ = true;
    if (!yes || (refuses && need_ == Need::kReady && !some_refuse_)) {
      look.why = outcome.answered ? question.explain(outcome.reply) : outcome.why;
      return ping_again(look);
    }
    if (question.next != nullptr) return ask(look, *question.next);
    look.epoch = question.epoch(outcome.reply);
    look.done = true;
    reopen_outdated();
  });
}

void Replicas::ping_again(Look& look) {
  const std::chrono::nanoseconds waited = loop_.now() - began_;
  look.again.arm(std::max<std::chrono::nanoseconds>(kPingInterval, waited / kPartOfWait));
}

// Asks again every node whose routing table is older than another node's.
void Replicas::reopen_outdated() {
  uint64_t newest = 0;
  for (const auto& look : looks_) newest = std::max(newest, look->epoch);
  for (const auto& look : looks_) {
    if (!roster_.has(look->name) || !look->done || look->epoch == newest) continue;
    look->done = false;
    ping_again(*look);
  }
}

std::vector<checkers::Dump> Replicas::dump(const std::string& stage, const std::function<bool()>& stop) {
  reader_.begin();
  for (auto& look : looks_) {
    look->done = !roster_.has(look->name);
    look->dump = checkers::Dump{};
    look->dump.node = look->name;
    look->dump.stage = stage;
    if (!look->done) next_page(*look, "0");
  }
  bool complete = loop_.run_until([&] { return all_done() || stop(); }) && all_done();
  std::vector<checkers::Dump> dumps;
  for (auto& look : looks_) {
    if (!look->done) look->client->cancel();
    if (complete && roster_.has(look->name)) dumps.push_back(std::move(look->dump));
  }
  return dumps;
}

void Replicas::next_page(Look& look, const std::string& cursor) {
  look.client->send(system_.traits().dumps->page_request(cursor), kPageTimeout,
                    [this, &look](const Connection::Outcome& outcome) {
                      if (!outcome.answered) {
                        look.dump.error = outcome.why;
                        look.done = true;
                        return;
                      }
                      auto next = system_.traits().dumps->read_page(outcome.reply, reader_, look.dump);
                      if (!next) {
                        look.dump.error = next.error();
                        look.done = true;
                      } else if (*next == "0") {
                        if (segregated_carts_) gather_carts(look.dump);
                        look.done = true;
                      } else {
                        next_page(look, *next);
                      }
                    });
}

}  // namespace harness
