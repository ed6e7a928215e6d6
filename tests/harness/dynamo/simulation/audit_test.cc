// Tests the invariants that the simulator checks: correct behaviour passes, and each violation is reported.
#include "harness/dynamo/simulation/audit.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/dynamo/simulation/quorums.h"
#include "harness/dynamo/simulation/steady_cluster.h"
#include "node/base/hash.h"
#include "node/reconfiguration/paxos.h"
#include "node/reconfiguration/transfer.h"
#include "node/replica/replica.h"
#include "node/wire/resp.h"

namespace harness::sim {
namespace {

using node::Table;

const node::Actor kIncarnation = node::Actor::incarnation(7, 7);

class Rules : public ::testing::Test {
 protected:
  static constexpr int kNodes = 3;

  Rules() {
    node::Options options;
    options.replicas = kNodes;
    for (const std::string& name : names_) options.peers.push_back({name, "10.0.0.1:1"});
    options.name = names_.front();
    quorums_.on_start(options);
    for (int node = 0; node < kNodes; ++node) put(node, Table::kState, node::Transfer::kCompleteKey, "");
  }

  // Writes to the node's disk and syncs at once.
  void put(int node, Table table, const std::string& key, const std::string& value) {
    Disk& disk = disks_[node];
    const uint64_t number = ++numbers_[node];
    const node::Persist persist{number, table, key, value};
    audit_.on_persist(node, persist, node::hash64(persist.value.value_or("")));
    quorums_.on_persist(node, persist);
    disk.write(persist);
    disk.begin_sync();
    quorums_.on_synced(node, disk.finish_sync());
  }
  static std::string record(const std::string& value, uint64_t n = 1) {
    node::Record record;
    record.put(node::Sibling{{kIncarnation, n}, node::PlainValue{value}});
    return record.encode();
  }
  static std::string stored(const std::string& key) { return node::StoredKey::of(key).bytes; }

