// The switches that change a node's behaviour for tests. In production all of them are off. There are four kinds:
//
//   planted bug    violates a guarantee, to show that the checkers notice (--bug, bugs.h)
//   rare path      makes a legal but rare event common (--rare-paths; FoundationDB calls this BUGGIFY)
//   plugin         replaces a part of the node with a student's plug-in (--mend, plugin/part.h)
//   experiment     turns the node into a different store, whose staleness is known (--experiment)
//
// To damage a record on purpose, a test sends DEBUG DIVERGE (commands/debug.h).
//
// Rare paths exercise code that tests would seldom reach. For example, a Merkle leaf normally splits only at its 65th
// key, an answer is cut short only after 4 MiB, and a replica times out only after 150 ms. The seed in
// Options::rare_paths decides which events become common at which nodes, so runs are reproducible. The simulator sets a
// seed in half of its runs.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/options.h"
#include "node/plugin/part.h"

namespace node {

// Returns the options with some limits made tiny and some intervals changed, as the seed options.rare_paths decides.
// Changes nothing if the seed is 0.
Options with_rare_paths(Options options);

// Which switches are on. Only the hooks ask (hooks.h).
class TestSwitches {
 public:
  explicit TestSwitches(const Options& options)
      : bug_(options.bug),
        rare_paths_(options.rare_paths),
        non_expanding_(options.non_expanding),
        plug_(options.plug) {}

  bool planted(Bug bug) const { return bug == bug_; }

  // Returns whether to inject the unusual but legal behaviour named `point` this time. The seed enables half of the
  // points, and an enabled point fires one time in four. `occasion` distinguishes the calls, for example by request
  // number. Below, a "home" is one of the key's N replicas. The points are:
  //
  //   no-patience     a write to a home times out at once, so a hint is kept for that home
  //   forward-again   an idempotent write is forwarded a second time at once, as if the first home had died
  //   late-answer     a strict read is answered so late that the coordinator may have given up or restarted
  //   show-late       a write becomes visible and is acknowledged only a while after it reached the disk
  //   few-copies      a write goes to just enough homes for its quorum, as if the other messages were lost
  //   few-questions   a read that is not sloppy goes to just enough homes for its quorum
  //   stand-in        a node that is not a home coordinates a sloppy write, as if no home were reachable
  //   deliver-again   a delivered hint is not dropped yet, and is sent once more
  bool rare_path(std::string_view point, uint64_t occasion) const { return rare_paths_ != 0 && drawn(point, occasion); }
  static constexpr Duration kWhile = std::chrono::milliseconds(20);  // unit of the delays that tests inject

  // Whether each request goes only to R or W of the key's replicas, chosen at random (non_expanding.h).
  bool non_expanding() const { return non_expanding_; }

  // Whether a student's plug-in replaces the node's own code for this role.
  bool has_plugin(plugin::Role role) const { return plug_ != nullptr && plug_->role == role; }

 private:
  bool drawn(std::string_view point, uint64_t occasion) const;

  Bug bug_ = Bug::kNone;
  uint64_t rare_paths_ = 0;
  bool non_expanding_ = false;
  const plugin::Plug* plug_ = nullptr;
};

}  // namespace node
