// One thread that the calling thread traces with ptrace(2), on x86-64.
//
// A tracee can be killed at any moment. Then its functions fail or do nothing, and its next status reports the death.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace harness::vtime {

using Address = uint64_t;  // in a tracee's memory

class Tracee {
 public:
  explicit Tracee(pid_t id) : id_(id) {}
  pid_t id() const { return id_; }

  // ---- Running
  void resume(int signal = 0) const;
  void resume_to_call_boundary(int signal) const;  // it also stops at the next entry or exit of a system call
  // Waits for the thread's next stop or its end, and returns the status of waitpid(2). Returns nothing if a signal
  // interrupted the wait. `process` is needed because a thread that calls exec takes the id of its process.
  std::optional<int> next_status(pid_t process);
  // The same, but quicker among many tracees. If the whole process ends or calls exec, it may wait until a signal
  // comes.
  std::optional<int> own_status() const;
  int await_status();  // waits for the thread's next stop or its end, even if signals interrupt the wait
  void await_end();
  // Waits for the next stop or end of any tracee. Returns its id and its status; the id is -1 if there is no tracee.
  static std::pair<pid_t, int> await_any();
  bool is_stopped() const;  // false if the thread runs, or has been killed

  // ---- While the thread is stopped
  user_regs_struct registers = {};
  void load_registers();
  void store_registers() const;
  unsigned long event_message() const;

  bool read(Address from, void* to, size_t size) const;
  bool write(Address to, const void* from, size_t size) const;
  std::string text_at(Address from) const;  // up to its zero byte, for a path
  // Reads a value from the thread's memory. Returns zeros if the address is bad.
  template <typename T>
  T get(Address from) const {
    T value{};
    read(from, &value, sizeof value);
    return value;
  }
  // Writes a value to the thread's memory. Does nothing if the address is null or bad.
  template <typename T>
  void put(Address to, const T& value) const {
    if (to != 0) write(to, &value, sizeof value);
  }

  // ---- While the thread is stopped at the entry of a system call, with its registers loaded
  long call() const { return static_cast<long>(registers.orig_rax); }
  uint64_t argument(int index) const;
  int int_argument(int index) const { return static_cast<int>(argument(index)); }
  void set_argument(int index, uint64_t value);
  // Makes the kernel skip the system call and return `result`, which is a value or a negative errno.
  void answer(long result);
  // Executes another system call in place of the thread's own, and returns its result. The registers of `changed`
  // specify that call, which must not block. Afterwards the thread is stopped at the exit of the call, with its
  // original arguments restored.
  long run_instead(const Tracee& changed);
  // Call after run_instead(), to let the thread make its original system call again.
  void repeat_call();

  // Runs to the next entry or exit of a system call, and loads the registers. False if the thread died.
  bool run_to_call_boundary();

 private:
  pid_t id_;
};

}  // namespace harness::vtime
