// The switches that change a node's behaviour for tests. The core asks this class at each such place; in production the
// answer is always no.
//
//   a planted bug      breaks a promise, to show that the checkers notice (--bug, bugs.h)
//   a rare path        is taken often, and breaks no promise (--rare-paths; FoundationDB calls this BUGGIFY)
//   a mended part      is a student's replacement for a part of the node (--mend, mend/part.h)
//   an experiment      turns the node into a different store, whose staleness is known (--experiment)
//
// To damage a record on purpose, a test sends DEBUG DIVERGE (commands/debug.h).
//
// Code that seldom runs is seldom tested: a leaf splits at its 65th key, an answer is cut short after 4 MiB, a home
// times out after 150 ms. A seed in Options::rare_paths makes some of these events common. The seed decides which ones,
// and at which nodes, so runs are reproducible. The simulator sets a seed in half of its runs.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/mend/part.h"
#include "node/options.h"

namespace node {

// Returns the options with some limits made tiny and some intervals changed, as the seed options.rare_paths decides.
// Changes nothing if the seed is 0.
Options with_rare_paths(Options options);

class TestHooks {
 public:
  TestHooks() = default;
  explicit TestHooks(const Options& options)
      : bug_(options.bug),
        rare_paths_(options.rare_paths),
        non_expanding_(options.non_expanding),
        mended_(options.mended) {}

  bool planted(Bug bug) const { return bug == bug_; }

  // Whether to take the rare path at `point` this time. A seed enables half of the points, and an enabled point fires
  // one time in four. `occasion` distinguishes the calls, for example by request number. The points are:
  //
  //   no-patience     a home that was sent a write times out at once, so a hint is kept for it
  //   forward-again   a repeatable write is forwarded a second time at once, as if the first home had died
  //   late-answer     a strict read is answered so late that the coordinator may have given up or restarted
  //   show-late       a write becomes visible and is acknowledged only a while after it reached the disk
  //   few-copies      a write goes to just enough homes for its quorum, as if the other messages were lost
  //   few-questions   a read that is not sloppy goes to just enough homes for its quorum
  //   stand-in        a node that is not a home coordinates a sloppy write, as if no home were reachable
  //   deliver-again   a delivered hint is not dropped yet, and is sent once more
  bool rare_path(std::string_view point, uint64_t occasion) const { return rare_paths_ != 0 && drawn(point, occasion); }
  static constexpr Duration kWhile = std::chrono::milliseconds(20);  // unit of the delays on rare paths

  // Whether each request goes only to R or W homes drawn at random (coordinator/non_expanding.h).
  bool non_expanding() const { return non_expanding_; }

  // Whether a student's part replaces the node's own code for this role.
  bool mended(mend::Role role) const { return mended_ != nullptr && mended_->role == role; }

  // Whether a node keeps data that was sent to it by mistake. Tests of hints need this: if the node passed such data on
  // to the right node, the wrong delivery would go unnoticed.
  bool keeps_what_is_not_its_own() const { return planted(Bug::kMisdeliverHints) || mended(mend::Role::kHints); }

 private:
  bool drawn(std::string_view point, uint64_t occasion) const;

  Bug bug_ = Bug::kNone;
  uint64_t rare_paths_ = 0;
  bool non_expanding_ = false;
  const mend::Plug* mended_ = nullptr;
};

}  // namespace node
