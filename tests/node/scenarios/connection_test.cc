// The state of a connection: HELLO and RESP3, CLIENT, MULTI, QUIT. Replies are compared byte by byte.
#include <gtest/gtest.h>

#include <functional>

#include "node/node.h"
#include "node/wire/resp.h"

namespace node {
namespace {

using namespace std::chrono_literals;  // NOLINT

Options one_node() {
  Options options;
  options.peers = {{"n1", "[::1]:7000"}};
  options.replicas = options.read_quorum = options.write_quorum = 1;
  options.debug_commands = true;
  return options;
}

class ConnectionTest : public testing::Test {
 protected:
  ConnectionTest() {
    step(Start{{1, 2}, {}, {"[::1]:7000", ""}});
    step(ClientCame{1, "[::1]:50001", "[::1]:7000"});
    step(ClientCame{2, "10.0.0.9:50002", "10.0.0.1:7000"});
  }

  void step(Input input) {
    for (Effect& effect : node_.step(now_, 0ms, std::move(input))) {
      if (auto* reply = std::get_if<Reply>(&effect)) reply_ = std::move(*reply);
      if (auto* persist = std::get_if<Persist>(&effect)) unsynced_ = persist->number;
    }
    if (const uint64_t through = std::exchange(unsynced_, 0); through > 0) step(Persisted{through});
  }

  std::string ask(const std::string& line, ClientId client = 1, bool after_refusal = false) {
    resp::RespReader reader;
    reader.feed(line + "\n");
    Words words;
    std::string error;
    EXPECT_EQ(reader.next(words, error), resp::RespReader::Result::kRequest) << line;
    reply_ = {};
    now_ += 1ms;
    step(ClientRequest{client, ++ticket_, std::move(words), 0, now_, after_refusal});
    EXPECT_EQ(reply_.ticket, ticket_) << line << " got no reply";
    return reply_.resp;
  }

