// Three-way merges and their two laws. Such a merge may settle a conflict by the order of its arguments, and cannot see
// a change that was taken back. So it need not be commutative or associative, and replicas need not converge.
#include <fmt/format.h>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/changes.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/states.h"

namespace harness::reconcile {

// Fills in the JSON and the version of `merged`.
void States::merge_three_way(const State& a, const State& b, State& merged) {
  const auto merge_texts = [&](const std::string& one, const std::string& other, const std::string& ancestor) {
    const State ours{.json = one, .name = a.name};
    Request merging = request("merge", ours, nullptr, other);
    merging.ancestor = ancestor;
    return change(ours, merging, {}).state.json;
  };
  const std::vector<size_t> ancestors = ancestry_.latest_common(a.version, b.version);
  const size_t ancestor = ancestry_.joined(ancestors, merge_texts);
  coverage_.criss_cross_merges += ancestors.size() > 1;
  merged.json = merge_texts(a.json, b.json, ancestry_.state_of(ancestor));
  if (ancestor == a.version || ancestor == b.version) {
    const State& later = ancestor == a.version ? b : a;
    merged.version = later.version;
    check_identity(later, &later == &a, merged);
    return;
  }
  ++coverage_.two_sided_merges;
  merged.version = ancestry_.add(merged.json, {a.version, b.version});
  check_preservation({.json = ancestry_.state_of(ancestor), .name = a.name}, a, b, merged);
}

void States::check_identity(const State& later, bool is_first, const State& merged) {
  const Json &expected = read(later).value, &shown = read(merged).value;
  if (shown == expected) return;
  const Contrast texts = model_->contrast(expected, shown);
  throw violation(kIdentity, "violation of identity", merged, expected,
                  fmt::format("must show {} as its {} side does, because the other one is unchanged, but it shows {}{}",
                              texts.one, is_first ? "first" : "second", texts.other, texts.remark));
}

// A part may depend on others, as a total does, or give way in a conflict elsewhere. So a change must survive only if
// it also survives every order of the updates.
void States::check_preservation(const State& ancestor, const State& a, const State& b, const State& merged) {
  const Json &was = read(ancestor).value, &one = read(a).value, &other = read(b).value, &shown = read(merged).value;
  for (const ValuePart& part : dropped_changes(was, one, other, shown)) {
    const State& changed = part.of(one) == part.of(was) ? b : a;
    const auto demand =
        orders_.unmet_demand(merged.known, part.of(shown), [&part](const Json& value) { return part.of(value); });
    if (!demand || demand->value != part.of(read(changed).value)) continue;
    const auto text = [this](const Json& value) { return abbreviated(model_->text(value)); };
    Failure failure = violation(
        kPreservation, "lost change of one side", merged, read(changed).value,
        fmt::format("shows {}, without the change that only its {} side made to {}\nThe ancestor shows {}, the first "
                    "side {}, and the second {}.",
                    text(shown), &changed == &a ? "first" : "second", part.text(), text(was), text(one), text(other)));
    failure.expected = nullptr;  // only one part is demanded
    throw std::move(failure);
  }
}

}  // namespace harness::reconcile
