// What a node keeps for answered requests and for old sessions has a bound.
#include "node/replica/operations.h"
#include "node/wire/resp.h"
#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

TEST(AnsweredRequest, EndsSoonWhateverItsTimeout) {
  for (const char* mode : {"lin", "strict", "sloppy"}) {
    for (const bool hints : {true, false}) {
      Cluster t({.nodes = 3, .hints = hints, .max_hint_bytes = 0});
      t.crash(2);
      for (int i = 0; i < 3; ++i) EXPECT_EQ(t.set(0, "k", "v", {"MODE", mode, "TIMEOUT", "600000"}), "OK");
      EXPECT_EQ(t.get(0, "k", {"MODE", mode, "TIMEOUT", "600000"}), "v");
      t.run_for(400ms);
      EXPECT_EQ(t.stat(0, "open_requests"), 0u) << mode << hints;
    }
  }
}

// A record that remembers this many sessions, as the argument of RESTORE.
std::string with_sessions(Type type, size_t count) {
  Record record;
  for (size_t i = 0; i < count; ++i) {
    const Actor session = Actor::session("s" + std::to_string(100'000 + i));
    if (type == Type::kCounter) record.put(Tally{session, 1, 1, 0});
    if (type == Type::kSet) record.context.add(Dot{session, 1});
    if (type == Type::kLinear) record.linear.claims.push_back({session, 1, record.linear.tag = {i + 1, {}}});
  }
  return record.encode();
}

struct ManySessions : testing::Test {
  Cluster t{{.nodes = 1, .replicas = 1, .read_quorum = 1, .write_quorum = 1, .max_hint_age = 2s, .reap_after = 5s}};

  Answer set_as(const std::string& session, const std::string& value) {
    return t.set(0, "k", value, {"MODE", "lin", "ID", session, "1"});
  }
};

TEST_F(ManySessions, ACounterAtTheLimitRefusesOnlyNewSessions) {
  ASSERT_EQ(t.call(0, {"RESTORE", "k", with_sessions(Type::kCounter, Options::kMaxSessions)}), "OK");
  EXPECT_TRUE(t.add_as(0, "k", 1, {"new", 1}, 1, 0).is("TOOBIG"));
  EXPECT_EQ(t.add_as(0, "k", 1, {"s100000", 2}, 2, 0), int64_t{Options::kMaxSessions} + 1);
  EXPECT_EQ(t.add(0, "k", -int64_t{Options::kMaxSessions}), 1);
}

TEST_F(ManySessions, ASetAtTheLimitCanBeDeletedAndBeginsAnew) {
  ASSERT_EQ(t.call(0, {"RESTORE", "k", with_sessions(Type::kSet, Options::kMaxSessions)}), "OK");
  EXPECT_TRUE(t.call(0, {"SADD", "k", "a", "ID", "new", "1"}).is("TOOBIG"));
  EXPECT_EQ(t.call(0, {"SADD", "k", "a"}), 1);
  EXPECT_EQ(t.del(0, "k"), 1);
  t.run_for(20s);
  EXPECT_EQ(t.call(0, {"SADD", "k", "a", "ID", "new", "1"}), 1);
}

TEST_F(ManySessions, OfAKeyInModeLinExpireButRecentOnesAreStillRecognised) {
  ASSERT_EQ(t.call(0, {"RESTORE", "k", with_sessions(Type::kLinear, 5'000)}), "OK");
  ASSERT_EQ(set_as("ann", "first"), "OK");
  t.run_for(4s);
  ASSERT_EQ(set_as("bob", "second"), "OK");
  EXPECT_GT(t.stat(0, "record_bytes"), 100'000u);
  t.run_for(2s);
  ASSERT_EQ(set_as("cy", "third"), "OK");
  EXPECT_LT(t.stat(0, "record_bytes"), 1'000u);
  EXPECT_EQ(set_as("bob", "second"), "OK");
  EXPECT_EQ(t.get(0, "k", {"MODE", "lin"}), "third");
}

TEST_F(ManySessions, DoNotKeepTheLargestValueOutOfASnapshot) {
  const std::string value(Options::kMaxValueBytes, 'v');
  ASSERT_EQ(t.call(0, {"RESTORE", "k", with_sessions(Type::kLinear, 5'000)}), "OK");
  ASSERT_EQ(set_as("ann", value), "OK");
  const Answer page = t.call(0, {"SNAPSHOT", "0", "16383", "0"});
  ASSERT_EQ(page.elements.size(), 3u) << page;
  Cluster other({.nodes = 3, .seed = 2});
  resp::RespReader reader;
  reader.feed(page.elements[1].text);
  std::string error;
  for (Words words; reader.next(words, error) == resp::RespReader::Result::kRequest;)
    EXPECT_EQ(other.call(0, words), "OK");
  EXPECT_EQ(error, "");
  EXPECT_EQ(other.set(1, "k", "retried", {"MODE", "lin", "ID", "s100007", "1"}), "OK");
  EXPECT_TRUE(other.get(1, "k", {"MODE", "lin"}) == value);
}

}  // namespace
}  // namespace node::sim
