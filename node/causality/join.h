// The rule for merging two states of a key. Writes, hints, read repair and anti-entropy all end in this one rule.
//
// Every update has a unique name, its dot (dot.h). A state of a key (record.h) has two parts: its siblings, which are
// the updates that are still live, and its context, the dots of all updates that it has ever seen (context.h).
//
// For each sibling of either state:
//
//   the other state holds it too                   keep it
//   the other state has never seen its dot         keep it: it is newer than that state, or concurrent with it
//   the other state has seen it, but lacks it      drop it: a later update superseded it there
//
// For example, {sibling x1, context x1} and {sibling y1, context x1 y1} merge to y1 alone, because y1 replaced x1. If
// the second context were only y1, the two writes would be concurrent, and the merge would keep both.
//
// The function is a template because decoded and encoded records (encoded_record.h) share it.
#pragma once

#include "node/causality/context.h"

namespace node {

// Merges two lists of siblings in dot order, and returns whether the result differs from `a`.
//   - A sibling that is in only one list goes to `keep_a` or `keep_b`, unless the other record has superseded it.
//   - Two siblings with the same dot go to `keep_one`. That callback must keep one of them, and return true if the
//     kept sibling differs from the one in `a`.
template <typename IteratorA, typename EndA, typename IteratorB, typename EndB, typename KeepA, typename KeepB,
          typename KeepOne>
[[gnu::always_inline]] inline bool join_siblings(IteratorA&& a, const EndA& a_end, const Context& context_a,
                                                 IteratorB&& b, const EndB& b_end, const Context& context_b,
                                                 KeepA keep_a, KeepB keep_b, KeepOne keep_one) {
  Context::Cursor seen_by_a(context_a);
  Context::Cursor seen_by_b(context_b);
  bool changed = false;
  while (a != a_end || b != b_end) {
    if (b == b_end || (a != a_end && a->dot < b->dot)) {
      const bool superseded = seen_by_b.contains(a->dot);
      if (!superseded) keep_a(*a);
      changed |= superseded;
      ++a;
    } else if (a == a_end || b->dot < a->dot) {
      const bool fresh = !seen_by_a.contains(b->dot);
      if (fresh) keep_b(*b);
      changed |= fresh;
      ++b;
    } else {
      changed |= keep_one(*a, *b);
      ++a;
      ++b;
    }
  }
  return changed;
}

}  // namespace node
