// Tests that a Session checks histories as `harness check` does: it stops when the time budget is spent, or on ctrl-C.
#include "harness/session/session.h"

#include <gtest/gtest.h>

#include <csignal>
#include <fstream>
#include <mutex>

#include "checkers/history_file.h"
#include "checkers/judge/conclusion.h"
#include "harness/base/signals.h"
#include "harness/dynamo/system/dynamo.h"

namespace harness {
namespace {

using checkers::Verdict;

class SessionTest : public testing::Test {
 protected:
  SessionTest() {
    settings_.sim = true;
    settings_.time_limit = Millis(200);
  }

  // A session whose phases have all run.
  std::unique_ptr<Session> completed() const {
    auto session = Session::create(settings_, *dynamo_, {}).value();
    EXPECT_TRUE(session->start_nodes());
    EXPECT_TRUE(session->run_phases());
    return session;
  }

  // Checks a valid history with `session`, and returns the verdict. The history is one that needs a linearizability
  // search.
  static Verdict searched_by(const Session& session, checkers::CheckOptions how = {}) {
    std::ifstream file(HISTORIES_DIR "/good/linear-compare-and-sets.jsonl");
    return session.judge(checkers::read_history(file).value(), 2, std::move(how)).verdict;
  }

  const Signals signals_;
  const std::unique_ptr<System> dynamo_ = make_dynamo("dynamo-node", "");
  RunSettings settings_ = default_settings(*dynamo_);
};

TEST_F(SessionTest, ASearchEndsAsUnknownWhenItsTimeBudgetIsSpent) {
  EXPECT_EQ(searched_by(*completed()), Verdict::kValid);
  settings_.time_budget = Millis(0);
  EXPECT_EQ(searched_by(*completed()), Verdict::kUnknown);
}

TEST_F(SessionTest, CtrlCWhileItJudgesGivesUnknown) {
  const auto press_once = [](std::string_view /*what*/, size_t /*done*/, size_t /*of*/) {
    static std::once_flag pressed;
    std::call_once(pressed, std::raise, SIGINT);
  };
  EXPECT_EQ(searched_by(*completed(), {.progress = press_once}), Verdict::kUnknown);
}

TEST_F(SessionTest, ARunThatWasCutShortIsNotValid) {
  const auto session = Session::create(settings_, *dynamo_, {}).value();
  ASSERT_TRUE(session->start_nodes());
  const checkers::History history = session->finish().value();
  EXPECT_TRUE(history.phase_time(checkers::kStoppedEarly));
  EXPECT_EQ(session->judge(history, 1).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace harness
