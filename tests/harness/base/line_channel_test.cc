#include "harness/base/line_channel.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace harness {
namespace {

TEST(LineChannel, JoinsPiecesAndNeverWaits) {
  auto pipe = open_pipe();
  ASSERT_TRUE(pipe);
  LineChannel reader(std::move(pipe->reader));
  std::vector<std::string> lines;
  EXPECT_FALSE(reader.read(lines));
  for (const std::string_view piece : {"one\ntw", "o\n\nthr"}) {
    ASSERT_EQ(write(pipe->writer.get(), piece.data(), piece.size()), static_cast<ssize_t>(piece.size()));
    EXPECT_TRUE(reader.read(lines));
  }
  EXPECT_EQ(lines, (std::vector<std::string>{"one", "two", ""}));
  EXPECT_EQ(reader.unfinished(), 3U);
  EXPECT_FALSE(reader.closed());
  pipe->writer.close();
  EXPECT_FALSE(reader.read(lines));
  EXPECT_TRUE(reader.closed());
}

}  // namespace
}  // namespace harness
