// The bytes of one message of each kind, as released versions send them. During an upgrade two versions talk to each
// other, so these bytes must not change.
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "node/wire/message.h"

namespace node {
namespace {

RoutingTable table_of_two() {
  Options options;
  options.peers = {{"n1", "10.0.0.1:7000", 100}, {"n2", "10.0.0.2:7000", 150}};
  options.replicas = options.read_quorum = 2;
  options.write_quorum = 1;
  options.ring = {RingKind::Cut::kTokens, 2};
  return RoutingTable::first(options);
}

const Actor kDisk = Actor::incarnation(0x1112131415161718, 0x2122232425262728);
const Actor kOther = Actor::incarnation(0x3132333435363738, 0x4142434445464748);
const Ballot kBallot{3, kDisk};
const Ballot kHigher{300, kOther};
const Region kRegion{16383, 2, 0xab00000000000000};

struct Sample {
  Body body;
  const char* kind;
  const char* hex;  // the encoded body, without the header
};

const std::vector<Sample>& samples() {
  static const std::vector<Sample> kSamples = {
      {Heartbeat{true, true, "\x05", true, kDisk, kOther, true, {"n3", "n4"}}, "HEARTBEAT",
       "0301050191121314151617182122232425262728b13233343536373841424344454647480102026e33026e34"},
      {Heartbeat{false, true, "", false, {}, {}, false, {}}, "HEARTBEAT",
       "02000000000000000000000000000000000000000000000000000000000000000000000000"},
      {WriteRequest{"key", "n3", "delta", 300}, "WRITE", "036b6579026e330564656c7461ac02"},
      {WriteReply{true}, "WRITTEN", "01"},
      {ReadRequest{"key", true, 300}, "READ", "036b657901ac02"},
      {ReadRequest{"key", false, 300, true}, "READ", "036b657900ac82808010"},
      {ReadReply{"record"}, "HOLDS", "067265636f7264"},
      {Repair{"key", "record"}, "REPAIR", "036b6579067265636f7264"},
      {Forward{true, {"SET", "k", "v"}}, "FORWARD", "010303534554016b0176"},
      {ForwardReply{"+OK\r\n"}, "ANSWER", "052b4f4b0d0a"},
      {SyncGroups{true, {1, 2}, {{300, 7}}}, "SYNC.GROUPS",
       "01020000000000000001000000000000000201ac020000000000000007"},
      {SyncSlots{{{300, 7}, {5, 8}}}, "SYNC.SLOTS", "02ac020000000000000007050000000000000008"},
      {SyncBranches{{{kRegion, {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}}}}, "SYNC.BRANCHES",
       "01ff7f02ab00000000000000000000000000000100000000000000020000000000000003000000000000000400000000"
       "000000050000000000000006000000000000000700000000000000080000000000000009000000000000000a00000000"
       "0000000b000000000000000c000000000000000d000000000000000e000000000000000f0000000000000010"},
      {SyncLeaves{{{kRegion, {{1, 2}, {3, 4}}}}}, "SYNC.LEAVES",
       "01ff7f02ab00000000000000020000000000000001000000000000000200000000000000030000000000000004"},
      {SyncWant{{{300, 7}}}, "SYNC.WANT", "01ac020000000000000007"},
      {ReapAsk{{{"key", 7}}}, "REAP.ASK", "01036b65790000000000000007"},
      {ReapAgree{{{"key", 7}}}, "REAP.AGREE", "01036b65790000000000000007"},
      {Reap{{{"key", 7}}}, "REAP", "01036b65790000000000000007"},
      {Gossip{Gossip::Step::kBetter, 0, {{"n1", 1, 2, 3, "10.1.0.1:7000", {4, 5, 6, 7, 300}}}}, "GOSSIP",
       "0101026e310d31302e312e302e313a3730303001020304050607ac02"},
      {Gossip{Gossip::Step::kDigest, 7, {}}, "GOSSIP", "020000000000000007"},
      {NewTable{table_of_two()}, "TABLE",
       "01020201000202026e310d31302e302e302e313a37303030006400000000000000000000000000000000026e320d3130"
       "2e302e302e323a373030300096010000000000000000000000000000000005a70900eb0400b52601942e01ac0e0100"},
      {Join{"n3", "10.0.0.3:7000", "n2", kDisk}, "JOIN",
       "026e330d31302e302e302e333a37303030026e3291121314151617182122232425262728"},
      {Prepare{kBallot}, "VOTE.PREPARE", "0391121314151617182122232425262728"},
      {Promise{kBallot, kHigher, {}, table_of_two()}, "VOTE.PROMISE",
       "0391121314151617182122232425262728ac02b132333435363738414243444546474800000000000000000000000000"
       "0000000001020201000202026e310d31302e302e302e313a37303030006400000000000000000000000000000000026e"
       "320d31302e302e302e323a373030300096010000000000000000000000000000000005a70900eb0400b52601942e01ac"
       "0e0100"},
      {Accept{kBallot, table_of_two()}, "VOTE.ACCEPT",
       "039112131415161718212223242526272801020201000202026e310d31302e302e302e313a3730303000640000000000"
       "0000000000000000000000026e320d31302e302e302e323a373030300096010000000000000000000000000000000005"
       "a70900eb0400b52601942e01ac0e0100"},
      {Accepted{kBallot, kHigher}, "VOTE.ACCEPTED",
       "0391121314151617182122232425262728ac02b1323334353637384142434445464748"},
      {Fetch{7, 300, "next", {{5, 8}}}, "FETCH", "07ac02046e65787401050000000000000008"},
      {Fetched{7, 2, "next", {{"key", "record"}}}, "FETCHED", "0702046e65787401036b6579067265636f7264"},
      {MisplacedHeld{{{5, 8}}}, "STRAYS", "01050000000000000008"},
      {MisplacedKnown{{5, 300}, {{kRegion, {{1, 2}}}}}, "STRAYS.KNOWN",
       "0205ac0201ff7f02ab000000000000000100000000000000010000000000000002"},
      {Hello{{kDisk, kOther, 5}, 4, {kOther, kDisk, 300}, 7, 8, "N=3"}, "HELLO",
       "91121314151617182122232425262728b13233343536373841424344454647480504"
       "b132333435363738414243444546474891121314151617182122232425262728ac0207"
       "0000000000000008034e3d33"},
      {PartMessage{"a", "key", "s", {8}}, "PART", "0161036b65790173010000000000000008"},
  };
  return kSamples;
}

// The part of the header that follows the message kind: request id 0, epoch 300, sender "n1".
constexpr const char* kHead = "00ac02026e31";

TEST(MessageBytes, StayAsTheyAre) {
  size_t kinds = 0;
  for (const Sample& sample : samples()) {
    const Packet packet = encode("n1", {}, 300, sample.body);
    std::string kind;
    Writer(kind).u64(sample.body.index());
    EXPECT_EQ(to_hex(packet), to_hex(kind) + kHead + sample.hex) << sample.kind;
    EXPECT_EQ(kind_of(packet), sample.kind);
    kinds = std::max(kinds, sample.body.index() + 1);
  }
  EXPECT_EQ(kinds, std::variant_size_v<Body>);
}

// Nodes of version 0.7.0 must understand them during an upgrade.
TEST(MessageBytes, KeepTheirNumbersAfterKindsWereRemoved) {
  EXPECT_EQ(Body(ReapAsk{}).index(), 15u);
  EXPECT_EQ(Body(PartMessage{}).index(), 30u);
}

TEST(MessageBytes, MeanTheSameAgain) {
  for (const Sample& sample : samples()) {
    const Packet packet = encode("n1", {}, 300, sample.body);
    Message read;
    ASSERT_TRUE(decode(packet, read)) << sample.kind;
    EXPECT_EQ(encode(read), packet) << sample.kind;
  }
}

TEST(MessageBytes, TellTheKeyOfARequestWithoutBeingDecoded) {
  const Packet read = encode("n1", {kDisk, 300}, 300, ReadRequest{"cart:17"});
  EXPECT_EQ(key_of(read), "cart:17");
  EXPECT_EQ(key_of(encode("n1", {}, 1, WriteRequest{"k", "n2", "delta"})), "k");
  EXPECT_EQ(key_of(encode("n1", {}, 1, ReadReply{"record"})), "");
  for (size_t size = 0; size <= read.find("cart") + 6; ++size) EXPECT_EQ(key_of(read.substr(0, size)), "") << size;
}

TEST(MessageBytes, AClientsRequestIsNamedBeforeTheEpoch) {
  const Packet packet = encode("n1", {kDisk, 300}, 1, WriteReply{});
  EXPECT_EQ(to_hex(packet), "02ac029112131415161718212223242526272801026e3100");
  EXPECT_EQ(to_hex(cause_of(packet)), "ac0291121314151617182122232425262728");
}

}  // namespace
}  // namespace node
