#include "lab/program/private_seed.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <random>

#include "harness/base/system_calls.h"

namespace harness::lab {

uint64_t random_seed() {
  constexpr uint64_t kBeyondPractice = 1'000'000;
  return kBeyondPractice + std::random_device()();
}

std::expected<PrivateSeed, std::string> private_seed() {
  const char *state = std::getenv("XDG_STATE_HOME"), *home = std::getenv("HOME");
  const std::filesystem::path folder = state != nullptr && *state != '\0'
                                           ? std::filesystem::path(state)
                                           : std::filesystem::path(home == nullptr ? "/" : home) / ".local/state";
  PrivateSeed kept{.file = folder / "dynamocs" / "lab-seed"};
  std::error_code ignored;  // open() says what is wrong
  create_directories(kept.file.parent_path(), ignored);
  // The lock makes two graders that start together agree.
  const Fd file(::open(kept.file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file || ::flock(file.get(), LOCK_EX) != 0)
    return std::unexpected(errno_text("cannot keep a private seed in " + kept.file.string()) +
                           "; give one with --seed");
  if (::lseek(file.get(), 0, SEEK_END) == 0) ::dprintf(file.get(), "%s\n", std::to_string(random_seed()).c_str());
  if (std::ifstream(kept.file) >> kept.seed) return kept;
  return std::unexpected(fmt::format("{} contains no seed: remove it, or give one with --seed", kept.file.string()));
}

}  // namespace harness::lab
