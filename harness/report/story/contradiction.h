// Finds the core of a violation among its operations: the answer that is wrong, and what it contradicts.
#pragma once

#include "harness/report/story/selection.h"

namespace harness {

struct Contradiction {
  enum class Kind {
    kMissing,     // `write` was acknowledged before `read` began, and `read`, if there is one, lacks it
    kBack,        // the removal `write` was acknowledged before `read` began, and `read` shows what it removed
    kUndeleted,   // the deletion `earlier` was acknowledged before `read` began, and `read` shows the value of `write`
    kFailedSeen,  // `write` failed, and `read` shows it
    kWentBack,    // `earlier` ended before `read` began, and showed a newer state: that of `write`, if it is known
    kSum,         // `read` is a wrong sum of a counter; `write` is the increment that it missed, if that is known
    kDiverged,    // in the end only some nodes have `write`
    kOther,       // only the checker's proof explains it
  };
  Kind kind = Kind::kOther;
  // The operation whose answer shows the violation: a read if there is one. Null for a cycle, where no single operation
  // is to blame, and for what only the replicas show.
  const checkers::Operation* read = nullptr;
  const checkers::Operation* write = nullptr;
  const checkers::Operation* earlier = nullptr;
};

Contradiction contradiction_of(const Subject& subject, const Selection& selection);

// A proof often cites a final read. This finds the earlier reads between which the key went wrong in the same way.
void find_turning_point(const Contradiction& clash, Selection& selection, const Subject& subject,
                        const checkers::Promises& promises);

}  // namespace harness
