#include "harness/maelstrom/message_log.h"

#include <gtest/gtest.h>

#include "harness/run/scratch.h"

namespace harness::maelstrom {
namespace {

TEST(MessageLog, EndsAtItsLimitWithoutAGapAndSaysSo) {
  const Scratch scratch;
  MessageLog log(scratch.path() / "messages", 100);
  log.add({}, "send", "{}");
  EXPECT_EQ(log.flush(), "");
  const auto size = std::filesystem::file_size(scratch.path() / "messages");
  log.add({}, "send", std::string(100, '1'));
  log.add({}, "send", "{}");
  EXPECT_EQ(log.flush(), "it is full, and lacks the last 2 lines");
  EXPECT_EQ(std::filesystem::file_size(scratch.path() / "messages"), size);
}

TEST(MessageLog, SaysThatTheDiskIsFull) {
  MessageLog log("/dev/full");
  log.add({}, "send", "{}");
  EXPECT_EQ(log.flush(), "it could not be written");
}

}  // namespace
}  // namespace harness::maelstrom
