#include "harness/run/phases/probe.h"

#include <algorithm>
#include <list>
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

class NodeProbe {
 public:
  NodeProbe(const Environment& environment, const System& system, const Host& host)
      : node_(host.name),
        again_(environment.loop, [this] { next(); }),
        client_(environment.connector.connect(host, {}, 0)) {
    for (int key = kProbedKeys - 1; key >= 0; --key) {
      for (Request& request : system.probe_requests("probe:" + node_ + ":" + std::to_string(key)))
        requests_.push_back(std::move(request));
    }
  }

  bool done() const { return done_; }

  // Sends the node's next request. The probe of a node ends when one request has failed in all its tries.
  void next() {
    done_ = answered_ == std::ssize(requests_) || tries_ == kProbeTries;
    if (done_) return;
    ++tries_;
    client_->send(requests_[static_cast<size_t>(answered_)], kProbeTimeout, [this](const Connection::Outcome& outcome) {
      const bool fine = outcome.answered && outcome.reply.kind != Reply::Kind::kError;
      if (fine) {
        ++answered_;
        tries_ = 0;
      } else {
        error_ = outcome.answered ? outcome.reply.text : outcome.why;
      }
      again_.arm(fine ? std::chrono::milliseconds(0) : kProbePause);
    });
  }

  void finish(Recorder& recorder) {
    client_->cancel();
    const int64_t asked = std::ssize(requests_);
    if (!done_ || asked == 0) return;
    checkers::Value value = checkers::Map{{"node", node_}, {"asked", asked}, {"answered", answered_}};
    if (answered_ < asked) value.set("error", error_);
    recorder.add(nemesis_record(checkers::kProbeRecord, std::move(value)));
  }

 private:
  const std::string node_;
  Timer again_;
  const std::unique_ptr<Connection> client_;
  std::vector<Request> requests_;
  int answered_ = 0;
  int tries_ = 0;      // how often the current request has been tried
  std::string error_;  // the latest error
  bool done_ = false;
};

}  // namespace

void probe_nodes(const Environment& environment, const System& system, const Roster& roster, Recorder& recorder,
                 const std::function<bool()>& stop) {
  std::list<NodeProbe> probes;
  for (const Host& host : environment.hosts.hosts()) {
    if (roster.has(host.name)) probes.emplace_back(environment, system, host);
  }
  for (NodeProbe& probe : probes) probe.next();
  environment.loop.run_until([&] { return stop() || std::ranges::all_of(probes, &NodeProbe::done); });
  for (NodeProbe& probe : probes) probe.finish(recorder);
}

}  // namespace harness
