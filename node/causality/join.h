// The rule for merging two states of a key (record.h), shared by decoded and encoded records.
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
