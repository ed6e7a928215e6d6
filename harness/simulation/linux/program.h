// A program in the simulated world: a node, a sidecar, a client or a command. It runs whenever one of its timers is
// due or something has arrived for it, until all its threads wait.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/simulation/linux/kernel.h"
#include "harness/simulation/world/clock.h"

namespace harness::servers {

class Program : public Io::Program {
 public:
  // `all` lists the programs of the world, in the order of their starts. `origin` is that of vtime::Clocks.
  Program(Kernel kernel, const sim::Clock& clock, std::chrono::nanoseconds origin, std::vector<Program*>& all);
  ~Program() override;

  std::expected<void, std::string> start(const std::vector<std::string>& argv, Subprocess::Options options,
                                         uint64_t seed);
  bool has_ended() override { return !started_ || !started_->supervisor; }
  Subprocess::End kill() override;
  std::string why_not_executed() override;
  void wake() override { wake_by(kernel_.world.time()); }
  std::vector<std::string> describe_threads() { return started_->supervisor->describe_threads(); }
  bool set_paused(bool paused);  // returns whether that was a change
  void set_stalls(std::optional<vtime::StallRule> rule);
  void terminate();  // sends SIGTERM; an exit then counts as `killed`
  void inspect(Inspection inspection) { kernel_.inspection = std::move(inspection); }
  // Tells the inspector, if there is one, and hands the program over to it if it asks for that. Returns whether it did.
  bool stops_at(NodeMoment::Kind kind);
  // Records on its disk between which calls it has ended.
  void note_end() const {
    kernel_.disk->effects().note_end(kernel_.held_call.empty() && !kernel_.syncs.empty() ? "sync" : kernel_.held_call,
                                     !kernel_.has_accepted);
  }
  const std::string& crashed_in() const { return kernel_.crashed_in; }
  const std::string& endless_loop() const {
    return endless_loop_;
  }  // "is still busy after …", if it was ended for that

  std::string account;           // to which its processor time is charged when it ends
  std::function<void()> on_end;  // called if it ends by itself

 private:
  void reap();
  void wake_by(Instant time);
  void take_turn();
  void hand_over();
  void wake_neighbours() const;

  Kernel kernel_;
  const sim::Clock& clock_;
  const std::chrono::nanoseconds origin_;
  std::vector<Program*>& all_;
  std::optional<vtime::Supervisor::Started> started_;
  Timer timer_;
  Instant due_ = Instant::max();
  bool paused_ = false, killed_ = false, terminated_ = false;
  std::string endless_loop_;
};

}  // namespace harness::servers
