// Virtual time for unmodified servers: the loop of a simulated run, which also watches real descriptors. Programs run
// one at a time and only within events, so a descriptor gets ready at the same moment in every run.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/base/io.h"
#include "harness/simulation/world/sim_loop.h"
#include "harness/simulation/world/world_setup.h"

namespace harness::servers {

using sim::Duration;
using sim::Instant;

class World : public sim::SimLoop {
 public:
  World(sim::EventQueue& queue, const sim::WorldSetup& setup);

  Instant time() const { return now().time_since_epoch(); }
  void at(Instant time, Call call);
  // `events` are those of epoll(7).
  std::unique_ptr<Io::Watch> watch(int descriptor, uint32_t events, std::function<void(uint32_t)> call);

  // Random numbers depend on what they are drawn for, and not on earlier ones. So a schedule can lose a line.
  uint64_t draw(std::initializer_list<uint64_t> identity) const { return sim::draw(setup_.seed, identity); }
  Duration latency(uint64_t drawn) const { return between(setup_.network.shortest, setup_.network.longest, drawn); }
  Duration sync_time(uint64_t drawn) const { return between(setup_.shortest_sync, setup_.longest_sync, drawn); }

  // Adds to the queue's trace that `who` has sent `bytes` to `whom`.
  void note(const std::string& who, const std::string& whom, std::string_view bytes);
  std::function<void(const std::string& who, const std::string& whom, std::string_view bytes)> tracer;

  uint64_t work = 0;  // the programs' calls, as a measure of processor time that is the same in every repetition
  std::map<std::string, std::string> wrappers;  // the program that each has executed
  bool has_threads = false;                     // as in Testbed::Work

  // Ends the run without a verdict, because something cannot be simulated. No program runs any more.
  void refuse(std::string why);
  const std::string& refusal() const { return refusal_; }

 private:
  struct Watched;
  bool advance(Instant end) override { return serve_descriptors() || SimLoop::advance(end); }
  bool serve_descriptors();
  Duration between(Duration shortest, Duration longest, uint64_t drawn) const;

  const sim::WorldSetup setup_;
  const Fd epoll_;
  std::map<uint64_t, std::function<void(uint32_t)>> watched_;  // by age
  uint64_t watches_ = 0;
  std::multimap<Instant, Call> events_;
  Timer next_event_;
  std::string refusal_;
};

uint64_t hash_of(std::string_view text);

}  // namespace harness::servers
