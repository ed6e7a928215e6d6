#include "harness/systems/system.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/dynamo/system/bugs.h"
#include "harness/dynamo/system/settings.h"
#include "harness/systems/all.h"
#include "tests/harness/systems/replies.h"

namespace harness {
namespace {

// Nothing is started, so any existing program can stand in for the node's program.
std::unique_ptr<System> dynamo_system() { return std::move(make_system("dynamo", "/bin/sh").value()); }
std::unique_ptr<System> redis() { return std::move(make_system("redis", "").value()); }

std::vector<Host> hosts(int count) {
  std::vector<Host> made;
  for (int i = 1; i <= count; ++i) {
    Host host;
    host.name = "n" + std::to_string(i);
    host.ip = "10.0.0." + std::to_string(i);
    host.port = 7000;
    host.directory = "/data/" + host.name;
    made.push_back(host);
  }
  return made;
}

std::string joined(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + (word.empty() ? "''" : word);
  return line;
}

std::string refusal(const System& system, const ClusterSettings& settings, const std::string& workload, int nodes) {
  const auto checked = system.check(settings, workload, nodes);
  return checked ? "accepted" : checked.error();
}

TEST(Dynamo, ANodeIsToldItsNameItsPeersAndTheSettings) {
  ClusterSettings settings;
  settings.read_quorum = 1;
  settings.dynamo.hints = false;
  std::vector<Host> two = hosts(2);
  two[1].listen_fd = 9;
  EXPECT_EQ(joined(dynamo_system()->launch(settings, two, 1).node),
            "/bin/sh --name n2 --listen 10.0.0.2:7000 --listen-fd 9 --peers n1=10.0.0.1:7000,n2=10.0.0.2:7000 "
            "--replicas 3 --read-quorum 1 --write-quorum 2 --mode sloppy --merge observed-remove --storage lmdb "
            "--data /data/n2 --hints off --anti-entropy on --request-timeout 1000 --debug-commands");
}

TEST(Dynamo, StrictModeARingAndAPlantedBugReachTheNode) {
  ClusterSettings settings;
  settings.dynamo.ring = "equal:256";
  EXPECT_NE(joined(dynamo_system()->launch(settings, hosts(1), 0).node).find("--ring equal:256"), std::string::npos);
  settings.set_mode(Mode::kStrict);
  settings.dynamo.bug = "persist-late";
  const std::string line = joined(dynamo_system()->launch(settings, hosts(1), 0).node);
  EXPECT_NE(line.find("--mode strict"), std::string::npos) << line;
  EXPECT_NE(line.find("--bug persist-late"), std::string::npos) << line;
  EXPECT_EQ(line.find("--listen-fd"), std::string::npos) << line;
}

TEST(Dynamo, ModeLinIsForRegisters) {
  ClusterSettings settings;
  settings.set_mode(Mode::kLin);
  EXPECT_TRUE(dynamo_system()->check(settings, "register", 5));
  EXPECT_EQ(dynamo_system()->check(settings, "cart", 5).error(),
            "mode lin applies only to registers, but the workload is cart: use --workload register");
  EXPECT_NE(joined(dynamo_system()->launch(settings, hosts(1), 0).node).find("--mode lin"), std::string::npos);
}

TEST(Dynamo, ASettingThatDoesNotFitIsNamedWithItsLimit) {
  const ClusterSettings good;
  EXPECT_EQ(refusal(*dynamo_system(), good, "cart", 5), "accepted");
  EXPECT_EQ(refusal(*dynamo_system(), good, "queue", 5),
            "workload queue is not supported: dynamo supports cart, counter, register, set, register-delete");
  ClusterSettings bad = good;
  EXPECT_EQ(bad.choose_storage("aof").error(),
            "unknown storage \"aof\": choose from memory, lmdb, redis, redis-everysec");
  bad = good;
  bad.dynamo.ring = "round:5";
  EXPECT_EQ(refusal(*dynamo_system(), bad, "cart", 5), "unknown ring \"round\": choose from tokens, equal");
  bad = good;
  bad.dynamo.bug = "eat-my-data";
  EXPECT_NE(refusal(*dynamo_system(), bad, "cart", 5), "accepted");
}

TEST(Dynamo, OnRedisEachNodeHasAServerOfItsOwn) {
  std::vector<Host> one = hosts(1);
  one[0].storage_ip = "127.0.0.1";
  one[0].storage_port = 6379;
  ClusterSettings settings;
  EXPECT_TRUE(dynamo_system()->launch(settings, one, 0).storage.empty());
  settings.storage = Storage::kRedis;
  EXPECT_EQ(refusal(*dynamo_system(), settings, "cart", 5), "accepted");
  const std::string node = joined(dynamo_system()->launch(settings, one, 0).node);
  EXPECT_NE(node.find("--storage redis://127.0.0.1:6379"), std::string::npos) << node;
  EXPECT_EQ(node.find("--data"), std::string::npos) << node;
  std::string server = joined(dynamo_system()->launch(settings, one, 0).storage);
  EXPECT_NE(server.find("--bind 127.0.0.1 --port 6379 --dir /data/n1"), std::string::npos) << server;
  EXPECT_NE(server.find("--appendonly yes --appendfsync always"), std::string::npos) << server;
  settings.storage = Storage::kRedisEverysec;
  server = joined(dynamo_system()->launch(settings, one, 0).storage);
  EXPECT_NE(server.find("--appendonly yes --appendfsync everysec"), std::string::npos) << server;
}

TEST(Redis, OneServerSyncsBeforeItAnswersUnlessItIsToKeepNothing) {
  ClusterSettings settings = redis()->traits().settings;
  std::string line = joined(redis()->launch(settings, hosts(1), 0).node);
  EXPECT_NE(line.find("--bind 10.0.0.1 --port 7000 --dir /data/n1"), std::string::npos) << line;
  EXPECT_NE(line.find("--save '' --appendonly yes --appendfsync always"), std::string::npos) << line;
  settings.storage = Storage::kMemory;
  line = joined(redis()->launch(settings, hosts(1), 0).node);
  EXPECT_NE(line.find("--save '' --appendonly no"), std::string::npos) << line;
}

TEST(Redis, WhatOneServerCannotDoIsRefusedWithTheReason) {
  const ClusterSettings good = redis()->traits().settings;
  EXPECT_EQ(refusal(*redis(), good, "register", 1), "accepted");
  EXPECT_EQ(refusal(*redis(), good, "counter", 1), "accepted");
  EXPECT_EQ(refusal(*redis(), good, "set", 1), "accepted");
  EXPECT_EQ(refusal(*redis(), good, "cart", 1),
            "workload cart is not supported: redis supports register, counter, set, register-delete");
  EXPECT_EQ(refusal(*redis(), good, "register", 5), "nodes 5: the target redis always runs a single redis-server");
  ClusterSettings bad = good;
  bad.set_mode(Mode::kSloppy);
  EXPECT_EQ(refusal(*redis(), bad, "register", 1), "--sloppy has no effect: a single redis-server is linearizable");
  bad = good;
  EXPECT_EQ(bad.choose_storage("lmdb").error(), "unknown storage \"lmdb\": choose from aof, memory");
}

TEST(Systems, EveryListedOneCanBeMadeAndAcceptsItsOwnDefaults) {
  for (const SystemInfo& info : all_systems()) {
    const auto made = make_system(info.name, "/bin/sh");
    ASSERT_TRUE(made) << made.error();
    EXPECT_EQ((*made)->name(), info.name);
    EXPECT_EQ(refusal(**made, (*made)->traits().settings, "counter", (*made)->traits().nodes), "accepted");
  }
}

TEST(Systems, AnUnknownNameOrAMissingProgramIsAnError) {
  const std::string error = make_system("riak", "").error();
  EXPECT_TRUE(error.starts_with("unknown target \"riak\": choose from dynamo, maelstrom, redis, ")) << error;
  EXPECT_TRUE(error.ends_with(", or name a file NAME.toml")) << error;
  EXPECT_EQ(make_system("dynamo", "/no/such/dynamo-node").error(),
            "dynamo-node not found: /no/such/dynamo-node: No such file or directory");
}

TEST(Bugs, EachIsKnownToTheNodesSystem) {
  for (const BugInfo& bug : all_bugs()) {
    ClusterSettings settings;
    settings.dynamo.bug = bug.name;
    EXPECT_EQ(refusal(*dynamo_system(), settings, "cart", 5), "accepted") << bug.name;
    EXPECT_NE(bug.flags.find("--workload "), std::string_view::npos) << bug.name;
    EXPECT_FALSE(bug.checker.empty()) << bug.name;
  }
}

// The cluster is ready only once each node has heard from all others since the last fault ended. Until then, a node
// might still declare a peer down.
TEST(DynamoReady, OnceAllHaveHeardEachOtherSinceItIsCalm) {
  const auto dynamo = dynamo_system();
  const auto ring = [](const char* state, const char* milliseconds) {
    const auto member = [](const char* name, const char* how, const char* since) {
      return array({text(name), text("10.0.0.1:7000"), text(how), text("64"), text("50.0"), text(since)});
    };
    return array({member("n1", "up", "0"), member("n2", state, milliseconds)});
  };
  EXPECT_TRUE(dynamo->ready(std::chrono::milliseconds(80)).is_yes(ring("up", "80")));
  EXPECT_FALSE(dynamo->ready(std::chrono::milliseconds(80)).is_yes(ring("up", "81")));
  EXPECT_FALSE(dynamo->ready(std::chrono::milliseconds(80)).is_yes(ring("down", "10")));
  EXPECT_FALSE(dynamo->ready(std::chrono::milliseconds(80)).is_yes(array({})));
}

}  // namespace
}  // namespace harness
