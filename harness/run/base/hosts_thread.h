// A thread that performs all operations on real hosts while the run's event loop is running. Between two tasks, the
// thread checks which processes have exited.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

#include "harness/run/base/hosts_worker.h"

namespace harness {

class HostsThread : public HostsWorker {
 public:
  // `on_exit` is called on the loop for every process that ended.
  HostsThread(Hosts& hosts, Loop& loop, std::function<void(const ProcessEnd&)> on_exit);
  ~HostsThread() override;  // finishes the queued work first
  HostsThread(const HostsThread&) = delete;
  HostsThread& operator=(const HostsThread&) = delete;

  void run(Work work, Loop::Call done) override;
  void run_and_wait(Work work) override;

  static constexpr std::chrono::milliseconds kReapInterval{50};

 private:
  struct Task {
    Work work;
    Loop::Call done;
  };
  void thread_main();
  void reap();

  Hosts& hosts_;
  Loop& loop_;
  std::function<void(const ProcessEnd&)> on_exit_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Task> tasks_;
  bool stop_ = false;
  std::thread thread_;
};

}  // namespace harness
