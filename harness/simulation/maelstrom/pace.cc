#include "harness/simulation/maelstrom/pace.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <chrono>

#include "harness/simulation/maelstrom/cluster.h"

namespace harness::maelstrom {
namespace {

using node::Instant;
using Rest = vtime::Supervisor::Rest;

// The event loop for real-time runs: runs each event when it is due, and reads the programs' output in between.
class PacedLoop : public sim::SimLoop {
 public:
  PacedLoop(sim::World& world, Cluster& cluster)
      : SimLoop(world.queue()), world_(world), cluster_(cluster), began_(std::chrono::steady_clock::now()) {}

 private:
  Instant clock() const { return std::chrono::steady_clock::now() - began_; }

  bool advance(Instant end) override {
    const Instant now = clock();
    // Tracks how far the loop lags behind the clock. Lag before the first request is ignored, because the programs are
    // still starting.
    const Instant due = std::min(queue().next(), end);
    if (cluster_.has_had_requests() && due < now) note_delay(SteadyClock::time_point(due), now - due);
    if (queue().advance(std::min(now, end))) return true;
    if (queue().now() >= end) return false;
    std::vector<pollfd> streams;
    std::vector<int> nodes;
    for (const auto& [number, node] : cluster_.running()) {
      if (node->process() == nullptr || world_.paused(number)) continue;
      node->process()->flush();
      streams.push_back({node->process()->output(), POLLIN, 0});
      nodes.push_back(number);
    }
    const auto wait = std::clamp<node::Duration>(std::min(queue().next(), end) - clock(), node::Duration(0), kTick);
    const timespec time{0, static_cast<long>(wait.count())};
    if (::ppoll(streams.data(), streams.size(), &time, nullptr) <= 0) return true;
    while (queue().advance(clock())) {  // first run the events that became due during the wait
    }
    for (size_t i = 0; i < streams.size(); ++i) {
      const auto node = cluster_.running().find(nodes[i]);
      if (streams[i].revents == 0 || node == cluster_.running().end()) continue;
      world_.take(nodes[i], node->second->collect(queue().now()));
    }
    return true;
  }

  sim::World& world_;
  Cluster& cluster_;
  const std::chrono::steady_clock::time_point began_;
};

class RealTime : public Pace {
  void set_up(Cluster& cluster, sim::WorldSetup& /*world*/, sim::NodePrograms& programs) const override {
    programs.loop = [&cluster](sim::World& world) { return std::make_unique<PacedLoop>(world, cluster); };
  }
  Rest run(NodeProcess& /*process*/, const vtime::Clocks& /*clocks*/,
           std::vector<std::string>& /*lines*/) const override {
    return {};  // the loop collects the output when it comes
  }
  bool is_repeatable() const override { return false; }
};

class VirtualTime : public Pace {
  void set_up(Cluster& /*cluster*/, sim::WorldSetup& world, sim::NodePrograms& /*programs*/) const override {
    world.budget = sim::BudgetSetup::of_programs();
  }
};

class Supervised : public VirtualTime {
  Rest run(NodeProcess& process, const vtime::Clocks& clocks, std::vector<std::string>& lines) const override {
    return process.run_until_rest(clocks, lines);
  }
  bool supervises() const override { return true; }
};

class Unsupervised : public VirtualTime {
  Rest run(NodeProcess& process, const vtime::Clocks& clocks, std::vector<std::string>& lines) const override {
    constexpr std::chrono::seconds kLongestStep{10};
    process.preloaded_clocks()->show(clocks);
    if (process.settle(lines, kLongestStep)) return {};
    return {std::nullopt, fmt::format("is still busy after {} s of work on its last input", kLongestStep.count())};
  }
};

}  // namespace

std::unique_ptr<Pace> in_real_time() { return std::make_unique<RealTime>(); }

std::unique_ptr<Pace> on_virtual_time() {
  if (vtime::why_unavailable().empty()) return std::make_unique<Supervised>();
  return std::make_unique<Unsupervised>();
}

}  // namespace harness::maelstrom
