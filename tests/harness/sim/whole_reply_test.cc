#include "harness/sim/whole_reply.h"

#include <gtest/gtest.h>

#include "harness/systems/resp.h"

namespace harness::sim {
namespace {

std::string spelled_out(const Reply& reply) {
  std::string text =
      std::to_string(static_cast<int>(reply.kind)) + "'" + reply.text + "'" + std::to_string(reply.integer);
  for (const Reply& element : reply.elements) text += "(" + spelled_out(element) + ")";
  return text;
}

TEST(AWholeReply, IsWhatHiredisReadsAndNoPartOfItIsAReply) {
  using namespace std::string_view_literals;
  for (const std::string_view bytes :
       {"+OK\r\n"sv, "-ERR no such key\r\n"sv, ":-9223372036854775808\r\n"sv, "$0\r\n\r\n"sv, "$5\r\na\r\n\0b\r\n"sv,
        "$-1\r\n"sv, "*-1\r\n"sv, "*0\r\n"sv, "*2\r\n*3\r\n$4\r\neggs\r\n:2\r\n$-1\r\n*1\r\n+\r\n"sv}) {
    ReplyReader reader;
    reader.feed(bytes);
    const auto expected = reader.next();
    const std::optional<Reply> reply = parse_whole_reply(bytes);
    ASSERT_TRUE(expected && *expected && reply) << bytes;
    EXPECT_EQ(spelled_out(*reply), spelled_out(**expected));
    for (size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(parse_whole_reply(bytes.substr(0, size))) << bytes;
  }
}

TEST(AWholeReply, IsRefusedIfMalformed) {
  std::string deep;
  for (int i = 0; i < 100'000; ++i) deep += "*1\r\n";
  deep += ":1\r\n";
  for (const std::string bytes : {"?1\r\n", ":\r\n", ":1x\r\n", ":9223372036854775808\r\n", "$-2\r\n", "$1\r\nab\r\n",
                                  "*-2\r\n", "*999999999999\r\n:1\r\n", deep.c_str()}) {
    EXPECT_FALSE(parse_whole_reply(bytes)) << bytes.substr(0, 30);
  }
}

}  // namespace
}  // namespace harness::sim