  Node node_{one_node()};
  Instant now_{1s};
  uint64_t ticket_ = 0;
  uint64_t unsynced_ = 0;
  Reply reply_;
};

// ---- HELLO

TEST_F(ConnectionTest, HelloTellsTheVersionAndWithoutArgumentsKeepsIt) {
  EXPECT_TRUE(ask("HELLO").starts_with("*14\r\n$6\r\nserver\r\n$5\r\nredis\r\n"));
  EXPECT_NE(ask("HELLO").find("$5\r\nproto\r\n:2\r\n"), std::string::npos);
  EXPECT_TRUE(ask("HELLO 3").starts_with("%7\r\n$6\r\nserver\r\n"));
  EXPECT_NE(ask("HELLO").find("$5\r\nproto\r\n:3\r\n"), std::string::npos);
  EXPECT_EQ(ask("GET none", 2), "$-1\r\n") << "another connection";
  EXPECT_TRUE(ask("HELLO 2").starts_with("*14\r\n"));
}

TEST_F(ConnectionTest, HelloTakesTheUserAndAName) {
  EXPECT_EQ(ask("HELLO 3 AUTH default secret SETNAME me").front(), '%');
  EXPECT_EQ(ask("CLIENT GETNAME"), "$2\r\nme\r\n");
  EXPECT_EQ(ask("AUTH default secret"), "+OK\r\n");
  EXPECT_TRUE(ask("AUTH secret").starts_with("-ERR AUTH <password> called without any password configured"));
}

TEST_F(ConnectionTest, AHelloThatIsRefusedChangesNothing) {
  EXPECT_TRUE(ask("HELLO 4").starts_with("-NOPROTO "));
  EXPECT_TRUE(ask("HELLO three").starts_with("-ERR Protocol version"));
  EXPECT_TRUE(ask("HELLO 3 AUTH root secret").starts_with("-WRONGPASS "));
  EXPECT_TRUE(ask("HELLO 3 SETNAME me AUTH default").starts_with("-ERR Syntax error in HELLO option 'AUTH'"));
  EXPECT_TRUE(ask("HELLO 3 SETNAME \"a b\"").starts_with("-ERR Client names cannot contain"));
  EXPECT_EQ(ask("CLIENT GETNAME"), "$-1\r\n");
}

// ---- The types of RESP3, as Redis 7 gives them

TEST_F(ConnectionTest, Resp3HasNullsSetsMapsAndText) {
  ask("HELLO 3");
  EXPECT_EQ(ask("GET none"), "_\r\n");
  EXPECT_EQ(ask("SADD likes ann"), ":1\r\n");
  EXPECT_EQ(ask("SMEMBERS likes"), "~1\r\n$3\r\nann\r\n");
  EXPECT_TRUE(ask("SMEMBERS likes WITHTAGS").starts_with("*1\r\n*2\r\n"));
  EXPECT_EQ(ask("SISMEMBER likes ann"), ":1\r\n");
  EXPECT_EQ(ask("CONFIG GET n"), "%1\r\n$1\r\nn\r\n$1\r\n1\r\n");
  EXPECT_EQ(ask("COMMAND INFO nosuch ping"),
            "*2\r\n_\r\n*10\r\n$4\r\nping\r\n:-1\r\n~1\r\n+readonly\r\n:0\r\n:0\r\n:0\r\n~0\r\n~0\r\n~0\r\n~0\r\n");
  const std::string get = ask("COMMAND INFO get");
  EXPECT_NE(get.find("~1\r\n%2\r\n$12\r\nbegin_search\r\n%2\r\n$4\r\ntype\r\n"), std::string::npos) << get;
  EXPECT_NE(get.find("$4\r\nspec\r\n%3\r\n$7\r\nlastkey\r\n:0\r\n"), std::string::npos) << get;
  EXPECT_TRUE(ask("COMMAND DOCS ping").starts_with("%1\r\n$4\r\nping\r\n%3\r\n"));
  EXPECT_TRUE(ask("CLUSTER SHARDS").starts_with("*1\r\n%2\r\n$5\r\nslots\r\n*2\r\n"));
  EXPECT_EQ(ask("INFO cluster"), "=34\r\ntxt:# Cluster\r\ncluster_enabled:1\r\n\r\n");
  EXPECT_TRUE(ask("ADMIN STATUS").starts_with("%12\r\n"));
  EXPECT_EQ(ask("DEBUG STATS").front(), '%');
  EXPECT_TRUE(ask("SET likes x").starts_with("-WRONGTYPE "));
}

TEST_F(ConnectionTest, MetaIsAMapBesideTheReply) {
  ask("SADD likes ann");
  ask("SESSION META ON");
  EXPECT_TRUE(ask("SMEMBERS likes").starts_with("*2\r\n*1\r\n$3\r\nann\r\n"));
  ask("HELLO 3");
  EXPECT_TRUE(ask("SMEMBERS likes").starts_with("*2\r\n~1\r\n$3\r\nann\r\n%7\r\n"));
  EXPECT_TRUE(ask("GET none").starts_with("*2\r\n_\r\n%7\r\n"));
}

// ---- CLIENT

TEST_F(ConnectionTest, ClientsAreListedByWhatTheySaidAndDid) {
  EXPECT_EQ(ask("CLIENT ID", 2), ":2\r\n");
  EXPECT_EQ(ask("CLIENT SETNAME reader", 2), "+OK\r\n");
  EXPECT_EQ(ask("CLIENT SETINFO LIB-NAME mylib", 2), "+OK\r\n");
  ask("GET k", 2);
  now_ += 5s;
  const std::string list = ask("CLIENT LIST");
  EXPECT_NE(list.find("id=1 addr=[::1]:50001 laddr=[::1]:7000 name= age=5 idle=0 flags=N"), std::string::npos) << list;
  EXPECT_NE(list.find("\nid=2 addr=10.0.0.9:50002 laddr=10.0.0.1:7000 name=reader age=5 idle=5 "), std::string::npos);
  EXPECT_NE(list.find(" cmd=get user=default redir=-1 resp=2 lib-name=mylib lib-ver=\n"), std::string::npos) << list;
  EXPECT_EQ(ask("CLIENT LIST ID 2 7").find("id=1 "), std::string::npos);
  EXPECT_EQ(ask("CLIENT LIST TYPE replica"), "$0\r\n\r\n");
  step(ClientGone{2});
  EXPECT_EQ(ask("CLIENT LIST").find("reader"), std::string::npos);
}

TEST_F(ConnectionTest, ANameCannotBreakTheList) {
  for (const char* name : {"'a b'", "\"a\\nid=7\"", "\"\\x00\"", "\"\\xff\""}) {
    EXPECT_TRUE(ask(std::string("CLIENT SETNAME ") + name).starts_with("-ERR Client names cannot")) << name;
    EXPECT_TRUE(ask(std::string("CLIENT SETINFO lib-ver ") + name).starts_with("-ERR lib-ver cannot")) << name;
  }
  EXPECT_EQ(ask("CLIENT SETNAME " + std::string(257, 'x')), "-TOOBIG name of 257 bytes exceeds 256\r\n");
  ask("CLIENT SETNAME me");
  EXPECT_EQ(ask("CLIENT SETNAME ''"), "+OK\r\n");
  EXPECT_EQ(ask("CLIENT GETNAME"), "$-1\r\n");
}

TEST_F(ConnectionTest, WhatClientCannotDoItRefuses) {
  for (const char* line : {"KILL ID 2", "PAUSE 700", "UNPAUSE", "TRACKING ON", "NOSUCH", "ID 7", "REPLY MAYBE",
                           "NO-EVICT maybe", "LIST TYPE nobody", "LIST ID x", "LIST all"}) {
    EXPECT_TRUE(ask(std::string("CLIENT ") + line).starts_with("-ERR ")) << line;
  }
}

TEST_F(ConnectionTest, ReplyAsksForSilence) {
  EXPECT_EQ(ask("CLIENT REPLY OFF"), "");
  EXPECT_EQ(reply_.answers, Answers::kNone);
  EXPECT_EQ(ask("CLIENT REPLY SKIP"), "");
  EXPECT_EQ(reply_.answers, Answers::kNotTheNext);
  EXPECT_EQ(ask("CLIENT REPLY ON"), "+OK\r\n");
  EXPECT_EQ(reply_.answers, Answers::kAll);
  EXPECT_EQ(ask("RESET"), "+RESET\r\n");
  EXPECT_EQ(reply_.answers, Answers::kAll);
}

TEST_F(ConnectionTest, ResetForgetsWhatTheClientAskedFor) {
  for (const char* line : {"HELLO 3", "CLIENT SETNAME me", "SESSION META ON", "MULTI"}) ask(line);
  ask("RESET");
  EXPECT_EQ(ask("GET none"), "$-1\r\n");
  EXPECT_EQ(ask("CLIENT GETNAME"), "$-1\r\n");
  EXPECT_EQ(ask("EXEC"), "-ERR EXEC without MULTI\r\n");
}

// ---- MULTI

TEST_F(ConnectionTest, ATransactionOfSeveralCommandsIsRefusedAndNothingHappens) {
  EXPECT_EQ(ask("MULTI"), "+OK\r\n");
  EXPECT_EQ(ask("INCR hits"), "+QUEUED\r\n");
  EXPECT_EQ(ask("SET k v"), "+QUEUED\r\n");
  EXPECT_TRUE(ask("EXEC").starts_with("-EXECABORT Transaction discarded because no operation spans several items"));
  EXPECT_EQ(ask("GET hits"), "$-1\r\n");
  EXPECT_EQ(ask("GET k"), "$-1\r\n");
}

TEST_F(ConnectionTest, ATransactionOfOneCommandIsThatCommand) {
  ask("MULTI");
  EXPECT_EQ(ask("INCR hits"), "+QUEUED\r\n");
  EXPECT_EQ(ask("GET hits", 2), "$-1\r\n") << "not yet";
  EXPECT_EQ(ask("EXEC"), "*1\r\n:1\r\n");
  ask("MULTI");
  ask("SET hits x");
  EXPECT_TRUE(ask("EXEC").starts_with("*1\r\n-WRONGTYPE "));
  ask("MULTI");
  ask("PING");
  EXPECT_EQ(ask("EXEC"), "*1\r\n+PONG\r\n");
  ask("MULTI");
  EXPECT_EQ(ask("EXEC"), "*0\r\n");
}

TEST_F(ConnectionTest, AnErrorWhileQueueingDiscardsTheTransaction) {
  for (const char* line : {"NOSUCH", "GET", "MGET a b", "SET k v EX 5", "INCRBY n 01", "PING a b", "ADMIN LEAVE n1",
                           "HELLO 3", "CLIENT REPLY OFF"}) {
    ask("MULTI");
    EXPECT_EQ(ask(line).front(), '-') << line;
    EXPECT_EQ(ask("SET k v"), "+QUEUED\r\n");
    EXPECT_EQ(ask("EXEC"), "-EXECABORT Transaction discarded because of previous errors.\r\n") << line;
  }
  EXPECT_EQ(ask("GET k"), "$-1\r\n");
}

// A command that is too large, or that admission control refuses, never reaches the node's core. The command must still
// abort its transaction.
TEST_F(ConnectionTest, ACommandThatWasRefusedOnTheWayDiscardsTheTransaction) {
  ask("MULTI");
  ask("SET k v");
  EXPECT_EQ(ask("EXEC", 1, true), "-EXECABORT Transaction discarded because of previous errors.\r\n");
  ask("MULTI", 1, true);
  ask("SET k v");
  EXPECT_EQ(ask("EXEC"), "*1\r\n+OK\r\n") << "what was refused before MULTI is no part of it";
}

TEST_F(ConnectionTest, MultiWatchAndDiscardAnswerAsInRedis) {
  EXPECT_EQ(ask("EXEC"), "-ERR EXEC without MULTI\r\n");
  EXPECT_EQ(ask("DISCARD"), "-ERR DISCARD without MULTI\r\n");
  ask("MULTI");
  EXPECT_EQ(ask("MULTI"), "-ERR MULTI calls can not be nested\r\n");
  EXPECT_EQ(ask("WATCH k"), "-ERR WATCH inside MULTI is not allowed\r\n");
  ask("SET k v");
  EXPECT_EQ(ask("DISCARD"), "+OK\r\n");
  EXPECT_EQ(ask("GET k"), "$-1\r\n");
  // The node cannot tell whether a watched key has changed, so it refuses the transaction.
  EXPECT_EQ(ask("WATCH k"), "+OK\r\n");
  ask("MULTI");
  ask("SET k v");
  EXPECT_TRUE(ask("EXEC").starts_with("-EXECABORT Transaction discarded because keys cannot be watched"));
  ask("WATCH k");
  EXPECT_EQ(ask("UNWATCH"), "+OK\r\n");
  ask("MULTI");
  ask("SET k v");
  EXPECT_EQ(ask("EXEC"), "*1\r\n+OK\r\n");
}

// ---- Other behaviour of a connection

// Like Redis, the node puts no brackets around an IPv6 address. Clients split the address at the last colon.
TEST(Moved, HasNoBracketsAroundAnIPv6Address) {
  Options options = one_node();
  options.peers.push_back({"n2", "[::1]:7002"});
  Node first(options);
  options.name = "n2";
  Node second(options);
  first.step(1s, 0ms, Start{{1, 2}, {}, {"[::1]:7000", ""}});
  second.step(1s, 0ms, Start{{3, 4}, {}, {"[::1]:7002", ""}});
  // Exchange messages until the two nodes have met.
  std::function<void(Node&, Node&, Instant, Input)> step = [&](Node& node, Node& other, Instant now, Input input) {
    for (const Effect& effect : node.step(now, 0ms, std::move(input))) {
      if (const auto* send = std::get_if<Send>(&effect)) step(other, node, now, PeerMessage{send->packet});
    }
  };
  for (Instant now = 1s; now < 2s; now += 50ms) step(first, second, now, Alarm{});
  first.step(2s, 0ms, ClientRequest{1, 1, {"SESSION", "REDIRECT", "ON"}});
  std::string moved;
  for (uint64_t i = 2; moved.empty() && i < 100; ++i) {
    for (const Effect& effect : first.step(2s, 0ms, ClientRequest{1, i, {"GET", std::to_string(i)}})) {
      const auto* reply = std::get_if<Reply>(&effect);
      if (reply != nullptr && reply->resp.starts_with("-MOVED ")) moved = reply->resp;
    }
  }
  EXPECT_EQ(moved.substr(moved.rfind(' ') + 1), "::1:7002\r\n");
}

TEST_F(ConnectionTest, WhatComesBehindQuitIsNotCarriedOut) {
  EXPECT_EQ(ask("QUIT"), "+OK\r\n");
  EXPECT_TRUE(reply_.close);
  EXPECT_EQ(ask("SET k v"), "");
  EXPECT_EQ(ask("GET k", 2), "$-1\r\n");
}

TEST_F(ConnectionTest, ACommandHasAsManyWordsAsItsFormSays) {
  for (const char* line : {"PING a b", "TIME x", "DBSIZE x", "READONLY x", "ECHO", "ECHO a b", "SELECT", "MULTI x",
                           "EXEC x", "CONFIG GET", "CLIENT", "RING TABLE JSON x", "WHERE a b", "SNAPSHOT 0 1"}) {
    EXPECT_TRUE(ask(line).starts_with("-ERR wrong number of arguments for '")) << line;
  }
}

TEST_F(ConnectionTest, InfoCountsClientsAndRequests) {
  for (int i = 0; i < 3; ++i) ask("PING", 2);
  const std::string info = ask("INFO clients stats");
  EXPECT_NE(info.find("\r\nconnected_clients:2\r\n"), std::string::npos) << info;
  EXPECT_NE(info.find("\r\ntotal_connections_received:2\r\n"), std::string::npos) << info;
  EXPECT_NE(info.find("\r\ntotal_commands_processed:4\r\n"), std::string::npos) << info;
  EXPECT_EQ(info.find("# Server"), std::string::npos);
  EXPECT_NE(ask("INFO server").find("\r\ntcp_port:7000\r\n"), std::string::npos);
}

TEST_F(ConnectionTest, CommandTellsWhereTheKeyIs) {
  EXPECT_EQ(ask("COMMAND GETKEYS set k v"), "*1\r\n$1\r\nk\r\n");
  EXPECT_EQ(ask("COMMAND GETKEYS ping"), "-ERR The command has no key arguments\r\n");
  EXPECT_EQ(ask("COMMAND GETKEYS nosuch k"), "-ERR Invalid command specified\r\n");
  EXPECT_EQ(ask("COMMAND GETKEYS set k"), "-ERR Invalid number of arguments specified for command\r\n");
  EXPECT_EQ(ask("COMMAND DOCS nosuch"), "*0\r\n");
  EXPECT_EQ(ask("COMMAND INFO nosuch"), "*1\r\n$-1\r\n");
}

}  // namespace
}  // namespace node
