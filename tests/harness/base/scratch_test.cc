#include "harness/base/scratch.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(Scratch, ThatCannotBeMadeIsNotTheCurrentFolder) {
  EXPECT_THROW(Scratch("no/such"), std::filesystem::filesystem_error);
}

}  // namespace
}  // namespace harness
