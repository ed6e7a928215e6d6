#include "checkers/transactions/order_search.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <optional>
#include <unordered_map>

#include "checkers/transactions/cycles.h"
#include "checkers/transactions/ordering.h"
#include "checkers/transactions/points.h"
#include "checkers/transactions/pruning.h"

namespace checkers::transactions {
namespace {

class OrderSearch {
 public:
  OrderSearch(const Steps& steps, const Graph& certain, const Model& model, size_t most, Budget& budget)
      : steps_(steps),
        model_(model),
        most_(most),
        budget_(budget),
        chains_(model.level == Level::kReadUncommitted || model.level == Level::kReadCommitted ? Chains{}
                                                                                               : chains_of(steps)),
        points_(steps, certain, chains_, model),
        ordering_(points_.size(), certain.edges() + 2 * steps.steps.size() + steps.all.size()),
        missed_(points_.link(ordering_)),
        sorted_(chains_.all.size()),
        set_aside_(chains_.all.size(), false) {
    std::iota(sorted_.begin(), sorted_.end(), 0);
  }

  Decision run() {
    const std::vector<Link> closing = ordering_.arrange(points_.times());
    for (const Link& link : closing) {
      if (goes_on() && !ordering_.add(link)) refute(cycle_of(link));
    }
    guess_all();
    if (in_trouble()) {
      start_again();
      guess_all();
    }
    found_.cut_short = budget_.why();
    return std::move(found_);
  }

 private:
  // An open question of the search: which of two version chains of one key comes first. Each of the two answers is
  // called a guess. Choice c has the guesses 2c (chains[0] first) and 2c + 1 (chains[1] first).
  struct Choice {
    uint32_t chains[2];    // chains[0] is the chain that more likely comes first
    bool by_time = false;  // whether putting chains[0] first agrees with real time
    uint32_t guess = kNone;
    uint64_t guessed_at = 0;
    std::vector<uint32_t> conflicts = {};
  };
  // A set of guessed orders that cannot all hold. Either they form a dependency cycle, or they leave no possible order
  // for some other pair of version chains.
  struct Conflict {
    std::vector<uint32_t> guesses;  // the ids of the guesses, sorted
    std::vector<Hop> cycle = {};
    // The orders of version chains that the cycle depends on and that were inferred (pruning.h), not guessed. Each
    // entry is an index into `choices_`.
    std::vector<uint32_t> proven = {};
    uint32_t choice = kNone;
    uint32_t causes[2] = {};
  };

  bool goes_on() {
    const size_t bytes = ordering_.bytes() + 2 * choices_.size() * sizeof(Choice) + conflict_bytes_;
    return budget_.spend(ordering_.take_work() + 1, bytes) && found_.refutations.size() < most_ && !in_trouble();
  }
  bool in_trouble() const {
    constexpr size_t kFewConflicts = 1'000;
    return !pruned_ && (stuck_ || conflicts_.size() > kFewConflicts + chains_.all.size() / 2);
  }

  void guess_all() {
    while (goes_on() && (separate_chains() || break_ways_back())) {
    }
  }

  void start_again() {
    for (const Choice& choice : choices_) {
      if (choice.guess != kNone) take_back(choice.guess);
    }
    choices_.clear();
    numbers_.clear();
    conflicts_.clear();
    conflict_bytes_ = 0;
    pruned_ = true;
    prune(
        points_, ordering_, budget_, [this](uint32_t first, uint32_t second) { return force(first, second); },
        [this] { return goes_on(); });
  }

  // Puts chain `first` before `second`, because the other order is known to close a cycle.
  bool force(uint32_t first, uint32_t second) {
    if (set_aside_[first] || set_aside_[second]) return false;
    const uint32_t choice = choice_of(first, second);
    if (choices_[choice].guess != kNone) return false;
    const bool made = make(2 * choice + (choices_[choice].chains[0] == first ? 0 : 1));
    if (!made) refute(conflict_of_both(choice));
    proven_ = choice + 1;
    return made;
  }

  // Makes one pass over all keys, and chooses an order for version chains that overlap in the current order of
  // transactions. Returns false if no chains overlap.
  bool separate_chains() {
    const auto earlier = [&](uint32_t a, uint32_t b) { return ordering_.before(points_.first(a), points_.first(b)); };
    std::erase_if(sorted_, [&](uint32_t chain) { return set_aside_[chain]; });
    bool any = false;
    for (auto begin = sorted_.begin(), end = begin; begin != sorted_.end() && goes_on(); begin = end) {
      end = std::find_if(begin, sorted_.end(), [&](uint32_t one) { return points_.key(one) != points_.key(*begin); });
      budget_.spend(static_cast<size_t>(end - begin));
      if (!std::is_sorted(begin, end, earlier)) std::sort(begin, end, earlier);
      uint32_t latest = *begin;
      for (auto next = begin + 1; next != end; ++next) {
        const bool overlaps = overlap(latest, *next);
        if (overlaps) settle(choice_of(latest, *next));
        any = any || overlaps;
        if (!overlaps || earlier(latest, *next)) latest = *next;
      }
    }
    return any;
  }

