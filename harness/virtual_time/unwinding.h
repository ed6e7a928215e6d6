// Finds the caller of a function in a stopped thread on x86-64.
#pragma once

#include "harness/virtual_time/tracee.h"

namespace harness::vtime {

// The registers that lead to the caller. Those of a damaged or unusual stack are nonsense, but reading them is
// harmless.
struct Frame {
  Address code = 0;  // the instruction after a call or a system call
  Address stack = 0, base = 0;

  static Frame of(const Tracee& tracee);
  static Frame above(const Tracee& tracee, Address frame_pointer);  // the caller of the function with this pointer

  // `file` is the address at which the file with `code` begins. It uses that file's tables for exceptions (.eh_frame).
  // Without them, as in Go, it follows the frame pointer.
  Frame caller(const Tracee& tracee, Address file) const;
};

}  // namespace harness::vtime
