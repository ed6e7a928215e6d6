// All that a node does otherwise because a test asks for it. The core asks here, one question a place; in production
// the answer is always no.
//
//   a planted bug      breaks a promise, so that a judge can be judged (--bug, bugs.h)
//   a rare path        is made common, and breaks none (--rare-paths; FoundationDB calls it BUGGIFY)
//   a mended part      was written by somebody else, for a course (--mend, mend/part.h)
//   an experiment      turns the store into another one, whose losses are known (--experiment)
//
// Damage on purpose is done from outside, by DEBUG DIVERGE (commands/debug.h).
//
// What a node seldom does is seldom tested: a leaf splits at its 65th key, an answer is cut short after 4 MiB, a home
// is given up after 150 ms. With a number in Options::rare_paths some of this happens all the time; which of it, and at
// which node, is drawn from the number, so that the same number means the same. The simulator gives half of its runs
// one.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/mend/part.h"
#include "node/options.h"

namespace node {

// The same with rare paths, if there is a number for them: some limits tiny, some times short or long.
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

  // Half of these are alive under a number; there it happens one time in four. `occasion` tells the times apart.
  //
  //   no-patience     a home that is sent a write is taken for silent at once: others keep a hint for it
  //   forward-again   a write that has an identity is forwarded once more at once, as if the first home had been lost
  //   late-answer     a strict read is answered when whoever asked may have given up, or died and come back
  //   show-late       what is on disk is shown and acknowledged only a while later
  //   few-copies      a write is handed to no more homes than must acknowledge it, as if the other messages were lost
  //   few-questions   a read, except in a sloppy quorum, asks no more homes than must answer
  //   stand-in        a node that is no home takes a write itself, as if it could reach none (sloppy quorum)
  //   deliver-again   a hint that has arrived is not dropped yet, and is offered once more
  bool rare_path(std::string_view point, uint64_t occasion) const { return rare_paths_ != 0 && drawn(point, occasion); }
  static constexpr Duration kWhile = std::chrono::milliseconds(20);  // for what takes a while

  // Each request reaches R or W homes drawn at random, and no others ever (coordinator/non_expanding.h).
  bool non_expanding() const { return non_expanding_; }

  // The node's own part of this role is switched off.
  bool mended(mend::Role role) const { return mended_ != nullptr && mended_->role == role; }

  // What came to the wrong node stays there, or nobody would see that it was sent there.
  bool keeps_what_is_not_its_own() const { return planted(Bug::kMisdeliverHints) || mended(mend::Role::kHints); }

 private:
  bool drawn(std::string_view point, uint64_t occasion) const;

  Bug bug_ = Bug::kNone;
  uint64_t rare_paths_ = 0;
  bool non_expanding_ = false;
  const mend::Plug* mended_ = nullptr;
};

}  // namespace node
