#include "node/runtime/command_line.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace node {
namespace {

std::expected<std::variant<CommandLine, HelpAsked>, std::string> parse(std::vector<const char*> arguments) {
  arguments.insert(arguments.begin(), "dynamo-node");
  return parse_command_line(static_cast<int>(arguments.size()), arguments.data());
}

CommandLine parsed(std::vector<const char*> arguments) {
  auto result = parse(std::move(arguments));
  if (!result) throw std::runtime_error(result.error());
  return std::get<CommandLine>(*result);
}

std::string refusal(std::vector<const char*> arguments) {
  const auto result = parse(std::move(arguments));
  return result ? "accepted" : result.error();
}

constexpr const char* kThree = "n1=10.0.0.1:7000,n2=10.0.0.2:7000,n3=10.0.0.3:7000";

// A node listens on 127.0.0.1 by default.
TEST(CommandLine, WithoutArgumentsANodeIsAloneOnADisk) {
  const CommandLine line = parsed({});
  EXPECT_TRUE(line.bare);
  EXPECT_EQ(line.listen.text(), "127.0.0.1:7000");
  EXPECT_EQ(line.storage, StorageKind::kLmdb);
  EXPECT_EQ(line.options.process.data, "n1.dynamo");
  ASSERT_EQ(line.options.peers.size(), 1u);
  EXPECT_EQ(line.options.peers[0].address, "127.0.0.1:7000");
  EXPECT_EQ(line.options.replicas, 3) << "once the cluster has as many members";
}

TEST(CommandLine, QuorumsDefaultToMajoritiesOfTheReplicas) {
  EXPECT_EQ(parsed({"--peers", kThree}).options.replicas, 3);
  EXPECT_EQ(parsed({"--peers", kThree}).options.read_quorum, 2);
  EXPECT_EQ(parsed({"--peers", kThree}).options.write_quorum, 2);
  EXPECT_EQ(parsed({"--peers", kThree, "--replicas", "2"}).options.write_quorum, 2);
  EXPECT_EQ(parsed({"--peers", kThree, "--replicas", "1"}).options.write_quorum, 1);
}

TEST(CommandLine, DefaultsAreThoseOfOptions) {
  const Options expected;
  const Options options = parsed({}).options;
  EXPECT_EQ(options.ring, expected.ring);
  EXPECT_EQ(options.mode, expected.mode);
  EXPECT_EQ(options.merge, expected.merge);
  EXPECT_EQ(options.hints, expected.hints);
  EXPECT_EQ(options.anti_entropy, expected.anti_entropy);
  EXPECT_EQ(options.debug_commands, expected.debug_commands);
  EXPECT_EQ(options.bug, expected.bug);
  EXPECT_EQ(options.request_timeout, expected.request_timeout);
  EXPECT_EQ(options.hint_timeout, expected.hint_timeout);
  EXPECT_EQ(options.heartbeat_interval, expected.heartbeat_interval);
  EXPECT_EQ(options.heartbeat_fanout, expected.heartbeat_fanout);
  EXPECT_EQ(options.suspect_after, expected.suspect_after);
  EXPECT_EQ(options.anti_entropy_interval, expected.anti_entropy_interval);
  EXPECT_EQ(options.handoff_interval, expected.handoff_interval);
  EXPECT_EQ(options.hint_batch, expected.hint_batch);
  EXPECT_EQ(options.max_hint_bytes, expected.max_hint_bytes);
}

TEST(CommandLine, EveryKnobArrives) {
  const CommandLine line = parsed({"--name",
                                   "n2",
                                   "--listen",
                                   "[::1]:0",
                                   "--listen-fd",
                                   "9",
                                   "--peers",
                                   kThree,
                                   "--replicas",
                                   "3",
                                   "--read-quorum",
                                   "1",
                                   "--write-quorum",
                                   "3",
                                   "--mode",
                                   "strict",
                                   "--merge",
                                   "union",
                                   "--ring",
                                   "tokens:8",
                                   "--storage",
                                   "lmdb",
                                   "--data",
                                   "/d",
                                   "--hints",
                                   "off",
                                   "--anti-entropy",
                                   "off",
                                   "--request-timeout",
                                   "2000",
                                   "--hint-timeout",
                                   "20",
                                   "--heartbeat-interval",
                                   "30",
                                   "--heartbeat-fanout",
                                   "6",
                                   "--suspect-after",
                                   "90",
                                   "--anti-entropy-interval",
                                   "40",
                                   "--handoff-interval",
                                   "50",
                                   "--hint-batch",
                                   "7",
                                   "--max-hints",
                                   "3",
                                   "--max-clients",
                                   "5",
                                   "--debug-commands",
                                   "--bug",
                                   "forget-hints"});
  EXPECT_EQ(line.listen.text(), "[::1]:0");
  EXPECT_EQ(line.options.process.listen_fd, 9);
  EXPECT_EQ(line.storage, StorageKind::kLmdb);
  EXPECT_EQ(line.options.process.data, "/d");
  EXPECT_EQ(line.options.process.max_clients, 5u);
  ASSERT_EQ(line.options.peers.size(), 3u);
  EXPECT_EQ(line.options.peers[2].address, "10.0.0.3:7000");
  const Options& options = line.options;
  EXPECT_EQ(options.name, "n2");
  EXPECT_EQ(options.peers[2].name, "n3");
  EXPECT_EQ(options.read_quorum, 1);
  EXPECT_EQ(options.write_quorum, 3);
  EXPECT_EQ(options.mode, Mode::kStrict);
  EXPECT_EQ(options.merge, Merge::kUnion);
  EXPECT_EQ(options.ring.to_string(), "tokens:8");
  EXPECT_FALSE(options.hints);
  EXPECT_FALSE(options.anti_entropy);
  EXPECT_EQ(options.request_timeout, std::chrono::milliseconds(2000));
  EXPECT_EQ(options.hint_timeout, std::chrono::milliseconds(20));
  EXPECT_EQ(options.heartbeat_interval, std::chrono::milliseconds(30));
  EXPECT_EQ(options.heartbeat_fanout, 6u);
  EXPECT_EQ(options.suspect_after, std::chrono::milliseconds(90));
  EXPECT_EQ(options.anti_entropy_interval, std::chrono::milliseconds(40));
  EXPECT_EQ(options.handoff_interval, std::chrono::milliseconds(50));
  EXPECT_EQ(options.hint_batch, 7u);
  EXPECT_EQ(options.max_hint_bytes, size_t{3} << 20);
  EXPECT_TRUE(options.debug_commands);
  EXPECT_EQ(options.bug, Bug::kForgetHints);
}

TEST(CommandLine, MemoryIsChosenAndADirectoryIsNeverIgnored) {
  EXPECT_EQ(parsed({"--data", "/d"}).storage, StorageKind::kLmdb);
  EXPECT_EQ(parsed({"--name", "b", "--join", "10.0.0.1:7000"}).options.process.data, "b.dynamo");
  EXPECT_EQ(parsed({"--storage", "lmdb"}).options.process.data, "n1.dynamo");
  EXPECT_EQ(parsed({"--storage", "memory"}).storage, StorageKind::kMemory);
  EXPECT_EQ(refusal({"--storage", "memory", "--data", "/d"}),
            "--storage memory would not use --data /d: leave out one of them");
  EXPECT_EQ(refusal({"--storage", "redis://a:1", "--data", "/d"}),
            "--storage redis://a:1 would not use --data /d: leave out one of them");
}

TEST(CommandLine, StorageCanBeTheUrlOfARedis) {
  const CommandLine line = parsed({"--storage", "redis://127.0.0.1:6380/2"});
  EXPECT_EQ(line.storage, StorageKind::kRedis);
  EXPECT_EQ(line.redis.port, 6380);
  EXPECT_EQ(line.redis.database, 2);
  EXPECT_EQ(refusal({"--storage", "paper"}),
            "--storage is memory, lmdb or the URL of a Redis: 'paper' is no redis://HOST:PORT[/DB] and no "
            "redis+unix:///PATH: it begins otherwise");
}

TEST(CommandLine, EveryBugHasItsName) {
  for (const BugName& bug : all_bugs()) {
    EXPECT_EQ(parsed({"--bug", std::string(bug.name).c_str()}).options.bug, bug.bug);
  }
}

TEST(CommandLine, HelpNamesEveryOption) {
  const auto result = parse({"--help"});
  ASSERT_TRUE(result);
  const std::string& help = std::get<HelpAsked>(*result).text;
  for (const char* option :
       {"--name", "--listen", "--peers", "--replicas", "--storage", "--request-timeout", "--bug"}) {
    EXPECT_NE(help.find(option), std::string::npos) << option;
  }
}

// An N above the number of nodes is refused.
TEST(CommandLine, SettingsThatDoNotFitAreNamedWithBothNumbers) {
  EXPECT_EQ(refusal({"--replicas", "4", "--peers", kThree}), "replicas 4 exceeds the number of peers, 3");
  EXPECT_EQ(refusal({"--read-quorum", "4", "--peers", kThree}), "read_quorum 4 exceeds replicas 3");
  EXPECT_EQ(refusal({"--write-quorum", "2"}), "write_quorum 2 exceeds replicas 1");
  EXPECT_EQ(refusal({"--write-quorum", "0"}), "--write-quorum 0 is less than 1");
  EXPECT_EQ(refusal({"--ring", "tokens:0"}), "ring tokens:0 does not count 1 to 4096");
  EXPECT_EQ(refusal({"--ring", "tokens:5000"}), "ring tokens:5000 does not count 1 to 4096");
  EXPECT_EQ(refusal({"--ring", "equal:100"}), "ring equal:100 is no power of two: partitions would not be equal");
  EXPECT_EQ(refusal({"--ring", "tokens:64x"}), "--ring: ring 'tokens:64x' is not tokens[:count] or equal[:partitions]");
  EXPECT_EQ(refusal({"--ring", "tokens:4096", "--peers", "n1=1.1.1.1:7*5"}),
            "ring tokens:4096 of all members: points 20480 exceeds the number of slots, 16384");
  EXPECT_EQ(refusal({"--peers", "n1=1.1.1.1:7*0"}), "--peers: the weight in 'n1=1.1.1.1:7*0' is not 0.01 to 100");
  EXPECT_EQ(refusal({"--request-timeout", "0"}), "request_timeout 0 ms is less than 1 ms");
  EXPECT_EQ(refusal({"--hint-timeout", "1000"}), "hint_timeout 1000 ms is not below request_timeout 1000 ms");
  EXPECT_EQ(refusal({"--suspect-after", "100"}), "heartbeat_interval 100 ms is not below suspect_after 100 ms");
  EXPECT_EQ(refusal({"--hint-batch", "-1"}), "--hint-batch -1 is less than 1");
}

TEST(CommandLine, WrongWordsAreNamed) {
  EXPECT_EQ(refusal({"--listen", "localhost:7000"}),
            "--listen: 'localhost:7000' does not begin with a numeric IP address (IPv6 in brackets)");
  EXPECT_EQ(refusal({"--listen", "127.0.0.1"}), "--listen: '127.0.0.1' is not ip:port");
  EXPECT_EQ(refusal({"--listen", "127.0.0.1:65536"}),
            "--listen: '127.0.0.1:65536' does not end in a port from 0 to 65535");
  EXPECT_EQ(refusal({"--listen-fd", "-3"}), "--listen-fd -3 is no file descriptor");
  EXPECT_EQ(refusal({"--peers", "n1"}), "--peers: 'n1' is not name=ip:port");
  EXPECT_EQ(refusal({"--peers", "n1=1.2.3.4:0"}), "--peers: 'n1=1.2.3.4:0' has port 0");
  EXPECT_EQ(refusal({"--peers", "n2=1.2.3.4:5"}), "peers do not name this node, n1");
  EXPECT_EQ(refusal({"--peers", "n1=1.2.3.4:5,n1=1.2.3.4:6"}), "peers name n1 twice");
  EXPECT_EQ(refusal({"--peers", "n1=1.2.3.4:5,n2=1.2.3.4:5"}), "peers give 1.2.3.4:5 to two nodes, the second is n2");
  EXPECT_EQ(refusal({"--name", "a name"}), "name 'a name' is not 1 to 15 characters of A-Z a-z 0-9 _ -");
  for (const char* word : {"--mode", "--merge", "--storage", "--hints", "--bug", "--ring", "--nonsense"}) {
    const std::string said = refusal({word, "nonsense"});
    EXPECT_NE(said.find(word), std::string::npos) << said;
    EXPECT_EQ(said.find('\n'), std::string::npos) << said;
  }
}

TEST(CommandLine, TheEnvironmentGivesWhatTheCommandLineDoesNot) {
  const Environment environment = [](const char* name) -> const char* {
    if (std::string_view(name) == "DYNAMO_NODE_REQUEST_TIMEOUT") return "3000";
    if (std::string_view(name) == "DYNAMO_NODE_PEERS") return kThree;
    if (std::string_view(name) == "DYNAMO_NODE_DEBUG_COMMANDS") return "true";
    if (std::string_view(name) == "DYNAMO_NODE_MODE") return "strict";
    return nullptr;
  };
  const char* given[] = {"dynamo-node", "--mode", "lin"};
  const auto result = parse_command_line(3, given, environment);
  ASSERT_TRUE(result) << result.error();
  const Options& options = std::get<CommandLine>(*result).options;
  EXPECT_EQ(options.request_timeout, std::chrono::seconds(3));
  EXPECT_EQ(options.peers.size(), 3u);
  EXPECT_TRUE(options.debug_commands);
  EXPECT_EQ(options.mode, Mode::kLin);
  const Environment wrong = [](const char* name) {
    return std::string_view(name) == "DYNAMO_NODE_REPLICAS" ? "three" : nullptr;
  };
  EXPECT_EQ(parse_command_line(1, given, wrong).error(), "DYNAMO_NODE_REPLICAS: Could not convert: --replicas = three");
}

TEST(CommandLine, ANodeListensWhereItsPeersLookForIt) {
  const char* peers = "n1=127.0.0.1:7001,n2=127.0.0.1:7002";
  EXPECT_EQ(parsed({"--name", "n2", "--peers", peers}).listen.text(), "127.0.0.1:7002");
  EXPECT_EQ(parsed({"--name", "n2", "--peers", peers, "--listen", "127.0.0.1:7003"}).listen.text(), "127.0.0.1:7003");
  EXPECT_EQ(parsed({"--name", "n2", "--join", "127.0.0.1:7001"}).listen.text(), "127.0.0.1:7000");
}

}  // namespace
}  // namespace node
