#include "harness/simulation/linux/program.h"

#include <algorithm>
#include <utility>

#include <csignal>
#include "harness/base/processor_time.h"

namespace harness::servers {

Program::Program(Kernel kernel, const sim::Clock& clock, std::chrono::nanoseconds origin, std::vector<Program*>& all)
    : kernel_(std::move(kernel)), clock_(clock), origin_(origin), all_(all), timer_(kernel_.world, [this] {
        take_turn();
      }) {
  kernel_.user->wake_by = [this](Instant time) { wake_by(time); };
  all_.push_back(this);
}

Program::~Program() {
  reap();
  kernel_.user->wake_by = nullptr;
  std::erase(all_, this);
  wake_neighbours();
}

std::expected<void, std::string> Program::start(const std::vector<std::string>& argv, Subprocess::Options options,
                                                uint64_t seed) {
  if (!kernel_.world.refusal().empty()) return std::unexpected(kernel_.world.refusal());
  if (const FileGuard& guard = kernel_.sandbox.guard(); !guard.has_view()) options.enclosure = guard.enclosure();
  options.before_exec = [this] { return kernel_.sandbox.enter(kernel_.host); };
  auto started = vtime::Supervisor::start(argv, options, seed, &kernel_);
  if (!started) {
    kernel_.world.refuse("the harness cannot start " + kernel_.user->name + ": " + started.error());
    return std::unexpected(started.error());
  }
  started_.emplace(std::move(*started));
  // Until the program is executed, its subreaper has copies of all our sockets, and would delay their ends.
  take_turn();
  (void)started_->program.started();
  return {};
}

void Program::reap() {
  if (Program::has_ended()) return;
  charge_program(account, [this] {
    started_->supervisor.reset();
    started_->program.kill();
  });
}

Subprocess::End Program::kill() {
  kernel_.aio_contexts.clear();  // their syncs must not end after a power cut
  killed_ = killed_ || (!has_ended() && started_->supervisor->is_alive());
  reap();
  Subprocess::End end = started_->program.kill();
  end.killed = (killed_ && endless_loop_.empty()) || (terminated_ && (end.signal == 0 || end.signal == SIGTERM));
  wake_neighbours();
  return end;
}

std::string Program::why_not_executed() {
  const auto executed = started_->program.started();
  return executed ? "" : executed.error().text;
}

bool Program::set_paused(bool paused) {
  wake();
  if (paused_ && !paused && !has_ended()) started_->supervisor->continue_after_stop();
  return std::exchange(paused_, paused) != paused && !has_ended();
}

void Program::set_stalls(std::optional<vtime::StallRule> rule) {
  started_->supervisor->set_stalls(rule);
  wake();
}

void Program::terminate() {
  terminated_ = true;
  set_paused(false);
  started_->supervisor->signal_all(SIGTERM,
                                   [this](pid_t process) { return kernel_.write_to_signalfd(process, SIGTERM, 0); });
}

bool Program::stops_at(NodeMoment::Kind kind) {
  if (!kernel_.holds_at({kind})) return false;
  hand_over();
  return true;
}

void Program::hand_over() {
  if (!has_ended() && started_->supervisor->has_processes())
    kernel_.inspection->on_stop(started_->supervisor->release());
}

void Program::wake_by(Instant time) {
  if (time >= due_) return;
  due_ = time;
  timer_.arm(time - kernel_.world.time());
}

void Program::take_turn() {
  World& world = kernel_.world;
  due_ = Instant::max();
  if (has_ended() || paused_ || kernel_.is_at_crash_point || !world.refusal().empty()) return;
  const Instant monotonic = clock_.monotonic(world.time());
  const uint64_t calls = kernel_.calls;
  // Its streams are served between turns: a thread that fills one waits. What it has sent calms the watchdog.
  const auto rest =
      started_->supervisor->run({monotonic, clock_.wall(world.time()) + monotonic % node::WallTime(1), origin_},
                                [this] { return std::exchange(kernel_.user->has_sent, false); });
  if (kernel_.is_held) return hand_over();
  if (!rest.refusal.empty()) {
    const std::string thread = started_->supervisor->describe_last_thread();
    const std::string why =
        (kernel_.refusal.empty() ? rest.refusal : kernel_.refusal) + (thread.empty() ? "" : " (" + thread + ")");
    // Its first start has shown that it can run here. But it may rightly repeat a call until its disk works again.
    if (!rest.is_busy || !kernel_.recovery_time || kernel_.disk->has_errors())
      return world.refuse(kernel_.user->name + " " + why);
    if (stops_at(NodeMoment::Kind::kEndlessLoop)) return;
    endless_loop_ = why;
  }
  kernel_.user->busy_until = clock_.when(rest.reached);
  if (kernel_.is_at_crash_point) kernel_.aio_contexts.clear();
  if (kernel_.calls != calls) wake_neighbours();
  // SIGTERM may end a wrapper at once, while its server is still shutting down.
  const bool runs = terminated_ ? started_->supervisor->has_processes() : started_->supervisor->is_alive();
  if (rest.is_busy || !runs) {
    kill();
    if (on_end) on_end();
  } else if (rest.until && *rest.until < monotonic + 2 * World::kLongestWait) {
    wake_by(clock_.when(*rest.until));
  }
}

// Unix sockets and pipes are real, so nothing tells when one has input.
void Program::wake_neighbours() const {
  for (Program* other : all_) {
    const Kernel& theirs = other->kernel_;
    const bool may_talk = (kernel_.disk != nullptr && kernel_.disk == theirs.disk) ||
                          (kernel_.listens_on_unix && theirs.connects_to_unix) ||
                          (kernel_.connects_to_unix && theirs.listens_on_unix);
    if (other != this && may_talk) other->wake_by(kernel_.world.time() + std::chrono::microseconds(20));
  }
}

}  // namespace harness::servers
