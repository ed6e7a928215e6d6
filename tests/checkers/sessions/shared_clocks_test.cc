// Compares SharedClocks with plain arrays.
#include "checkers/sessions/shared_clocks.h"

#include <gtest/gtest.h>

#include "tests/checkers/cases.h"

namespace checkers {
namespace {

using Row = std::vector<uint32_t>;

// Sessions randomly advance their own entry of a clock, save their clock, and merge saved clocks into their own. Each
// shared clock must equal a plain array that went through the same steps.
TEST(SharedClocks, HoldWhatWholeRowsHold) {
  for (const uint32_t sessions : {1U, 16U, 17U, 300U, 5'000U}) {
    Random random(sessions);
    SharedClocks clocks(sessions);
    struct Kept {
      SharedClocks::Clock clock;
      Row row;
    };
    struct Member {
      uint32_t session;
      SharedClocks::Running clock;
      Row row;
    };
    std::vector<Kept> kept;
    std::vector<Member> members;
    for (int i = 0; i < 5; ++i) members.push_back({random.below(sessions), clocks.begin(), Row(sessions)});
    for (int i = 0; i < 1'000; ++i) {
      Member& member = members[random.below(5)];
      if (random.one_in(10)) {
        member = {random.below(sessions), clocks.begin(), Row(sessions)};
      } else if (kept.empty() || random.one_in(2)) {
        const uint32_t number = member.row[member.session] + 1;
        member.row[member.session] = number;
        clocks.set(member.clock, member.session, number);
        kept.push_back({clocks.keep(member.clock), member.row});
      } else {
        const Kept& other = kept[random.below(static_cast<uint32_t>(kept.size()))];
        clocks.merge(member.clock, other.clock, [&](uint32_t session, uint32_t before, uint32_t now) {
          ASSERT_EQ(before, member.row[session]);
          ASSERT_GT(now, before);
          member.row[session] = now;
        });
        for (uint32_t s = 0; s < sessions; ++s) ASSERT_GE(member.row[s], other.row[s]);
      }
      for (uint32_t s = 0; s < sessions; s += 1 + sessions / 50)
        ASSERT_EQ(clocks.at(member.clock.clock, s), member.row[s]);
    }
    for (const Kept& one : kept) {
      for (uint32_t s = 0; s < sessions; s += 1 + sessions / 50) ASSERT_EQ(clocks.at(one.clock, s), one.row[s]);
    }
  }
}

}  // namespace
}  // namespace checkers
