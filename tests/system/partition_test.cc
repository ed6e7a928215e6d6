// During a partition packets are dropped. A write on either side succeeds or fails according to N, R, W and the quorum
// mode (strict or sloppy).
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <memory>

#include "harness/hosts/local/local_hosts.h"
#include "harness/systems/all.h"
#include "harness/systems/system.h"
#include "tests/system/program.h"

namespace system_test {
namespace {

using namespace std::chrono_literals;

std::string ask(const harness::Host& host, const std::vector<std::string>& words) {
  timeval limit{3, 0};
  std::unique_ptr<redisContext, void (*)(redisContext*)> connection(
      redisConnectWithTimeout(host.ip.c_str(), host.port, limit), redisFree);
  if (connection == nullptr || connection->err != 0) return "(no connection)";
  redisSetTimeout(connection.get(), limit);
  std::vector<const char*> argv;
  for (const std::string& word : words) argv.push_back(word.c_str());
  auto* reply =
      static_cast<redisReply*>(redisCommandArgv(connection.get(), static_cast<int>(argv.size()), argv.data(), nullptr));
  if (reply == nullptr) return "(no reply)";
  std::string text = reply->str != nullptr ? reply->str : std::to_string(reply->integer);
  freeReplyObject(reply);
  return text;
}

// Five nodes, N=3 R=2 W=2; {n1,n2} are cut off from {n3,n4,n5}.
void check_sides() {
  Workshop workshop;
  harness::LocalHosts::Options options;
  options.directory = workshop.store();
  auto made = harness::LocalHosts::create(options);
  ASSERT_TRUE(made.has_value()) << made.error();
  harness::LocalHosts& cluster = **made;
  auto system = harness::make_system("dynamo", workshop.node());
  ASSERT_TRUE(system.has_value()) << system.error();
  harness::ClusterSettings settings;
  settings.storage = harness::Storage::kMemory;
  for (size_t i = 0; i < cluster.hosts().size(); ++i) {
    auto started = cluster.start(cluster.hosts()[i].name, (*system)->launch(settings, cluster.hosts(), i).node);
    ASSERT_TRUE(started.has_value()) << started.error();
  }
  for (const harness::Host& host : cluster.hosts()) {
    ASSERT_TRUE(await([&] { return ask(host, {"SET", "before", "x", "W", "3"}) == "OK"; }, 60s)) << host.name;
  }
  const harness::Host& small = cluster.hosts()[0];
  const harness::Host& large = cluster.hosts()[2];
  std::vector<nemesis::Cut> cuts;
  for (const char* a : {"n1", "n2"}) {
    for (const char* b : {"n3", "n4", "n5"}) {
      cuts.push_back({a, b});
      cuts.push_back({b, a});
    }
  }
  const harness::Firewall& firewall = *cluster.sites().front().firewall;
  nemesis::FaultEvent partition = nemesis::event_of({}, nemesis::FaultEvent::Action::kPartition);
  partition.cuts = cuts;
  auto dropped_before = firewall.dropped_packets();
  ASSERT_TRUE(dropped_before.has_value());
  ASSERT_TRUE(cluster.apply(partition).has_value());
  ASSERT_TRUE(await([&] { return firewall.dropped_packets().value_or(0) > *dropped_before; }, 60s))
      << "the kernel counts dropped packets";

  // Writes time out until each side has noticed which nodes are unreachable.
  for (const harness::Host* side : {&small, &large}) {
    for (int i = 0; i < 10; ++i) {
      std::string key = "early" + std::to_string(i);
      ASSERT_TRUE(await([&] { return ask(*side, {"SET", key, "x", "MODE", "sloppy"}) == "OK"; }, 60s)) << key;
    }
  }

  // Every key has at least one replica on the larger side; some have two or three.
  int strict_refused = 0;
  int strict_taken = 0;
  for (int i = 0; i < 30; ++i) {
    std::string key = "k" + std::to_string(i);
    EXPECT_EQ(ask(small, {"SET", key, "sloppy", "MODE", "sloppy"}).substr(0, 2), "OK") << "two nodes are W=2 nodes";
    EXPECT_EQ(ask(large, {"SET", key + "l", "sloppy", "MODE", "sloppy"}), "OK");
    std::string on_small = ask(small, {"SET", key, "strict", "MODE", "strict", "TIMEOUT", "300"});
    std::string on_large = ask(large, {"SET", key, "strict", "MODE", "strict", "TIMEOUT", "300"});
    // A key has three replicas, so only one side can have the two that W=2 needs.
    EXPECT_FALSE(on_small == "OK" && on_large == "OK") << key;
    (on_large == "OK" ? strict_taken : strict_refused)++;
  }
  EXPECT_GT(strict_taken, 0);
  EXPECT_GT(strict_refused, 0);

  ASSERT_TRUE(cluster.apply_to(nemesis::FaultEvent::Action::kHeal).has_value());
  for (int i = 0; i < 30; ++i) {
    std::string key = "k" + std::to_string(i) + "l";
    EXPECT_TRUE(await(
        [&] {
          return ask(small, {"GET", key, "MODE", "strict"}) == "sloppy";
        },
        60s))
        << key << ": what was acknowledged during the partition is there after it";
  }
  cluster.stop_all(1s);
}

// This test needs a process of its own, as ctest gives it: LocalHosts moves the whole process into new namespaces.
TEST(Partition, DropsPacketsAndEachSideKeepsItsPromises) { check_sides(); }

}  // namespace
}  // namespace system_test
