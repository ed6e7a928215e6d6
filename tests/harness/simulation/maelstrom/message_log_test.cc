#include "harness/simulation/maelstrom/message_log.h"

#include <gtest/gtest.h>

#include "harness/base/scratch.h"
#include "harness/simulation/maelstrom/message_picture.h"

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
  EXPECT_EQ(log.flush(), "it reached its size limit, so the last 2 lines are missing");
  EXPECT_EQ(std::filesystem::file_size(scratch.path() / "messages"), size);
}

TEST(MessageLog, SaysThatTheDiskIsFull) {
  MessageLog log("/dev/full");
  log.add({}, "send", "{}");
  EXPECT_EQ(log.flush(), "it could not be written");
}

TEST(MessagePicture, HasAnArrowForEachMessageAndHalfOfOneThatIsLost) {
  MessagePicture picture({"n0", "n1"});
  picture.add("receive", R"({"id":0,"src":"c7","dest":"n0","body":{"type":"<a>"}})");
  picture.add("send", R"({"id":1,"src":"n0","dest":"n1","body":{"type":"lost"}})");
  picture.add("send", R"({"id":2,"src":"n0","dest":"n1","body":{"type":"kept","delta":3}})");
  picture.add("send", R"({"id":3,"src":"n0","dest":"clock","body":{"type":"sleep"}})");
  picture.add("receive", R"({"id":2,"src":"n0","dest":"n1","body":{"type":"kept"}})");
  const std::string svg = picture.svg();
  for (const char* part : {">clients<", ">kept 3<", ">&#60;a&#62;<", "M425 40L85 40",
                           "M85 54L170 54' stroke='#c00' stroke-dash", "M85 68L255 82"}) {
    EXPECT_NE(svg.find(part), std::string::npos) << part << "\n" << svg;
  }
}

}  // namespace
}  // namespace harness::maelstrom
