// Tests those parts of the support for ssh hosts that work without a real host.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <map>

#include "harness/base/scratch.h"
#include "harness/hosts/agent/channel.h"
#include "harness/hosts/ssh/host_list.h"
#include "harness/hosts/ssh/own_rules.h"
#include "harness/hosts/ssh/shipping.h"

namespace harness {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(HostList, IsTheSameInEveryEncodingAndWithEveryLineEnd) {
  const std::vector<SshHost> hosts = {{"db1"}, {"me@db2", "10.0.0.2"}};
  std::string little = "\xFF\xFE", big = "\xFE\xFF";
  for (const char c : "db1\r\nme@db2 10.0.0.2"s) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& text : {"# mine\n\ndb1 # first\n me@db2\t10.0.0.2\n"s, "db1\rme@db2 10.0.0.2"s,
                                  "\xEF\xBB\xBF"s + "db1\r\nme@db2 10.0.0.2\r\n", little, big}) {
    EXPECT_EQ(parse_hosts(text).value(), hosts);
  }
}

TEST(HostList, SaysWhatIsWrong) {
  EXPECT_THAT(parse_hosts("# none\n").error(), HasSubstr("lists no hosts"));
  EXPECT_EQ(parse_hosts("a\r\nb\r\na\r\n").error(), "line 3: a is listed twice");
  EXPECT_EQ(parse_hosts("a b").error(), "line 1: \"b\" is not an IPv4 address");
  EXPECT_THAT(parse_hosts("a 10.0.0.1 c").error(), HasSubstr("unexpected \"c\""));
  for (const char* list : {"a,-v", "a,,b", "a,b c", "a,$b"}) {
    EXPECT_THAT(parse_host_names(list).error(), HasSubstr("is not a valid host")) << list;
  }
  EXPECT_THAT(read_hosts_file("/").error(), HasSubstr("cannot be read: Is a directory"));
}

TEST(OwnRules, AreRemovedFromEveryTableAndNoOthers) {
  const std::string foreign =
      "*nat\n:DOCKER - [0:0]\n-A OUTPUT -j DOCKER\n-A OUTPUT -m comment --comment \"see -j DYNAMOCS\"\nCOMMIT\n";
  EXPECT_EQ(removal_of_own_rules(foreign), "");
  EXPECT_EQ(
      removal_of_own_rules(foreign +
                           "*filter\n:INPUT DROP [1:2]\n:DYNAMOCS - [0:0]\n:DYNAMOCS-A - [0:0]\n"
                           "-A INPUT -j DYNAMOCS\n-A INPUT -p tcp -j ACCEPT\n-A DYNAMOCS -j DYNAMOCS-A\nCOMMIT\n"
                           "*mangle\n:DYNAMOCS-X - [0:0]\n-A INPUT -p tcp -j DYNAMOCS-X\nCOMMIT\n"),
      "*filter\n:DYNAMOCS - [0:0]\n:DYNAMOCS-A - [0:0]\n-D INPUT -j DYNAMOCS\n-X DYNAMOCS\n-X DYNAMOCS-A\nCOMMIT\n"
      "*mangle\n:DYNAMOCS-X - [0:0]\n-D INPUT -p tcp -j DYNAMOCS-X\n-X DYNAMOCS-X\nCOMMIT\n");
}

TEST(AgentChannel, HasOneByteOrderAndNeedsNoSocket) {
  const auto pipe = open_pipe();
  const Channel channel(pipe->reader.get(), pipe->writer.get());
  ASSERT_TRUE(channel.send({"ab", ""}));
  EXPECT_EQ(channel.receive_bytes(14, {}).value(), "\0\0\0\2\0\0\0\2ab\0\0\0\0"s);
  ASSERT_TRUE(channel.send({"a\0b"s}));
  EXPECT_THAT(channel.receive().value(), ElementsAre("a\0b"s));
}

TEST(AgentChannel, TellsSilenceFromTextFromTheEnd) {
  constexpr std::chrono::milliseconds kShort{1};
  auto pipe = open_pipe();
  const Channel channel(pipe->reader.get(), pipe->writer.get());
  EXPECT_EQ(channel.receive(kShort).error(), Channel::Failure::kSilent);
  ASSERT_TRUE(channel.send_bytes("Hey!", {}));
  EXPECT_EQ(channel.receive().error(), Channel::Failure::kGarbled);
  EXPECT_EQ(channel.send({std::string(1 << 21, 'x')}, kShort).error(), Channel::Failure::kSilent) << "nobody reads";
  pipe->writer.close();
  EXPECT_EQ(channel.receive().error(), Channel::Failure::kClosed);
}

class MachineThatKeepsFiles : public Machine {
 public:
  std::vector<std::string> received;

  std::string folder() const override { return "/there"; }
  Result<void> start(const std::string&, const Words&) override { return {}; }
  Result<uint64_t> signal(const std::string&, Signal) override { return 0; }
  Result<void> finish(const std::string&, std::chrono::milliseconds) override { return {}; }
  Result<pid_t> pid(const std::string&) override { return 0; }
  std::vector<ProcessEnd> reap() override { return {}; }
  Result<std::string> run(const Words&, const std::string&) override { return ""; }
  Result<std::string> fetch(const std::string&, uint64_t) override { return ""; }
  Result<Listener> listener(const std::string&, uint16_t) override { return Listener::kNone; }
  Result<std::vector<int>> try_routes(const Routes&, uint16_t, std::chrono::milliseconds) override { return {}; }
  Result<void> put(const std::string&, const std::string& content, bool) override {
    received.push_back(content);
    return {};
  }
};

TEST(Shipping, CopiesWhatCommandsNameOnceAndNothingElse) {
  const Scratch scratch("shipping");
  const std::string root = scratch.path() / "my store";
  std::filesystem::create_directories(root + "/lib");
  for (const char* name : {"/a.conf", "/lib/b.py", "/unnamed", "-other"}) std::ofstream(root + name) << name;
  MachineThatKeepsFiles machine;
  Shipping shipping(machine, {root});
  const std::string copy = "/there/files" + root;
  EXPECT_THAT(shipping
                  .localize({"--config=" + root + "/a.conf", "cat '" + root + "/a.conf' " + root + "/lib; true",
                             root + "-other", root + "/missing", "/etc/passwd"})
                  .value(),
              ElementsAre("--config=" + copy + "/a.conf", "cat '" + copy + "/a.conf' " + copy + "/lib; true",
                          root + "-other", root + "/missing", "/etc/passwd"));
  EXPECT_THAT(machine.received, ElementsAre("/a.conf", "/lib/b.py"));
}

}  // namespace
}  // namespace harness
