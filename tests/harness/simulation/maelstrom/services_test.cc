// Tests Maelstrom's built-in key-value services. Each must show the anomalies that its consistency model allows, and no
// others.
#include "harness/simulation/maelstrom/services.h"

#include <gtest/gtest.h>

#include <set>

namespace harness::maelstrom {
namespace {

using checkers::Map;
using Seen = std::set<int64_t>;

// Returns a service to which n1 has written 1, and then 2.
Service written_twice(Service::Kind kind) {
  Service service(kind);
  for (const int value : {1, 2}) service.answer("n1", Map{{"type", "write"}, {"key", "k"}, {"value", value}}, 0);
  return service;
}

// Reads the key as `client`, and returns its value. Returns 0 if the key is not found.
int64_t read_by(const char* client, Service& service, uint64_t draw) {
  return service.answer(client, Map{{"type", "read"}, {"key", "k"}}, draw)["value"].integer();
}

Seen may_be_read_by(const char* client, const Service& service) {
  Seen seen;
  for (uint64_t draw = 0; draw < 100; ++draw) {
    Service copy = service;
    seen.insert(read_by(client, copy, draw));
  }
  return seen;
}

TEST(Services, LinKvShowsTheLastWriteToEverybody) {
  EXPECT_EQ(may_be_read_by("n2", written_twice(Service::Kind::kLinearizable)), Seen{2});
}

TEST(Services, SeqKvShowsOldValuesButNeverGoesBack) {
  Service service = written_twice(Service::Kind::kSequential);
  EXPECT_EQ(may_be_read_by("n1", service), Seen{2});
  EXPECT_EQ(may_be_read_by("n2", service), (Seen{0, 1, 2}));
  ASSERT_EQ(read_by("n2", service, 1), 1);
  EXPECT_EQ(may_be_read_by("n2", service), (Seen{1, 2}));
}

checkers::Value cas(Service& service, const char* key, int from, int to, uint64_t draw) {
  return service.answer(
      "n2", Map{{"type", "cas"}, {"key", key}, {"from", from}, {"to", to}, {"create_if_not_exists", true}}, draw);
}

TEST(Services, ACasThatSeqKvRefusesHasSeenTheKey) {
  for (uint64_t draw = 0; draw < 3; ++draw) {
    Service service = written_twice(Service::Kind::kSequential);
    ASSERT_EQ(cas(service, "k", 7, 8, draw)["code"].integer(), 22);
    EXPECT_FALSE(may_be_read_by("n2", service).contains(0)) << draw;
  }
}

TEST(Services, OnlyACasThatChangesNothingMayActOnAnOldStateOfSeqKv) {
  Service service = written_twice(Service::Kind::kSequential), other = service;
  EXPECT_EQ(cas(service, "k", 1, 1, 1)["type"].string(), "cas_ok");
  EXPECT_EQ(may_be_read_by("n1", service), Seen{2});
  EXPECT_EQ(cas(other, "k", 1, 3, 1)["code"].integer(), 22);
}

TEST(Services, LwwKvShowsOldValuesEvenToTheirWriterUntilItsReplicasHaveMerged) {
  Service service = written_twice(Service::Kind::kLastWriteWins);
  EXPECT_EQ(may_be_read_by("n1", service), (Seen{0, 2}));
  for (uint64_t draw = 0; draw < 8; ++draw) read_by("n2", service, draw);
  EXPECT_EQ(may_be_read_by("n1", service), Seen{2});
  EXPECT_EQ(cas(service, "new", 1, 2, 0)["code"].integer(), 20);
}

TEST(Services, NoneAnswersWhatItDoesNotKnow) {
  using Kind = Service::Kind;
  for (const Kind kind : {Kind::kLinearizable, Kind::kSequential, Kind::kLastWriteWins, Kind::kTimestamps}) {
    EXPECT_TRUE(Service(kind).answer("n1", Map{{"type", "error"}, {"code", 10}}, 0).is_null());
  }
}

TEST(Services, TimestampsGrowWhoeverAsks) {
  Service service(Service::Kind::kTimestamps);
  const int64_t first = service.answer("n1", Map{{"type", "ts"}}, 0)["ts"].integer();
  EXPECT_GT(service.answer("n2", Map{{"type", "ts"}}, 0)["ts"].integer(), first);
}

}  // namespace
}  // namespace harness::maelstrom
