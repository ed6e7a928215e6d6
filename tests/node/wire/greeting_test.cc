// Tests which greetings (the first message on a connection between nodes) a node accepts.
#include "node/wire/greeting.h"

#include <gtest/gtest.h>

namespace node {
namespace {

const Actor kOurs = Actor::incarnation(1, 1), kTheirs = Actor::incarnation(2, 2);
const Actor kFirstDisk = Actor::incarnation(3, 3), kSecondDisk = Actor::incarnation(4, 4);

// What n1 knows about itself and its peers in a cluster of three nodes.
const KnownPeers kMember{{kOurs, kFirstDisk, "10.0.0.1:7000"}, {{"n2", "10.0.0.2:7000"}, {"n3", "10.0.0.3:7000"}}};

bool refuses(const KnownPeers& known, std::string_view name, const Origin& origin, std::string_view word) {
  return refusal(known, "n1", name, origin).starts_with(word);
}

TEST(Greeting, MeansTheSameAgain) {
  for (const Origin& origin : {Origin{kOurs, kFirstDisk, "[::1]:7000", true}, Origin{{}, kFirstDisk, "", false}}) {
    EXPECT_EQ(Origin::decode("0123" + origin.encode()), origin);
  }
}

TEST(Greeting, OfAMemberIsAccepted) {
  EXPECT_EQ(refusal(kMember, "n1", "n2", Origin{kOurs, kSecondDisk, "10.0.0.2:7000"}), "");
  EXPECT_EQ(refusal(kMember, "n1", "n9", Origin{kOurs, kSecondDisk, "10.0.0.9:7000"}), "") << "it joined a moment ago";
  EXPECT_EQ(refusal(kMember, "n1", "n2", Origin{{}, kSecondDisk, "10.0.0.2:7000"}), "") << "it has lost its disk";
  EXPECT_EQ(refusal(kMember, "n1", "n9", Origin{{}, kSecondDisk, "10.0.0.9:7000", true}), "") << "it wants to join";
}

TEST(Greeting, OfStrangersDoesNot) {
  EXPECT_TRUE(refuses(kMember, "n2", Origin{kTheirs, kSecondDisk, "10.0.0.2:7000"}, kStranger));
  EXPECT_TRUE(refuses(kMember, "n9", Origin{{}, kSecondDisk, "10.0.0.9:7000"}, kNoMember));
  EXPECT_TRUE(refuses(kMember, "n1", Origin{kOurs, kSecondDisk, "10.0.0.9:7000"}, kNameTaken));
  EXPECT_NE(refusal(kMember, "n1", "n1", Origin{kOurs, kFirstDisk, "10.0.0.9:7000"}).find("copy"), std::string::npos);
}

TEST(Greeting, OfAnotherClusterIsAcceptedByANodeThatMayBelongToIt) {
  const KnownPeers lone_founder{{kOurs, kFirstDisk, "10.0.0.1:7000", true}, {}};
  EXPECT_EQ(refusal(lone_founder, "n1", "n2", Origin{kTheirs, kSecondDisk, "10.0.0.2:7000"}), "");
}

TEST(Greeting, TellsANewNodeItsClusterOnlyFromWhereItWasToldOf) {
  KnownPeers fresh = kMember;
  fresh.self.cluster = {};
  EXPECT_EQ(refusal(fresh, "n1", "n2", Origin{kOurs, kSecondDisk, "10.0.0.2:7000"}), "");
  EXPECT_TRUE(refuses(fresh, "n2", Origin{kTheirs, kSecondDisk, "10.9.0.2:7000"}, kStranger));
  EXPECT_TRUE(refuses(fresh, "n4", Origin{kTheirs, kSecondDisk, "10.9.0.4:7000"}, kStranger));
  fresh.self.joins = true;
  EXPECT_EQ(refusal(fresh, "n1", "n4", Origin{kTheirs, kSecondDisk, "10.9.0.4:7000"}), "");
}

}  // namespace
}  // namespace node
