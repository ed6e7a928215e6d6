#include "harness/search/debug/data_copy.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <system_error>

#include "harness/base/printable.h"
#include "harness/base/system_calls.h"

namespace harness {
namespace {

class DataCopy {
 public:
  void add(const std::filesystem::path& from, const std::filesystem::path& to, const std::filesystem::path& name) {
    struct stat status {};
    std::error_code error;
    const Status copied = ::lstat(from.c_str(), &status) != 0 ? errno_error("cannot read it")
                          : S_ISDIR(status.st_mode)           ? add_folder(from, to, name, status)
                          : S_ISREG(status.st_mode)           ? add_file(from, to, status)
                          : S_ISLNK(status.st_mode)
                              ? std::unexpected("it is a link to " + read_symlink(from, error).string())
                              : std::unexpected(std::string("it is a socket, a pipe or a device"));
    if (!copied) left_out.push_back(on_one_line(fmt::format("{}: {}", name.string(), copied.error())));
  }

  std::vector<std::string> left_out;

 private:
  Status add_folder(const std::filesystem::path& from, const std::filesystem::path& to,
                    const std::filesystem::path& name, const struct stat& status) {
    if (::mkdir(to.c_str(), (status.st_mode & 0755) | 0700) != 0) return errno_error("cannot create its copy");
    std::error_code error;
    std::set<std::filesystem::path> entries;
    for (std::filesystem::directory_iterator entry(from, error), end; entry != end; entry.increment(error))
      entries.insert(entry->path().filename());
    for (const std::filesystem::path& entry : entries) add(from / entry, to / entry, name / entry);
    return error ? std::unexpected("cannot read it: " + error.message()) : Status();
  }

  Status add_file(const std::filesystem::path& from, const std::filesystem::path& to, const struct stat& status) {
    constexpr int64_t kBlock = 512;
    const int64_t bytes = std::min<int64_t>(status.st_size, status.st_blocks * kBlock);
    if (bytes > room_) return std::unexpected(fmt::format("the copy of a node may have {} MB", kMaxCopiedMegabytes));
    room_ -= bytes;
    const Fd in = open_to_read(from.c_str());
    if (!in) return errno_error("cannot read it");
    const Fd out(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, (status.st_mode & 0755) | 0600));
    if (out && copy_extents(in, out) && ::ftruncate(out.get(), status.st_size) == 0) return {};
    const auto failure = errno_error("cannot write its copy");
    if (out) ::unlink(to.c_str());  // a part would look like a torn file
    return failure;
  }

  static bool copy_extents(const Fd& in, const Fd& out) {
    for (off_t at = 0; (at = ::lseek(in.get(), at, SEEK_DATA)) >= 0;) {
      const off_t end = ::lseek(in.get(), at, SEEK_HOLE);
      if (::lseek(out.get(), at, SEEK_SET) != at ||
          ::sendfile(out.get(), in.get(), &at, static_cast<size_t>(end - at)) <= 0)
        return false;
    }
    return errno == ENXIO;
  }

  int64_t room_ = kMaxCopiedMegabytes << 20;
};

}  // namespace

std::vector<std::string> copy_data(const std::filesystem::path& from, const std::filesystem::path& to) {
  DataCopy copy;
  copy.add(from, to, to.filename());
  return copy.left_out;
}

}  // namespace harness
