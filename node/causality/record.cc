#include "node/causality/record.h"

#include <algorithm>

#include "node/causality/join.h"

namespace node {

namespace {

bool by_dot(const Sibling& sibling, const Dot& dot) { return sibling.dot < dot; }
bool by_actor(const Tally& tally, const Actor& actor) { return tally.actor < actor; }

// Merges b's siblings into `a`. Must run before the contexts are merged. Returns false if nothing changed.
bool merge_siblings(Record& a, const Record& b) {
  if (a.siblings.empty() && b.siblings.empty()) return false;
  std::vector<Sibling> kept;
  kept.reserve(a.siblings.size() + b.siblings.size());
  const bool changed = join_siblings(
      a.siblings.begin(), a.siblings.end(), a.context, b.siblings.begin(), b.siblings.end(), b.context,
      [&](Sibling& ours) { kept.push_back(std::move(ours)); }, [&](const Sibling& theirs) { kept.push_back(theirs); },
      [&](Sibling& ours, const Sibling& theirs) {
        // A dot names one update, so two siblings with the same dot are equal unless one of them was damaged.
        // Keeping the larger sibling makes replicas converge even after such damage.
        const bool other = ours < theirs;
        kept.push_back(other ? theirs : ours);
        return other;
      });
  a.siblings = std::move(kept);
  return changed;
}

bool merge_tallies(std::vector<Tally>& a, const std::vector<Tally>& b) {
  bool changed = false;
  auto place = a.begin();
  for (const Tally& tally : b) {
    place = std::lower_bound(place, a.end(), tally.actor, by_actor);
    if (place == a.end() || place->actor != tally.actor) {
      place = a.insert(place, tally);
      changed = true;
    } else if (*place < tally) {  // same actor: the more recent tally wins
      *place = tally;
      changed = true;
    }
  }
  return changed;
}

}  // namespace

const Sibling* Record::find(const Dot& dot) const {
  auto it = std::lower_bound(siblings.begin(), siblings.end(), dot, by_dot);
  return it != siblings.end() && it->dot == dot ? &*it : nullptr;
}

const Tally* Record::find(const Actor& actor) const {
  auto it = std::lower_bound(tallies.begin(), tallies.end(), actor, by_actor);
  return it != tallies.end() && it->actor == actor ? &*it : nullptr;
}

Context Record::superseded() const {
  Context dead;
  auto live = siblings.begin();
  for (Context::Run rest : context.runs()) {
    for (; live != siblings.end() && live->dot.actor == rest.actor && live->dot.n <= rest.last; ++live) {
      if (live->dot.n > rest.first) dead.add({rest.actor, rest.first, live->dot.n - 1});
      rest.first = live->dot.n + 1;
    }
    if (rest.first <= rest.last) dead.add(rest);
  }
  return dead;
}

void Record::put(Sibling sibling) {
  context.add(sibling.dot);
  auto it = std::lower_bound(siblings.begin(), siblings.end(), sibling.dot, by_dot);
  if (it != siblings.end() && it->dot == sibling.dot) {
    *it = std::move(sibling);
  } else {
    siblings.insert(it, std::move(sibling));
  }
}

void Record::put(const Tally& tally) {
  auto it = std::lower_bound(tallies.begin(), tallies.end(), tally.actor, by_actor);
  if (it != tallies.end() && it->actor == tally.actor) {
    *it = tally;
  } else {
    tallies.insert(it, tally);
  }
}

bool Record::merge(const Record& other) {
  bool changed = merge_siblings(*this, other);
  changed |= context.add(other.context);
  changed |= merge_tallies(tallies, other.tallies);
  if (other.linear.empty()) return changed;
  const Linear before = linear;
  linear.merge(other.linear);
  return changed || linear != before;
}

}  // namespace node
