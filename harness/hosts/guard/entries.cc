#include "harness/hosts/guard/entries.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <string_view>

#include "harness/base/system_calls.h"

namespace harness {
namespace {

// Holes stay holes.
bool copy_contents(const Fd& from, const Fd& to, off_t size) {
  for (off_t at = 0; (at = ::lseek(from.get(), at, SEEK_DATA)) >= 0;) {
    const off_t end = ::lseek(from.get(), at, SEEK_HOLE);
    if (::lseek(to.get(), at, SEEK_SET) < 0 ||
        ::sendfile(to.get(), from.get(), &at, static_cast<size_t>(end - at)) <= 0)
      return false;
  }
  return errno == ENXIO && ::ftruncate(to.get(), size) == 0;
}

bool copy_regular_file(const std::filesystem::path& from, const std::filesystem::path& to, off_t size) {
  const Fd source(::open(from.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!source) return false;
  const Fd named(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  const bool copied = named && copy_contents(source, named, size);
  if (named && !copied) ::unlink(to.c_str());
  return copied;
}

}  // namespace

std::optional<struct stat> entry_status(const std::filesystem::path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
  return status;
}

std::vector<std::string> entry_names(const std::filesystem::path& folder, bool only_folders) {
  std::vector<std::string> names;
  DIR* listing = ::opendir(folder.c_str());
  if (listing == nullptr) return names;
  while (const dirent* entry = ::readdir(listing)) {
    const std::string_view name = entry->d_name;
    const bool may_be_folder = entry->d_type == DT_DIR || entry->d_type == DT_UNKNOWN;
    if (name != "." && name != ".." && (may_be_folder || !only_folders)) names.emplace_back(name);
  }
  ::closedir(listing);
  std::ranges::sort(names);
  return names;
}

bool entries_differ(const std::filesystem::path& one, const std::filesystem::path& other) {
  const auto a = entry_status(one), b = entry_status(other);
  if (!a || !b || a->st_mode != b->st_mode || a->st_uid != b->st_uid || a->st_gid != b->st_gid) return true;
  std::error_code ignored;
  if (S_ISLNK(a->st_mode)) return read_symlink(one, ignored) != read_symlink(other, ignored);
  if (!S_ISREG(a->st_mode)) return false;
  if (a->st_size != b->st_size) return true;
  using Bytes = std::istreambuf_iterator<char>;
  std::ifstream first(one, std::ios::binary), second(other, std::ios::binary);
  return !std::equal(Bytes(first), Bytes(), Bytes(second), Bytes());
}

bool copy_entry(const std::filesystem::path& from, const std::filesystem::path& to) {
  const auto status = entry_status(from);
  if (!status) return false;
  const mode_t mode = status->st_mode;
  std::error_code ignored;
  const bool made = S_ISREG(mode)   ? copy_regular_file(from, to, status->st_size)
                    : S_ISDIR(mode) ? ::mkdir(to.c_str(), 0700) == 0
                    : S_ISLNK(mode) ? ::symlink(read_symlink(from, ignored).c_str(), to.c_str()) == 0
                                    : ::mknod(to.c_str(), mode, status->st_rdev) == 0;
  if (!made) return false;
  (void)!::lchown(to.c_str(), status->st_uid, status->st_gid);
  if (!S_ISLNK(mode)) ::chmod(to.c_str(), mode & ALLPERMS);
  const timespec times[] = {status->st_atim, status->st_mtim};
  ::utimensat(AT_FDCWD, to.c_str(), times, AT_SYMLINK_NOFOLLOW);
  return true;
}

}  // namespace harness
