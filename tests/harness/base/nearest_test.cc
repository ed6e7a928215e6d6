#include "harness/base/nearest.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

const std::vector<std::string> kFlags = {"--nemesis", "--nemesis-interval", "--time-limit", "--read-quorum", "--sim"};

TEST(NearestName, ForgivesAFewWrongLetters) {
  for (const char* typed : {"--nemsis", "--nemeses", "--nmeesis", "--Nemesis", "nemesis", "-nemesis"})
    EXPECT_EQ(nearest_name(typed, kFlags), "--nemesis") << typed;
  EXPECT_EQ(nearest_name("--time_limit", kFlags), "--time-limit");
  EXPECT_EQ(nearest_name("rnu", {"run", "up"}), "run");
}

TEST(NearestName, CompletesABeginningOrAnEnd) {
  EXPECT_EQ(nearest_name("--nem", kFlags), "--nemesis");
  EXPECT_EQ(nearest_name("--interval", kFlags), "--nemesis-interval");
}

TEST(NearestName, DoesNotGuessWildly) {
  for (const char* typed : {"", "--", "-x", "--verbose", "fly"}) EXPECT_EQ(did_you_mean(typed, kFlags), "") << typed;
}

}  // namespace
}  // namespace harness