  const std::vector<std::string> names_ = {"n1", "n2", "n3"};
  std::map<int, Disk> disks_;
  std::map<int, uint64_t> numbers_;
  std::vector<std::string> broken_;
  const Audit::DiskOf disk_of_ = [this](int node) -> const Disk& { return disks_[node]; };
  const Audit::Broke broke_ = [this](int, const std::string& rule) { broken_.push_back(rule); };
  Audit audit_{disk_of_, broke_, names_};
  Quorums quorums_{disk_of_, broke_, names_};
};

using ACopy = Rules;

TEST_F(ACopy, IsOnTheDiskOfWhoAcknowledgesIt) {
  const node::RequestId id{kIncarnation, 1};
  audit_.on_send(0, 1, node::encode("n1", id, 1, node::WriteRequest{"k", "", record("v"), 0}));
  audit_.on_send(1, 0, node::encode("n2", id, 1, node::WriteReply{true}));
  EXPECT_TRUE(broken_.empty()) << "a refusal promises nothing";
  audit_.on_send(1, 0, node::encode("n2", id, 1, node::WriteReply{}));
  EXPECT_EQ(broken_.size(), 1u);
  put(1, Table::kRecords, stored("k"), record("v"));
  audit_.on_send(1, 0, node::encode("n2", id, 1, node::WriteReply{}));
  EXPECT_EQ(broken_.size(), 1u);
}

TEST_F(ACopy, IsStillCheckedAfterManyLaterOnes) {
  constexpr uint64_t kLater = 16'000;
  const auto send = [this](uint64_t number) {
    audit_.on_send(0, 1, node::encode("n1", {kIncarnation, number}, 1, node::WriteRequest{"k", "n3", "", 0}));
  };
  for (uint64_t number = 2; number < 1'000; ++number) send(number);
  const node::RequestId id{kIncarnation, 1};
  audit_.on_send(0, 1, node::encode("n1", id, 1, node::WriteRequest{"k", "", record("v"), 0}));
  for (uint64_t number = 1'000; number < 1'000 + kLater; ++number) send(number);
  audit_.on_send(1, 0, node::encode("n2", id, 1, node::WriteReply{}));
  EXPECT_EQ(broken_.size(), 1u);
}

TEST_F(ACopy, MayBeAHint) {
  const node::RequestId id{kIncarnation, 1};
  audit_.on_send(0, 1, node::encode("n1", id, 1, node::WriteRequest{"k", "n3", record("v"), 0}));
  put(1, Table::kHints, node::Replica::hint_key("n3", stored("k")), record("v"));
  audit_.on_send(1, 0, node::encode("n2", id, 1, node::WriteReply{}));
  EXPECT_TRUE(broken_.empty());
}

using ADot = Rules;

TEST_F(ADot, NamesOneUpdateOfAKey) {
  put(0, Table::kRecords, stored("k"), record("v"));
  put(1, Table::kRecords, stored("k"), record("v"));
  put(1, Table::kRecords, stored("other"), record("w"));
  EXPECT_TRUE(broken_.empty());
  put(2, Table::kRecords, stored("k"), record("w"));
  EXPECT_EQ(broken_.size(), 1u);
}

using AVote = Rules;

TEST_F(AVote, IsOnTheDiskBeforeAnybodyHearsOfIt) {
  const node::Ballot ballot{3, kIncarnation};
  audit_.on_send(1, 0, node::encode("n2", {}, 1, node::Accepted{ballot, {4, kIncarnation}}));
  EXPECT_TRUE(broken_.empty()) << "a refusal";
  audit_.on_send(1, 0, node::encode("n2", {}, 1, node::Accepted{ballot, ballot}));
  EXPECT_EQ(broken_.size(), 1u);
  std::string vote;
  node::Writer w(vote);
  w.u64(2);
  ballot.encode(w);
  put(1, Table::kState, node::Paxos::kStateKey, vote);
  audit_.on_send(1, 0, node::encode("n2", {}, 1, node::Accepted{ballot, ballot}));
  EXPECT_EQ(broken_.size(), 1u);
}

using ATable = Rules;

std::string table_of(uint64_t epoch, const std::vector<std::string>& members) {
  node::Options options;
  options.replicas = static_cast<int>(members.size());
  for (const std::string& name : members) options.peers.push_back({name, "10.0.0.1:1"});
  options.name = members.front();
  node::RoutingTable table = node::RoutingTable::first(options);
  table.epoch = epoch;
  std::string bytes;
  node::Writer w(bytes);
  table.encode(w);
  return bytes;
}

TEST_F(ATable, IsTheOnlyOneOfItsEpochUnlessAMajorityHasForgottenIt) {
  const char* const key = node::Replica::kTableKey;
  put(0, Table::kState, key, table_of(2, names_));
  put(1, Table::kState, key, table_of(2, names_));
  EXPECT_TRUE(broken_.empty());
  put(2, Table::kState, key, table_of(2, {"n1", "n3"}));
  EXPECT_EQ(broken_.size(), 1u);

  disks_[0].erase();
  audit_.on_lost_disk();
  put(0, Table::kState, key, table_of(2, {"n1", "n3"}));
  EXPECT_EQ(broken_.size(), 2u) << "two of three know of it still";

  disks_[0].erase();
  disks_[1].erase();
  audit_.on_lost_disk();
  put(0, Table::kState, key, table_of(2, {"n1", "n3"}));
  EXPECT_EQ(broken_.size(), 2u);
}

using AnAcknowledgedWrite = Rules;

std::string answer(const std::string& mode) {
  std::string reply = "*2\r\n+OK\r\n";
  node::resp::words(reply, {"coordinator", "n1", "mode", mode, "r", "2", "w", "2", "acks", "n1,n2", "hints", ""});
  return reply;
}

TEST_F(AnAcknowledgedWrite, IsOnWOwnersFromThenOn) {
  const node::Words set = {"SET", "k", "v"};
  quorums_.on_copy(stored("k"), record("v"));
  put(0, Table::kRecords, stored("k"), record("v"));
  quorums_.on_answer(0, set, answer("sloppy"));
  EXPECT_TRUE(broken_.empty()) << "another may keep it for an owner";
  quorums_.on_answer(0, set, answer("strict"));
  EXPECT_EQ(broken_.size(), 1u) << "one owner has it, and W is 2";
  put(1, Table::kRecords, stored("k"), record("v"));
  quorums_.on_answer(0, set, answer("strict"));
  EXPECT_EQ(broken_.size(), 1u);

  // The second replica loses its disk. It may lack the acknowledged write until it declares its recovery complete.
  disks_[1].erase();
  quorums_.on_lost_disk();
  put(2, Table::kState, node::Transfer::kCompleteKey, "");
  EXPECT_EQ(broken_.size(), 1u);
  put(1, Table::kState, node::Transfer::kCompleteKey, "");
  EXPECT_EQ(broken_.size(), 2u);
}

class ASteadyCluster : public Rules {
 protected:
  // A new cluster agrees on a second table at once, with the same members.
  ASteadyCluster() { put(0, Table::kState, node::Replica::kTableKey, table_of(2, names_)); }

  void answer_read(const SteadyCluster::Before& before, node::Duration took) {
    steady_.on_answer(0, get_, answer("strict"), before, before.time + took);
  }
  void send_attempt(uint64_t seq, uint64_t tag) {
    node::Record delta;
    delta.linear.tag = {tag, kIncarnation};
    delta.linear.value = "v";
    delta.linear.claims = {{kIncarnation, seq, delta.linear.tag}};
    steady_.on_copy(0, {0, stored("k"), delta.encode()});
  }

  const node::Words get_ = {"GET", "k"};
  node::Options options_;
  SteadyCluster steady_{disk_of_, broke_, names_, quorums_};
};

TEST_F(ASteadyCluster, RepairsTheQuorumOfAReadBeforeItAnswers) {
  steady_.on_start(options_);
  put(0, Table::kRecords, stored("k"), record("v"));
  const SteadyCluster::Before before = steady_.on_request(get_, {});
  answer_read(before, options_.hint_timeout);
  EXPECT_TRUE(broken_.empty()) << "it has waited long enough";
  answer_read(before, options_.hint_timeout / 2);
  EXPECT_EQ(broken_.size(), 1u);
  put(1, Table::kRecords, stored("k"), record("v"));
  answer_read(before, options_.hint_timeout / 2);
  EXPECT_EQ(broken_.size(), 1u) << "n3 was not in the quorum";
}

TEST_F(ASteadyCluster, GivesAllAttemptsOfAWriteOneTagUntilANodeRestarts) {
  options_.mode = node::Mode::kLin;
  steady_.on_start(options_);
  send_attempt(1, 1);
  send_attempt(2, 2);
  send_attempt(1, 1);
  EXPECT_TRUE(broken_.empty());
  send_attempt(1, 3);
  EXPECT_EQ(broken_.size(), 1u);
  steady_.on_start(options_);
  send_attempt(2, 4);
  EXPECT_EQ(broken_.size(), 1u);
}

}  // namespace
}  // namespace harness::sim
