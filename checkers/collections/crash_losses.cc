#include "checkers/collections/crash_losses.h"

#include <algorithm>
#include <utility>

#include "checkers/common/effects.h"

namespace checkers {

CrashLosses::CrashLosses(const CheckerInput& input, const Lag& lag) : nodes_(input.history.test.nodes) {
  if (!lag.is_replicated() || !lag.keeps_every_key_everywhere() || input.lost_disks.any()) return;
  for (const Event* fault : input.operations.faults()) {
    if (effect_of(*fault) == Effect::kDown && !fault->fields["done"].boolean()) crashes_.push_back(fault);
  }
  if (crashes_.empty()) return;
  for (const KeyOperations& key : input.operations.by_key())
    follow(CartHistory(key, collection_of(input.history.test)));
  // Gossiping replicas lose in less than one trial of a hundred, however slowly they gossip and however they order
  // versions. So chance does not reach this number.
  if (losses_ < 4 + trials_ / 10) lost_at_.clear();
}

// Cuts the reads into stretches at the crashes, and compares the end of each stretch with the end of the one before.
void CrashLosses::follow(const CartHistory& cart) {
  const auto next_crash = [this](int64_t index) {
    return std::ranges::upper_bound(crashes_, index, {}, &Event::index);
  };
  Reads before;
  for (auto first = cart.reads().begin(); first != cart.reads().end();) {
    const auto crash = next_crash((*first)->invoked);
    const int64_t end = crash == crashes_.end() ? kNever : (*crash)->index;
    Reads stretch;
    for (; first != cart.reads().end() && (*first)->invoked < end; ++first) {
      if ((*first)->returned < end) stretch.push_back(*first);
    }
    if (stretch.empty()) continue;
    if (!before.empty()) compare(cart, before, **next_crash(before.back()->invoked), *stretch.back());
    before = std::move(stretch);
  }
}

void CrashLosses::compare(const CartHistory& cart, const Reads& before, const Event& crash, const Operation& after) {
  std::vector<ShownCart> by_nodes;
  int64_t first_begun = kNever;
  for (const std::string& node : nodes_) {
    const auto last =
        std::find_if(before.rbegin(), before.rend(), [&node](const Operation* read) { return read->node() == node; });
    if (last == before.rend()) return;
    by_nodes.emplace_back(**last, cart.collection());
    first_begun = std::min(first_begun, (*last)->invoked);
  }
  const ShownCart shown_after(after, cart.collection()), at_end(*cart.reads().back(), cart.collection());
  bool is_trial = false, is_loss = false;
  for (const Addition& addition : cart.additions()) {
    const auto shows_it = [&addition](const ShownCart& shown) { return shown.shows(addition); };
    if (addition.operation->returned > first_begun || !std::ranges::all_of(by_nodes, shows_it)) continue;
    is_trial = true;
    if (addition.hidden_from < after.returned || shows_it(shown_after) || shows_it(at_end)) continue;
    is_loss = true;
    lost_at_.emplace(addition.operation, &crash);
  }
  trials_ += is_trial;
  losses_ += is_loss;
}

const Event* CrashLosses::crash_that_took(const Operation& add, const Operation& read) const {
  const auto lost = lost_at_.find(&add);
  return lost != lost_at_.end() && lost->second->index < read.invoked ? lost->second : nullptr;
}

}  // namespace checkers