  bool is_kept(uint32_t first, uint32_t second) const {
    const auto links = points_.links_if(first, second, kNone);
    return std::all_of(links.begin(), links.end(),
                       [&](const auto& link) { return !link || ordering_.before(link->from, link->to); });
  }
  // True if the search still has to choose an order for the two version chains. Normally that is so only if they
  // overlap in the current order of transactions.
  // Under the isolation model "consistent view", every pair needs a choice, because break_ways_back() must see the
  // edges that each choice adds.
  bool overlap(uint32_t a, uint32_t b) {
    if (model_.level == Level::kConsistentView) return choices_[choice_of(a, b)].guess == kNone;
    return !is_kept(a, b) && !is_kept(b, a);
  }

  uint32_t choice_of(uint32_t a, uint32_t b) {
    const auto [found, fresh] =
        numbers_.try_emplace(uint64_t{std::min(a, b)} << 32 | std::max(a, b), static_cast<uint32_t>(choices_.size()));
    if (fresh) {
      if (!points_.is_likely_first(a, b)) std::swap(a, b);
      choices_.push_back({{a, b}, points_.is_first_in_time(a, b)});
    }
    return found->second;
  }

  // True if the guessed order is probably right: it agrees with real time, and its pair of chains has been in only a
  // few conflicts. When the search has to undo a guess, it prefers one that is not trusted.
  bool is_trusted(uint32_t guess) const {
    constexpr size_t kTimeout = 10;
    return guess % 2 == 0 && choices_[guess / 2].by_time && choices_[guess / 2].conflicts.size() < kTimeout;
  }

  // Picks an order for the pair of version chains in choices_[first]. If that requires undoing earlier guesses, it
  // picks new orders for their chains too.
  void settle(uint32_t first) {
    for (std::vector<uint32_t> open = {first}; !open.empty() && goes_on();) {
      const uint32_t choice = open.back();
      const bool aside = set_aside_[choices_[choice].chains[0]] || set_aside_[choices_[choice].chains[1]];
      if (aside || choices_[choice].guess != kNone || insist_on(2 * choice, open) || make(2 * choice + 1)) {
        std::erase(open, choice);
        continue;
      }
      const uint32_t conflict = conflict_of_both(choice);
      if (!conflicts_[conflict].guesses.empty()) {
        open.push_back(learn(conflict));
      } else if (pruned_) {
        refute(conflict);
      } else {
        stuck_ = true;
      }
    }
  }

  // Applies a guessed order of two version chains, and returns false if that is impossible. If the guess is probably
  // right (is_trusted), conflicting guesses that are not trusted are undone first. Their pairs of chains are added to
  // `open`, to be ordered again.
  bool insist_on(uint32_t guess, std::vector<uint32_t>& open) {
    if (!is_trusted(guess)) return make(guess);
    for (uint32_t why = kNone; !make(guess, &why);) {
      const uint32_t weakest = weakest_of(why);
      if (is_trusted(weakest)) return false;
      open.push_back(take_back(weakest));
    }
    return true;
  }

  std::array<std::optional<Link>, 2> links_of(uint32_t guess) const {
    const Choice& choice = choices_[guess / 2];
    return points_.links_if(choice.chains[guess % 2], choice.chains[1 - guess % 2], guess);
  }

  // Looks for a recorded conflict (a set of guesses that cannot all hold) that consists of `guess` and guesses already
  // in force. Returns its index, or kNone if there is none.
  uint32_t known_conflict(uint32_t guess) {
    const auto is_made = [&](uint32_t other) { return other == guess || choices_[other / 2].guess == other; };
    budget_.spend(choices_[guess / 2].conflicts.size());
    for (const uint32_t conflict : choices_[guess / 2].conflicts) {
      const std::vector<uint32_t>& guesses = conflicts_[conflict].guesses;
      if (std::all_of(guesses.begin(), guesses.end(), is_made)) return conflict;
    }
    return kNone;
  }

