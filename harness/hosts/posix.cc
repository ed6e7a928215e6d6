#include "harness/hosts/posix.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

namespace harness {

Status write_proc(const std::string& path, std::string_view text) {
  const Fd file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (!file) return errno_error(path);
  if (write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
    return errno_error(fmt::format("writing \"{}\" to {}", text, path));
  }
  return {};
}

}  // namespace harness
