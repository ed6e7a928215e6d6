// Each service is as weak as it says, and no weaker.
#include "harness/maelstrom/services.h"

#include <gtest/gtest.h>

#include <set>

namespace harness::maelstrom {
namespace {

using checkers::Map;
using Seen = std::set<int64_t>;

// n1 has written 1, and then 2.
Service written_twice(Service::Kind kind) {
  Service service(kind);
  for (const int value : {1, 2}) service.answer("n1", Map{{"type", "write"}, {"key", "k"}, {"value", value}}, 0);
  return service;
}

// 0: nothing.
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

TEST(Services, LwwKvShowsOldValuesEvenToTheirWriterForAWhile) {
  Service service = written_twice(Service::Kind::kLastWriteWins);
  EXPECT_EQ(may_be_read_by("n1", service), (Seen{0, 1, 2}));
  for (uint64_t draw = 0; draw < 10; ++draw) read_by("n2", service, draw);
  EXPECT_EQ(may_be_read_by("n1", service), Seen{2});
}

TEST(Services, TimestampsGrowWhoeverAsks) {
  Service service(Service::Kind::kTimestamps);
  const int64_t first = service.answer("n1", Map{{"type", "ts"}}, 0)["ts"].integer();
  EXPECT_GT(service.answer("n2", Map{{"type", "ts"}}, 0)["ts"].integer(), first);
  EXPECT_EQ(service.answer("n1", Map{{"type", "read"}}, 0)["type"].string(), "error");
}

}  // namespace
}  // namespace harness::maelstrom
