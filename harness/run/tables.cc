#include "harness/run/tables.h"

#include <utility>

#include "checkers/common/looks.h"
#include "harness/systems/membership.h"

namespace harness {

namespace {

// The time between two polls for routing tables. No table is missed, because each table stays in force for some hundred
// milliseconds while data moves.
constexpr std::chrono::milliseconds kLookInterval{100};
constexpr std::chrono::milliseconds kLookTimeout{1'000};

}  // namespace

Tables::Tables(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
               Recorder& recorder)
    : loop_(loop), connector_(connector), system_(system), hosts_(hosts), recorder_(recorder) {}

void Tables::start() {
  for (const Host& host : hosts_) {
    looks_.push_back(std::make_unique<Look>(*this, host));
    looks_.back()->again.arm({});
  }
}

void Tables::stop() {
  for (auto& look : looks_) look->client->cancel();
  looks_.clear();
}

void Tables::ask(Look& look) {
  look.client->send(system_.traits().membership->status_request(), kLookTimeout,
                    [this, &look](const Connection::Outcome& outcome) {
                      if (outcome.answered) note(look, outcome.reply);
                      look.again.arm(kLookInterval);
                    });
}

void Tables::note(Look& look, const Reply& reply) {
  const uint64_t epoch = system_.traits().membership->epoch(reply);
  std::string digest = system_.traits().membership->digest(reply);
  if (epoch == 0 || digest.empty()) return;  // the node has no table yet
  std::string told = std::to_string(epoch) + " " + digest;
  if (told == look.told) return;
  look.told = std::move(told);
  checkers::Event event;
  event.type = checkers::EventType::kInfo;
  event.process = checkers::kNemesisProcess;
  event.f = checkers::kTableRecord;
  event.value =
      checkers::Map{{"node", look.node}, {"epoch", static_cast<int64_t>(epoch)}, {"digest", std::move(digest)}};
  recorder_.add(std::move(event));
}

}  // namespace harness