  // Makes a guess. Returns false if the guess conflicts with earlier guesses, and then stores the conflict in `why`
  // unless `why` is null.
  bool make(uint32_t guess, uint32_t* why = nullptr) {
    if (const uint32_t known = known_conflict(guess); known != kNone) {
      if (why != nullptr) *why = known;
      return false;
    }
    const auto links = links_of(guess);
    for (size_t i = 0; i < links.size(); ++i) {
      if (!links[i] || ordering_.add(*links[i])) continue;
      if (why != nullptr) *why = cycle_of(*links[i]);
      if (i > 0) ordering_.remove(*links[0]);
      return false;
    }
    choices_[guess / 2].guess = guess;
    choices_[guess / 2].guessed_at = ++guesses_;
    return true;
  }

  uint32_t keep(Conflict conflict) {
    std::sort(conflict.guesses.begin(), conflict.guesses.end());
    conflict.guesses.erase(std::unique(conflict.guesses.begin(), conflict.guesses.end()), conflict.guesses.end());
    conflict_bytes_ += 2 * (sizeof(Conflict) + 8 * conflict.guesses.size() + sizeof(Hop) * conflict.cycle.size());
    conflicts_.push_back(std::move(conflict));
    return static_cast<uint32_t>(conflicts_.size() - 1);
  }

  // Finds the cycle that adding the edge `closing` would create, and records the cycle as a conflict. Ignores edges
  // added by guesses whose id is `limit` or higher. Returns the index of the conflict, or kNone if there is no such
  // cycle.
  uint32_t cycle_of(const Link& closing, uint32_t limit = kNone) {
    std::vector<Link> links = ordering_.way(closing.to, closing.from, 2 * proven_, limit);
    if (links.empty()) return kNone;
    links.insert(links.begin(), closing);
    Conflict conflict;
    for (const Link& link : links) {
      if (link.guess < 2 * proven_) {
        conflict.proven.push_back(link.guess / 2);
      } else if (link.guess != kNone) {
        conflict.guesses.push_back(link.guess);
      }
      if (link.edge != Edge::kOn) conflict.cycle.push_back({points_.transaction_at(link.from), link.edge});
    }
    return keep(std::move(conflict));
  }

  // For two version chains whose order was inferred, finds the cycle that the opposite order would create. Returns the
  // index of the conflict that records this cycle.
  uint32_t cycle_against(uint32_t choice) {
    const uint32_t other = choices_[choice].guess ^ 1;
    uint32_t best = kNone;
    const auto size = [&](uint32_t one) {
      return std::pair(conflicts_[one].proven.size(), conflicts_[one].cycle.size());
    };
    for (const auto& link : links_of(other)) {
      const uint32_t cycle = link ? cycle_of(*link, 2 * choice) : kNone;
      if (cycle != kNone && (best == kNone || size(cycle) < size(best))) best = cycle;
    }
    return best;
  }

  uint32_t conflict_of_both(uint32_t choice) {
    Conflict both;
    both.choice = choice;
    for (const uint32_t side : {0U, 1U}) {
      make(2 * choice + side, &both.causes[side]);
      for (const uint32_t guess : conflicts_[both.causes[side]].guesses) {
        if (guess / 2 != choice) both.guesses.push_back(guess);
      }
    }
    return keep(std::move(both));
  }

  // Records a conflict (a set of guessed orders that cannot all hold), and undoes one of its guesses. Returns the index
  // of the choice that must now be decided again. The same set of guesses is never tried again, so the search
  // terminates.
  uint32_t learn(uint32_t conflict) {
    for (const uint32_t guess : conflicts_[conflict].guesses) choices_[guess / 2].conflicts.push_back(conflict);
    return take_back(weakest_of(conflict));
  }

  // Returns the guess to undo in order to resolve a conflict. That is the most recent guess for which is_trusted() is
  // false or, if there is none, the most recent guess.
  uint32_t weakest_of(uint32_t conflict) const {
    const auto weakness = [&](uint32_t guess) { return std::pair(!is_trusted(guess), choices_[guess / 2].guessed_at); };
    const std::vector<uint32_t>& guesses = conflicts_[conflict].guesses;
    return *std::max_element(guesses.begin(), guesses.end(),
                             [&](uint32_t a, uint32_t b) { return weakness(a) < weakness(b); });
  }

  // Undoes a guessed order of two version chains. Returns the index of the choice that is now open again.
  uint32_t take_back(uint32_t guess) {
    for (const auto& link : links_of(guess)) {
      if (link) ordering_.remove(*link);
    }
    choices_[guess / 2].guess = kNone;
    return guess / 2;
  }

  // Enforces the isolation model "consistent view": if a read missed a write, no dependency path may lead from that
  // write to the read. Breaks each such path by undoing one of its guessed edges. A path that has no guessed edge
  // refutes the model. Returns true if any guess was undone.
  bool break_ways_back() {
    bool any = false;
    std::erase_if(missed_, [&](const Link& link) {
      if (!goes_on() || !ordering_.leads(link.to, link.from)) return false;
      const uint32_t conflict = cycle_of(link);
      if (conflicts_[conflict].guesses.empty()) {
        refute(conflict);
        return true;
      }
      settle(learn(conflict));
      any = true;
      return false;
    });
    return any;
  }

