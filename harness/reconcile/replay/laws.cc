#include "harness/reconcile/replay/laws.h"

namespace harness::reconcile {

std::string statement_of(const std::string& law) {
  if (law == kIdempotence) return "merging a state with itself must change nothing";
  if (law == kCommutativity) return "merge(a, b) must equal merge(b, a)";
  if (law == kAssociativity) return "merge(merge(a, b), c) must equal merge(a, merge(b, c))";
  if (law == kGrowth) return "merging a state with an earlier state of the same replica must change nothing";
  if (law == kPersistence) return "saving a replica and loading it must not change its value";
  if (law == kAtomicity) return "a refused operation must change nothing";
  if (law == kSequential) return "if all orders of some updates give one value, a replica that knows them must show it";
  if (law == kIdentity) return "if one side is the common ancestor, the merge must equal the other side";
  if (law == kPreservation) return "a change that only one side has made must survive the merge";
  return "replicas that have received the same updates must have the same value";
}

// Each law is checked only on the first two or three replicas. That is enough, because random histories treat all
// replicas alike.
void check_merging(States& states, const std::vector<State>& held) {
  const State& a = held[0];
  const State& b = held[1];
  states.check_equal(kIdempotence, states.merge(a, a), a);
  State all = states.merge(a, b);
  states.check_equal(kCommutativity, all, states.merge(b, a));
  if (held.size() > 2) {
    const State& c = held[2];
    all = states.merge(all, c);
    states.check_equal(kAssociativity, all, states.merge(a, states.merge(b, c)));
  }
  for (size_t i = 3; i < held.size(); ++i) all = states.merge(held[i], all);
  // Merging an old state again reveals whether a merge has dropped a tombstone too early.
  states.check(all);
  states.check(states.merge(all, b));
  states.check(states.merge(a, all));
}

void check_crossing(States& states, const State& a, const State& a_sent, const State& b, const State& b_sent) {
  const State one = states.merge(a, b_sent);
  states.check(states.merge(one, states.merge(b, a_sent)));
}

void check_growth(States& states, const State& before, const State& after) {
  const State merged = states.merge(before, after);
  states.check_equal(kIdempotence, states.merge(after, after), after);
  const State reversed = states.merge(after, before);
  if (states.read(merged).value == states.read(reversed).value) states.check_equal(kGrowth, merged, after);
  states.check_equal(kCommutativity, merged, reversed);
}

}  // namespace harness::reconcile
