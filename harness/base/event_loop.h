// The event loop for runs in real time, built on libevent. Only post() may be called from other threads.
#pragma once

#include <mutex>
#include <vector>

#include "harness/base/io.h"

struct event_base;

namespace harness {

class EventLoop : public Loop, public Io {
 public:
  EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  event_base* base() { return base_.get(); }

  SteadyClock::time_point now() const override { return SteadyClock::now(); }
  bool run_until(const std::function<bool()>& done,
                 SteadyClock::time_point deadline = SteadyClock::time_point::max()) override;
  void post(Call call) override;
  void on_tick(Call call) override { tick_call_ = std::move(call); }
  std::unique_ptr<Alarm> make_alarm(Call call, uint16_t rank) override;

  Loop& loop() override { return *this; }
  std::unique_ptr<Watch> watch(int descriptor, Ready ready, Call call) override;
  std::expected<Fd, int> connect(const sockaddr_in& address) override;
  int connect_error(const Fd& socket) override;
  Started start(const std::vector<std::string>& argv, const Subprocess::Options& options) override;
  // From now on start() runs programs in this enclosure, whose descriptors the caller keeps open.
  void start_programs_in(const Enclosure& enclosure) { enclosure_ = enclosure; }

 private:
  void arm_tick();
  void tick();
  void take_posted();

  const std::unique_ptr<event_base, void (*)(event_base*)> base_;
  const Fd wake_fd_;
  std::unique_ptr<Watch> wake_watch_;
  std::unique_ptr<Alarm> tick_alarm_;
  SteadyClock::time_point tick_due_;
  Call tick_call_;
  Enclosure enclosure_;
  std::mutex mutex_;
  std::vector<Call> posted_;
};

}  // namespace harness
