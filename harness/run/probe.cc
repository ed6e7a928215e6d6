#include "harness/run/probe.h"

#include <algorithm>
#include <utility>

#include "checkers/common/looks.h"

namespace harness {

namespace {

// The number of keys to probe. With this many, each node almost surely gets a request for a key that it does not store.
constexpr int kProbedKeys = 8;
// A request is retried, because a disk may be slow or a node briefly overloaded.
constexpr int kProbeTries = 5;
constexpr std::chrono::milliseconds kProbePause{200};
constexpr std::chrono::milliseconds kProbeTimeout{6'000};

}  // namespace

Probe::Probe(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
             const Roster& roster, Recorder& recorder)
    : loop_(loop), connector_(connector), system_(system), hosts_(hosts), roster_(roster), recorder_(recorder) {}

Probe::~Probe() {
  for (auto& look : looks_) look->client->cancel();
}

void Probe::run(const std::function<bool()>& stop) {
  for (const Host& host : hosts_) {
    if (!roster_.has(host.name)) continue;
    looks_.push_back(std::make_unique<Look>(loop_, [this, at = looks_.size()] { next(*looks_[at]); }));
    const auto& look = looks_.back();
    look->node = host.name;
    look->client = connector_.connect(host, {}, 0);
    for (int key = 0; key < kProbedKeys; ++key) {
      std::vector<Request> requests = system_.probe_requests("probe:" + host.name + ":" + std::to_string(key));
      look->left.insert(look->left.end(), requests.rbegin(), requests.rend());
    }
    look->asked = static_cast<int>(look->left.size());
  }
  for (auto& look : looks_) next(*look);
  loop_.run_until(
      [&] { return stop() || std::all_of(looks_.begin(), looks_.end(), [](const auto& look) { return look->done; }); });
  for (auto& look : looks_) {
    look->client->cancel();
    if (look->done && look->asked > 0) record(*look);
  }
  looks_.clear();
}

// Sends the node's next request. The probe of a node ends when one request has failed in all its tries.
void Probe::next(Look& look) {
  if (look.left.empty() || look.tries == kProbeTries) {
    look.done = true;
    return;
  }
  ++look.tries;
  look.client->send(look.left.back(), kProbeTimeout, [&look](const Connection::Outcome& outcome) {
    const bool fine = outcome.answered && outcome.reply.kind != Reply::Kind::kError;
    if (fine) {
      ++look.answered;
      look.tries = 0;
      look.left.pop_back();
    } else {
      look.error = outcome.answered ? outcome.reply.text : outcome.why;
    }
    look.again.arm(fine ? std::chrono::milliseconds(0) : kProbePause);
  });
}

void Probe::record(const Look& look) {
  checkers::Event event = nemesis_record(checkers::kProbeRecord);
  event.value = checkers::Map{{"node", look.node}, {"asked", look.asked}, {"answered", look.answered}};
  if (look.answered < look.asked) event.value.set("error", look.error);
  recorder_.add(std::move(event));
}

}  // namespace harness
