// Filters of system calls (seccomp), which libseccomp compiles:
//
//   const auto code = compile_filter({{SYS_sync, SCMP_ACT_ERRNO(EPERM)}}, SCMP_ACT_ALLOW);
//   if (code) install_filter(*code);
//
// Compiling is slow and allocates memory, unlike installing. So a parent can compile once for all its children.
#pragma once

#include <linux/filter.h>
#include <seccomp.h>

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace harness {

struct CallRule {
  long call = 0;
  uint32_t action = SCMP_ACT_ALLOW;
  std::vector<scmp_arg_cmp> conditions = {};  // all must hold; at most one for each argument
};
using FilterCode = std::vector<sock_filter>;

// Rules have no order, so those with different actions must not overlap. `otherwise` is the action for calls that match
// no rule, and for those of another architecture. A failure also sets errno.
std::expected<FilterCode, std::string> compile_filter(const std::vector<CallRule>& rules, uint32_t otherwise);

// Filters the calling thread and its future descendants, and returns what seccomp(2) does. The caller needs
// CAP_SYS_ADMIN, or must have set PR_SET_NO_NEW_PRIVS.
int install_filter(const FilterCode& code, unsigned long flags = 0);

}  // namespace harness
