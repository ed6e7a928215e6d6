#include "harness/base/scratch.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace harness {
namespace {

constexpr char kScratchPrefix[] = "harness-", kScratchMark[] = ".temporary-folder-of-the-harness";

Fd open_scratch(const std::filesystem::path& path) {
  return Fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

}  // namespace

Scratch::Scratch(const std::string& what, const std::filesystem::path& parent) {
  std::string pattern = parent / (kScratchPrefix + what + "-XXXXXX");
  if (::mkdtemp(pattern.data()) == nullptr) {
    const std::error_code error(errno, std::generic_category());
    throw std::filesystem::filesystem_error("cannot create a temporary folder", parent, error);
  }
  path_ = pattern;
  lock_ = open_scratch(path_);
  // The mark comes last, so that no other process finds it on a folder that is not locked yet.
  if (::flock(lock_.get(), LOCK_EX) == 0) ::mknodat(lock_.get(), kScratchMark, S_IFREG | 0600, 0);
}

Scratch::~Scratch() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

void remove_abandoned_scratch(std::filesystem::path parent) {
  std::error_code error, ignored;
  if (parent.empty()) parent = std::filesystem::temp_directory_path(ignored);
  for (std::filesystem::directory_iterator entry(parent, error), end; !error && entry != end; entry.increment(error)) {
    if (!entry->path().filename().native().starts_with(kScratchPrefix)) continue;
    const Fd folder = open_scratch(entry->path());
    struct stat status {};
    if (folder && ::fstat(folder.get(), &status) == 0 && status.st_uid == ::geteuid() &&
        ::faccessat(folder.get(), kScratchMark, F_OK, 0) == 0 && ::flock(folder.get(), LOCK_EX | LOCK_NB) == 0)
      std::filesystem::remove_all(entry->path(), ignored);
  }
}

}  // namespace harness
