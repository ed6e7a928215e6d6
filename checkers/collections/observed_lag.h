// What the reads of carts or sets show about how fast additions spread. It can refute a lag that would else be assumed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/collections/cart_history.h"
#include "checkers/input.h"

namespace checkers {

class ObservedLag {
 public:
  explicit ObservedLag(const CheckerInput& input);

  // True if reads show that the node `to` does not lack a version of the node `from` after this long.
  bool refutes_lag(const std::string& from, const std::string& to, Nanos lag) const;
  // True if they show that a node does not lack its own write after this long.
  bool refutes_own_lag(Nanos lag) const;

 private:
  void follow_additions(const CartHistory& cart);
  void note_own_reads(const KeyOperations& key, const CartHistory& cart);
  bool may_be_unseen(Nanos lag) const;

  Nanos longest_{0};  // for which a read missed an addition that a later read shows
  // For each pair of nodes, how soon reads through the second showed additions through the first; sorted.
  std::map<std::pair<std::string, std::string>, std::vector<Nanos>> arrivals_;
  // Of the reads that directly follow an addition through the same node: how soon some showed it, sorted, and how many
  // missed it.
  std::vector<Nanos> own_arrivals_;
  int64_t own_misses_ = 0;
  bool shows_later_additions_ = false;  // than the first of a key
};

}  // namespace checkers
