#include "harness/run/members/tables.h"

#include <algorithm>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/systems/membership.h"

namespace harness {

namespace {

// The time between two polls while members change. No table is missed, because each table stays in force for some
// hundred milliseconds while data moves.
constexpr std::chrono::milliseconds kLookInterval{100};
// The time between two polls once nothing has changed for this long.
constexpr std::chrono::milliseconds kRestInterval{1'000};
constexpr std::chrono::milliseconds kLookTimeout{1'000};

}  // namespace

Tables::Tables(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
               Recorder& recorder, std::function<bool(const std::string&)> changing)
    : loop_(loop),
      connector_(connector),
      system_(system),
      hosts_(hosts),
      recorder_(recorder),
      changing_(std::move(changing)),
      timer_(loop, [this] { poll(); }) {}

void Tables::start() {
  for (const Host& host : hosts_) looks_.push_back({host.name, connector_.connect(host, {}, 0)});
  busy_ = loop_.now();
  timer_.arm({});
}

void Tables::stop() {
  timer_.disarm();
  for (Look& look : looks_) look.client->cancel();
  looks_.clear();
}

void Tables::poll() {
  timer_.arm(kLookInterval);
  const auto now = loop_.now();
  if (std::ranges::any_of(looks_, changing_, &Look::node)) busy_ = now;
  if (now - busy_ > kRestInterval && now - asked_ < kRestInterval) return;
  asked_ = now;
  for (Look& look : looks_) ask(look);
}

void Tables::ask(Look& look) {
  if (std::exchange(look.awaited, true)) return;
  look.client->send(system_.traits().membership->status_request(), kLookTimeout,
                    [this, &look](const Connection::Outcome& outcome) {
                      look.awaited = false;
                      if (outcome.answered) note(look, outcome.reply);
                    });
}

void Tables::note(Look& look, const Reply& reply) {
  const uint64_t epoch = system_.traits().membership->epoch(reply);
  std::string digest = system_.traits().membership->digest(reply);
  if (epoch == 0 || digest.empty()) return;  // the node has no table yet
  std::string told = std::to_string(epoch) + " " + digest;
  if (told == look.told) return;
  look.told = std::move(told);
  busy_ = loop_.now();
  const checkers::Map table{{"node", look.node}, {"epoch", static_cast<int64_t>(epoch)}, {"digest", std::move(digest)}};
  recorder_.add(nemesis_record(checkers::kTableRecord, table));
}

}  // namespace harness
