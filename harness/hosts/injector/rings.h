// Translates the absolute deadlines of io_uring, as deadlines.h does for other system calls. These deadlines are no
// arguments of a call: they hang on the entries of a ring in the program's memory, which the kernel reads during
// io_uring_enter. A ring with IORING_SETUP_SQPOLL is read without any call, so its deadlines are not translated.
#pragma once

#include <linux/io_uring.h>
#include <sys/types.h>

#include <cstdint>
#include <map>
#include <vector>

#include "harness/hosts/injector/deadlines.h"

namespace harness::faults {

class Rings {
 public:
  // As translate_deadline(), for io_uring's three system calls. Does nothing for other calls.
  AtReturn translate(vtime::Tracee& thread, const ClockErrorPage& page);
  void forget(pid_t thread) { threads_.erase(thread); }  // call at a thread's end, and at its exec

 private:
  using Address = vtime::Address;
  struct Ring {
    io_uring_params layout = {};
    clockid_t clock = CLOCK_MONOTONIC;  // of the deadline of io_uring_enter itself
  };
  struct Mapping {
    Address queue = 0;
    Address entries = 0;
  };
  struct ThreadState {
    std::map<uint32_t, ino_t> registered;  // rings that the thread names by an index instead of a descriptor
    std::map<ino_t, Mapping> mappings;
    Address copies = 0;  // memory for translated deadlines
  };
  struct Deadline {
    Address pointer;  // where the program keeps the deadline's address
    clockid_t clock;
  };

  ino_t ring_of_call(const vtime::Tracee& thread, bool is_registered);
  void after_setup(const vtime::Tracee& thread);
  void after_register(const vtime::Tracee& thread);
  Mapping mapping_of(pid_t thread, ino_t ring);
  std::vector<Deadline> deadlines_of_call(const vtime::Tracee& thread);
  AtReturn allocate_copies(vtime::Tracee& thread);
  AtReturn enter(vtime::Tracee& thread, const ClockErrorPage& page);

  std::map<ino_t, Ring> rings_;
  std::map<pid_t, ThreadState> threads_;
};

}  // namespace harness::faults
