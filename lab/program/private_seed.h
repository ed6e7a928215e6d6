// The seed with which `lab grade` tests if none is given. Students cannot tune their programs to it, and it is kept, so
// that a submission gets the same grade again.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

namespace harness::lab {

uint64_t random_seed();  // beyond all that practice reaches

struct PrivateSeed {
  uint64_t seed = 0;
  std::filesystem::path file;
};
// Reads this user's seed, and creates it the first time.
std::expected<PrivateSeed, std::string> private_seed();

}  // namespace harness::lab
