// What a declared merge of carts or sets can explain. Each function looks for the witness that an exemption needs.
//
// Under last-write-wins a read shows the version of one write, which was built on the version of another, and so on.
// If this chain lacks a write, then one of its links had not seen that write, and has won against it: the rival.
#pragma once

#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/collections/cart_history.h"
#include "checkers/collections/crash_losses.h"
#include "checkers/collections/observed_lag.h"
#include "checkers/collections/sightings.h"
#include "checkers/common/lag.h"

namespace checkers {

class Merges {
 public:
  Merges(const CheckerInput& input, const Lag& lag) : input_(input), lag_(lag) {}

  // The other functions are about this key. Both must outlive their calls.
  void turn_to(const KeyOperations& key, const CartHistory& cart);

  // Why `shown` may lack the acknowledged addition `add`.
  std::optional<Cause> why_lost(const Operation& add, const ShownCart& shown);
  // Why `shown` may have what `add` put in, although the acknowledged `removal` took it out.
  std::optional<Cause> why_returned(const Operation& add, const Operation& removal, const ShownCart& shown);

  // Sentences for a proof in which `add` is called A, and its removal B: that the declared merge has no witness. Empty
  // if the declared merge never causes that anomaly.
  std::string no_cause_of_loss(const Operation& add, const Operation& read);
  std::string no_cause_of_return(const Operation& add, const Operation& read);

 private:
  struct Change {
    const Operation* operation = nullptr;
    const Addition* addition = nullptr;  // null for a removal
  };
  std::optional<Cause> find_rival(const Operation& write, const ShownCart& shown, const Operation* quiet_read);
  std::optional<Cause> unless_too_frequent(const std::optional<Cause>& cause, const Operation& write);
  std::optional<Cause> as_rival(const Change& change, const Operation& write, const ShownCart& shown);
  std::optional<Cause> why_concurrent(const Change& change, const Operation& write);
  std::optional<Cause> why_later_may_miss(const Operation& later, const Operation& write);
  std::optional<Cause> why_earlier_may_win(const Operation& earlier, const Operation& write);
  std::optional<Cause> why_a_copy_was_kept(const Operation& removal);
  std::string no_rival(std::string_view name, const Operation* quiet_read) const;
  const Operation* quiet_read(const Operation& add, bool shows, const Operation& later);
  const Sightings& sightings();
  const CrashLosses& crash_losses();
  const ObservedLag& observed();

  const CheckerInput& input_;
  const Lag& lag_;
  const KeyOperations* key_ = nullptr;
  const CartHistory* cart_ = nullptr;
  std::vector<Change> changes_;  // those that may have taken effect, in order of invocation
  std::unordered_map<const Operation*, const Change*> last_rivals_;  // most reads that miss a write have the same one
  std::unordered_set<const Operation*> lost_to_rare_lag_;            // of all keys
  // These are computed when they are first needed. The first is about the key, the others about the run.
  std::optional<Sightings> sightings_;
  std::optional<CrashLosses> crash_losses_;
  std::optional<ObservedLag> observed_;
};

}  // namespace checkers
