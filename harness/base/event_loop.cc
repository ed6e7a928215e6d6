#include "harness/base/event_loop.h"

#include <event2/event.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <system_error>

#include "harness/base/event_ptr.h"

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

}  // namespace

EventLoop::EventLoop() {
  event_config* config = event_config_new();
  event_config_set_flag(config, EVENT_BASE_FLAG_PRECISE_TIMER);
  event_config_set_flag(config, EVENT_BASE_FLAG_NOLOCK);
  base_ = event_base_new_with_config(config);
  event_config_free(config);
  wake_fd_ = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (base_ == nullptr || wake_fd_ < 0)
    throw std::system_error(errno, std::generic_category(), "cannot make an event loop");
  wake_event_ = event_new(
      base_, wake_fd_, EV_READ | EV_PERSIST,
      [](evutil_socket_t, short, void* self) { static_cast<EventLoop*>(self)->take_posted(); }, this);
  tick_event_ = event_new(
      base_, -1, 0, [](evutil_socket_t, short, void* self) { static_cast<EventLoop*>(self)->tick(); }, this);
  event_add(wake_event_, nullptr);
}

EventLoop::~EventLoop() {
  event_free(tick_event_);
  event_free(wake_event_);
  close(wake_fd_);
  event_base_free(base_);
}

bool EventLoop::run_until(const std::function<bool()>& done, SteadyClock::time_point deadline) {
  arm_tick();  // restart the tick timer, so that time outside the loop is not measured as a delay
  while (!done()) {
    if (SteadyClock::now() >= deadline) return false;
    event_base_loop(base_, EVLOOP_ONCE);
  }
  return true;
}

void EventLoop::arm_tick() {
  tick_due_ = SteadyClock::now() + kTick;
  timeval delay = to_timeval(kTick);
  event_add(tick_event_, &delay);
}

void EventLoop::tick() {
  lateness_ = std::max<std::chrono::nanoseconds>(lateness_, SteadyClock::now() - tick_due_);
  if (tick_call_) tick_call_();
  arm_tick();
}

void EventLoop::post(Call call) {
  {
    std::lock_guard lock(mutex_);
    posted_.push_back(std::move(call));
  }
  uint64_t one = 1;
  // The write fails only when the wake-up counter is full, and then the loop is about to wake up anyway.
  [[maybe_unused]] ssize_t written = write(wake_fd_, &one, sizeof one);
}

void EventLoop::take_posted() {
  uint64_t count = 0;
  [[maybe_unused]] ssize_t got = read(wake_fd_, &count, sizeof count);
  std::vector<Call> calls;
  {
    std::lock_guard lock(mutex_);
    calls.swap(posted_);
  }
  for (Call& call : calls) call();
}

namespace {

class EventAlarm : public Loop::Alarm {
 public:
  EventAlarm(event_base* base, Loop::Call call) : call_(std::move(call)) {
    event_ = event_new(
        base, -1, 0, [](evutil_socket_t, short, void* self) { static_cast<EventAlarm*>(self)->call_(); }, this);
  }
  ~EventAlarm() override { event_free(event_); }
  EventAlarm(const EventAlarm&) = delete;
  EventAlarm& operator=(const EventAlarm&) = delete;

  void arm(std::chrono::nanoseconds delay) override {
    timeval time = to_timeval(delay);
    event_add(event_, &time);
  }
  void disarm() override { event_del(event_); }

 private:
  Loop::Call call_;
  event* event_ = nullptr;
};

struct EventWatch : Io::Watch {
  Loop::Call call;
  EventPtr event;
};

struct RealProgram : Io::Program {
  explicit RealProgram(Subprocess started) : process(std::move(started)) {}
  bool has_ended() override { return process.has_ended(); }
  Subprocess::End kill() override { return process.kill(); }
  std::string why_not_executed() override { return process.started() ? "" : process.started().error().text; }
  Subprocess process;
};

}  // namespace

std::unique_ptr<Io::Watch> EventLoop::watch(int descriptor, Ready ready, Call call) {
  auto made = std::make_unique<EventWatch>();
  made->call = std::move(call);
  made->event.reset(event_new(
      base_, descriptor, ready == Ready::kToRead ? EV_READ | EV_PERSIST : EV_WRITE | EV_PERSIST,
      [](evutil_socket_t, short, void* own) { static_cast<EventWatch*>(own)->call(); }, made.get()));
  event_add(made->event.get(), nullptr);
  return made;
}

tl::expected<Fd, int> EventLoop::connect(const sockaddr_in& address) {
  Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return tl::unexpected(errno);
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);  // requests are small and must not be delayed
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 && errno != EINPROGRESS)
    return tl::unexpected(errno);
  return socket;
}

int EventLoop::connect_error(const Fd& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

Io::Started EventLoop::start(const std::vector<std::string>& argv, const Subprocess::Options& options) {
  auto process = Subprocess::start(argv, options);
  if (!process) return tl::unexpected(process.error());
  return std::make_unique<RealProgram>(std::move(*process));
}

// Ignores `rank`, which orders timers that are due at the same instant. That order matters only in a simulated run.
std::unique_ptr<Loop::Alarm> EventLoop::make_alarm(Call call, uint16_t /*rank*/) {
  return std::make_unique<EventAlarm>(base_, std::move(call));
}

}  // namespace harness
