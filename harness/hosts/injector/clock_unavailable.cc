// The stub that replaces clock_tracer.cc on processors other than x86-64.
#include "harness/hosts/injector/clock_tracer.h"

namespace harness::faults {

std::expected<int, std::string> run_with_clock(const Fd& /*clock_file*/, const std::function<int()>& /*execute*/) {
  return std::unexpected(std::string("the harness can trace programs on x86-64 only"));
}

}  // namespace harness::faults
