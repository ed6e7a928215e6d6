#include "harness/base/call_filter.h"

#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "harness/base/system_calls.h"

namespace harness {

std::expected<FilterCode, std::string> compile_filter(const std::vector<CallRule>& rules, uint32_t otherwise) {
  const Fd file(::memfd_create("filter", MFD_CLOEXEC));  // libseccomp 2.5 exports only to a file
  if (!file) return errno_error("memfd_create");
  const std::unique_ptr<void, decltype(&seccomp_release)> filter(seccomp_init(otherwise), seccomp_release);
  int result = filter ? seccomp_attr_set(filter.get(), SCMP_FLTATR_ACT_BADARCH, otherwise) : -ENOMEM;
  for (const auto& [call, action, conditions] : rules) {
    if (result != 0) break;
    result = seccomp_rule_add_array(filter.get(), action, static_cast<int>(call),
                                    static_cast<unsigned>(conditions.size()), conditions.data());
  }
  if (result == 0) result = seccomp_export_bpf(filter.get(), file.get());
  errno = -result;
  if (result != 0) return errno_error("compiling a seccomp filter");
  FilterCode code(static_cast<size_t>(::lseek(file.get(), 0, SEEK_END)) / sizeof(sock_filter));
  if (::pread(file.get(), code.data(), code.size() * sizeof(sock_filter), 0) < 0)
    return errno_error("reading a seccomp filter");
  return code;
}

int install_filter(const FilterCode& code, unsigned long flags) {
  const sock_fprog program{static_cast<uint16_t>(code.size()), const_cast<sock_filter*>(code.data())};
  return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program));
}

}  // namespace harness
