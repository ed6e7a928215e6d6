#include "harness/base/write_rules.h"

#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace harness {
namespace {

constexpr uint64_t kRefer = 1u << 13;     // known since version 2
constexpr uint64_t kTruncate = 1u << 14;  // known since version 3

}  // namespace

long landlock_version() { return ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION); }

uint64_t rights_to_read() {
  return LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
}

uint64_t all_file_rights() {
  const long version = landlock_version();
  return (kRefer - 1) | (version >= 2 ? kRefer : 0) | (version >= 3 ? kTruncate : 0);
}

std::expected<Fd, std::string> make_landlock_rules(uint64_t handled) {
  Fd rules(static_cast<int>(::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0)));
  if (!rules) return errno_error("Landlock is not available");
  return rules;
}

void allow_path(const Fd& rules, const std::filesystem::path& path, uint64_t rights) {
  constexpr uint64_t kOfFiles =
      LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE | kTruncate;
  const Fd file(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct stat status {};
  if (!file || ::fstat(file.get(), &status) != 0 || S_ISLNK(status.st_mode)) return;
  const landlock_path_beneath_attr rule{S_ISDIR(status.st_mode) ? rights : rights & kOfFiles, file.get()};
  ::syscall(SYS_landlock_add_rule, rules.get(), LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
}

std::expected<Fd, std::string> make_write_rules(const std::vector<std::filesystem::path>& writable, bool keep_data) {
  if (keep_data && landlock_version() == 1)
    return std::unexpected(std::string("Landlock needs Linux 5.19 to let a store rename its own files"));
  const uint64_t to_write = all_file_rights() & ~rights_to_read();
  return make_landlock_rules(to_write).transform([&](Fd rules) {
    for (const char* harmless :
         {"/dev/null", "/dev/zero", "/dev/full", "/dev/urandom", "/dev/tty", "/dev/ptmx", "/dev/pts", "/proc"})
      allow_path(rules, harmless, to_write);
    // The dot makes the path lead through a link to a folder.
    std::error_code missing;
    for (const std::filesystem::path& path : writable)
      allow_path(rules, is_directory(path, missing) ? path / "." : path, to_write);
    return rules;
  });
}

// Root needs no PR_SET_NO_NEW_PRIVS, and so keeps sudo.
bool obey_landlock_rules(int rules) {
  const auto obey = [rules] { return ::syscall(SYS_landlock_restrict_self, rules, 0) == 0; };
  return obey() || (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && obey());
}

}  // namespace harness