  // Collects in `parts` all conflicts that are needed to prove the conflict `whole`. The proof starts at the last entry
  // of `parts`.
  //
  // If `whole` relies on an inferred order of two version chains, the proof splits into two cases:
  // - the opposite order, which leads to a cycle;
  // - the inferred order, under which the proof continues.
  void add_with_premises(uint32_t whole, std::map<uint32_t, uint32_t>& parts) {
    // For each inferred order of two chains, the cycle that rules out the opposite order. Sorted with the most recent
    // choice first.
    std::map<uint32_t, uint32_t, std::greater<>> premises;
    for (std::vector<uint32_t> ahead = {whole}; !ahead.empty();) {
      const uint32_t part = ahead.back();
      ahead.pop_back();
      if (!parts.emplace(part, 0).second) continue;
      const Conflict conflict = conflicts_[part];
      if (conflict.choice != kNone) ahead.insert(ahead.end(), {conflict.causes[0], conflict.causes[1]});
      for (const uint32_t choice : conflict.proven) {
        if (premises.count(choice) == 0) ahead.push_back(premises[choice] = cycle_against(choice));
      }
    }
    for (const auto& [choice, cycle] : premises) {
      Conflict both;
      both.choice = choice;
      both.causes[choices_[choice].guess % 2] = whole;
      both.causes[1 - choices_[choice].guess % 2] = cycle;
      parts.emplace(whole = keep(std::move(both)), 0);
    }
  }

  // Records the conflict `whole` as a violation of the model; the conflict must not depend on any guess. To find
  // further violations, the search then continues without the version chains involved.
  void refute(uint32_t whole) {
    if (most_ > 1) budget_.settle();
    // Maps each conflict to its index in the refutation's list of cases. A conflict comes after those it is derived
    // from.
    std::map<uint32_t, uint32_t> cases;
    add_with_premises(whole, cases);
    Refutation& out = found_.refutations.emplace_back();
    // If the proof has several cases, report at worst G-single (a cycle with one rw edge). Such a proof assumes that a
    // transaction's write directly follows the version that it read. If another write came between, that is only
    // G-single.
    out.anomaly = cases.size() > 1 ? Anomaly::kGSingle : Anomaly::kG0;
    out.model = model_;
    for (auto& [number, place] : cases) {
      place = static_cast<uint32_t>(out.cases.size());
      const Conflict& conflict = conflicts_[number];
      Case& one = out.cases.emplace_back();
      if (conflict.choice == kNone) {
        const Cycle cycle = named(one.cycle = conflict.cycle);
        out.anomaly = std::max(out.anomaly, cycle.anomaly);
        out.order = std::max(out.order, cycle.order);
        for (const Hop& hop : cycle.hops) out.transactions.push_back(hop.from);
        continue;
      }
      for (const int side : {0, 1}) {
        one.chains[side] = chains_.all[choices_[conflict.choice].chains[side]];
        set_aside_[choices_[conflict.choice].chains[side]] = true;
        one.if_first[side] = cases.at(conflict.causes[side]);
        for (uint32_t version = one.chains[side].first; version != kNone; version = chains_.next[version])
          out.transactions.push_back(steps_.versions[version].writer);
      }
    }
    budget_.spend(out.transactions.size());
    std::sort(out.transactions.begin(), out.transactions.end());
    out.transactions.erase(std::unique(out.transactions.begin(), out.transactions.end()), out.transactions.end());
  }

  const Steps& steps_;
  const Model model_;
  const size_t most_;
  Budget& budget_;
  const Chains chains_;
  const Points points_;
  Ordering ordering_;
  std::vector<Link> missed_;
  std::vector<uint32_t> sorted_;  // the chains, grouped by key, in the order that the last pass found
  std::vector<bool> set_aside_;   // per chain, true if it is part of a reported violation and is now skipped
  std::vector<Choice> choices_;
  uint32_t proven_ = 0;  // the first `proven_` entries of `choices_` were inferred (pruning.h), not guessed
  bool pruned_ = false, stuck_ = false;
  std::unordered_map<uint64_t, uint32_t> numbers_;  // pair of version chains → index in `choices_`
  std::vector<Conflict> conflicts_;
  size_t conflict_bytes_ = 0;
  uint64_t guesses_ = 0;
  Decision found_;
};

}  // namespace

Decision search_orders(const Steps& steps, const Graph& certain, const Model& model, size_t most, Budget& budget) {
  return OrderSearch(steps, certain, model, most, budget).run();
}

}  // namespace checkers::transactions
