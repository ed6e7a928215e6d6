#include "harness/base/event_loop.h"

#include <event2/event.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdint>
#include <system_error>

#include "harness/base/event_ptr.h"
#include "harness/base/init_shield.h"

namespace harness {

namespace {

using std::chrono::duration_cast;
using std::chrono::microseconds;

timeval to_timeval(std::chrono::nanoseconds duration) {
  // Round up: a timer that fires slightly early would be armed again at once, and spin.
  int64_t us = duration_cast<microseconds>(duration + std::chrono::nanoseconds(999)).count();
  us = std::max<int64_t>(us, 0);
  timeval out{};
  out.tv_sec = us / 1'000'000;
  out.tv_usec = us % 1'000'000;
  return out;
}

// An event of libevent and the function that it calls. Without a descriptor it is an alarm.
class CallingEvent : public Loop::Alarm, public Io::Watch {
 public:
  CallingEvent(event_base* base, int descriptor, short kinds, Loop::Call call)
      : call_(std::move(call)), event_(event_new(base, descriptor, kinds, &fire, this)) {
    if (kinds != 0) event_add(event_.get(), nullptr);
  }

  void arm(std::chrono::nanoseconds delay) override {
    timeval time = to_timeval(delay);
    event_add(event_.get(), &time);
  }
  void disarm() override { event_del(event_.get()); }

 private:
  static void fire(evutil_socket_t, short, void* self) { static_cast<CallingEvent*>(self)->call_(); }

  const Loop::Call call_;
  const EventPtr event_;
};

event_base* new_event_base() {
  event_config* config = event_config_new();
  event_config_set_flag(config, EVENT_BASE_FLAG_PRECISE_TIMER);
  event_config_set_flag(config, EVENT_BASE_FLAG_NOLOCK);
  event_base* base = event_base_new_with_config(config);
  event_config_free(config);
  return base;
}

}  // namespace

EventLoop::EventLoop() : base_(new_event_base(), event_base_free), wake_fd_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  if (!base_ || !wake_fd_) throw std::system_error(errno, std::generic_category(), "cannot create an event loop");
  wake_watch_ = EventLoop::watch(wake_fd_.get(), Ready::kToRead, [this] { take_posted(); });
  tick_alarm_ = EventLoop::make_alarm([this] { tick(); }, Timer::kLastRank);
}

bool EventLoop::run_until(const std::function<bool()>& done, SteadyClock::time_point deadline) {
  arm_tick();  // restart the tick timer, so that time outside the loop is not measured as a delay
  while (!done()) {
    if (SteadyClock::now() >= deadline) return false;
    event_base_loop(base(), EVLOOP_ONCE);
  }
  return true;
}

void EventLoop::arm_tick() {
  tick_due_ = SteadyClock::now() + kTick;
  tick_alarm_->arm(kTick);
}

void EventLoop::tick() {
  note_delay(tick_due_, SteadyClock::now() - tick_due_);
  if (tick_call_) tick_call_();
  arm_tick();
}

void EventLoop::post(Call call) {
  {
    std::lock_guard lock(mutex_);
    posted_.push_back(std::move(call));
  }
  // The write fails only when the wake-up counter is full, and then the loop is about to wake up anyway.
  eventfd_write(wake_fd_.get(), 1);
}

void EventLoop::take_posted() {
  uint64_t count = 0;
  eventfd_read(wake_fd_.get(), &count);
  std::vector<Call> calls;
  {
    std::lock_guard lock(mutex_);
    calls.swap(posted_);
  }
  for (Call& call : calls) call();
}

namespace {

struct RealProgram : Io::Program {
  explicit RealProgram(Subprocess started) : process(std::move(started)) {}
  bool has_ended() override { return process.has_ended(); }
  Subprocess::End kill() override { return process.kill(); }
  std::string why_not_executed() override { return process.started() ? "" : process.started().error().text; }
  Subprocess process;
};

}  // namespace

std::unique_ptr<Io::Watch> EventLoop::watch(int descriptor, Ready ready, Call call) {
  const short kinds = ready == Ready::kToRead ? EV_READ | EV_PERSIST : EV_WRITE | EV_PERSIST;
  return std::make_unique<CallingEvent>(base(), descriptor, kinds, std::move(call));
}

std::expected<Fd, int> EventLoop::connect(const sockaddr_in& address) {
  Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return std::unexpected(errno);
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);  // requests are small and must not be delayed
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 && errno != EINPROGRESS)
    return std::unexpected(errno);
  return socket;
}

int EventLoop::connect_error(const Fd& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

Io::Started EventLoop::start(const std::vector<std::string>& argv, const Subprocess::Options& options) {
  Subprocess::Options placed = options;
  placed.enclosure = enclosure_;
  placed.before_exec = [&options] {
    return forbid_signals_to_init() && (!options.before_exec || options.before_exec());
  };
  auto process = Subprocess::start(argv, placed);
  if (!process) return std::unexpected(process.error());
  return std::make_unique<RealProgram>(std::move(*process));
}

// Ignores `rank`, which orders timers that are due at the same instant. That order matters only in a simulated run.
std::unique_ptr<Loop::Alarm> EventLoop::make_alarm(Call call, uint16_t /*rank*/) {
  return std::make_unique<CallingEvent>(base(), -1, short{0}, std::move(call));
}

}  // namespace harness
