// Replaces the kernel's vDSO by one of our own, in a process that has just called exec. Runtimes find the vDSO
// through the auxiliary vector, so the replacement works for statically linked programs, too.
#pragma once

#include <expected>
#include <initializer_list>
#include <memory>
#include <string>

#include "harness/base/system_calls.h"
#include "harness/virtual_time/clock_page.h"
#include "harness/virtual_time/tracee.h"

namespace harness::vtime {

// The supervised process keeps the replacement vDSO's file open under this descriptor, until its next exec. The dynamic
// loader can then preload the file as a library.
inline constexpr int kImageDescriptor = 253;

// Duplicates a descriptor of the process `pidfd` into this process. Returns an empty Fd on failure.
Fd borrow_descriptor(const Fd& pidfd, int descriptor);

// Makes system calls in a tracee that is stopped at PTRACE_EVENT_EXEC. When this object ends, the tracee is ready to
// be resumed at the first instruction of its program.
class Injection {
 public:
  explicit Injection(Tracee& tracee);
  ~Injection();
  Injection(const Injection&) = delete;
  Injection& operator=(const Injection&) = delete;

  // Makes a system call in the tracee, and returns the result or a negative errno. The call must not be one that a
  // seccomp filter intercepts.
  long call(long number, std::initializer_list<uint64_t> arguments);
  // The address of a value in the auxiliary vector; 0 if the vector has no entry of this type.
  Address auxiliary_value(uint64_t type) const;
  // Maps a file of this process into the tracee, as private, readable and executable memory. Returns the address.
  std::expected<Address, std::string> map_file(const Fd& file, size_t size);
  // Replaces the vDSO by the one in vdso.cc. Returns the harness's mapping of the shared clock page. The process, and
  // any children that it forks later, read the time from that page. `with_stalls` chooses stalling_vdso.cc instead.
  std::expected<std::shared_ptr<volatile ClockPage>, std::string> replace_vdso(const Fd& pidfd, bool with_stalls);

 private:
  bool run_to_call_boundary();
  std::expected<uint64_t, std::string> hand_over(const Fd& file);

  Tracee& tracee_;
  bool alive_;
  user_regs_struct start_;
  long first_instructions_ = 0;
  uint64_t blocked_signals_ = 0;
};

}  // namespace harness::vtime
