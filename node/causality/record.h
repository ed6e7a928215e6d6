// What a replica holds under one key, and how the states of two replicas are merged.
//
// A record is a dotted set: a context (the dots of all updates ever seen) and the live updates, each under its dot. A
// merge keeps an update if both sides hold it, or if one side holds it and the other has not seen it. An update that
// one side has seen but no longer holds was superseded there, and is dropped.
//
// For plain values this rule is Dynamo's syntactic reconciliation (§4.4); thanks to dots, two clients that write
// through one node still produce two siblings. For carts it is the add-wins observed-remove set, with one dot per
// addition. A counter is a list of tallies, each actor's running totals, where the later tally wins. A linearizable
// register is the value with the largest tag (linear.h).
//
// Sources: Preguiça et al., "Dotted Version Vectors" (2010); Bieniusa et al., "An optimized conflict-free replicated
// set" (2012). Merge is commutative, associative and idempotent (tests/node/causality/).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/causality/context.h"
#include "node/causality/linear.h"

namespace node {

// Versions carry their coordinator's wall clock time in microseconds, which tells consecutive writes apart. Data from
// before version 0.8.0 has milliseconds. Between the years 1973 and 5138, the size of the number shows its unit.
constexpr int64_t in_microseconds(int64_t wall) { return wall > 0 && wall < 100'000'000'000'000 ? wall * 1000 : wall; }

// A version of a plain value, as a client wrote it.
struct PlainValue {
  std::string bytes;
  int64_t wall = 0;  // GET returns the sibling with the latest time
  friend bool operator==(const PlainValue&, const PlainValue&) = default;
  friend auto operator<=>(const PlainValue&, const PlainValue&) = default;
};

// One addition to an observed-remove cart or set. The sibling's dot is the addition's unique tag. Quantity 0 means that
// the item was added to a set; additions to a cart never have quantity 0.
struct CartLine {
  std::string item;
  int64_t quantity = 0;
  bool of_set() const { return quantity == 0; }
  friend bool operator==(const CartLine&, const CartLine&) = default;
  friend auto operator<=>(const CartLine&, const CartLine&) = default;
};

// One entry of a WholeCart. A WholeCart is a sibling that stores a complete cart or set, as in Dynamo. Only the union
// and last-write-wins merge rules use it.
struct CartEntry {
  Dot tag;
  CartLine line;
  friend bool operator==(const CartEntry&, const CartEntry&) = default;
  friend auto operator<=>(const CartEntry&, const CartEntry&) = default;
};
struct WholeCart {
  int64_t wall = 0;
  std::vector<CartEntry> entries;  // sorted by tag
  friend bool operator==(const WholeCart&, const WholeCart&) = default;
  friend auto operator<=>(const WholeCart&, const WholeCart&) = default;
};

using Content = std::variant<PlainValue, CartLine, WholeCart>;

struct Sibling {
  Dot dot;
  Content content;
  friend bool operator==(const Sibling&, const Sibling&) = default;
  friend auto operator<=>(const Sibling&, const Sibling&) = default;
};

// One actor's running totals of increments and decrements of a counter, as of the actor's n-th operation.
struct Tally {
  Actor actor;
  uint64_t n = 0;
  uint64_t plus = 0;
  uint64_t minus = 0;  // total of the decrements, as a positive number
  friend bool operator==(const Tally&, const Tally&) = default;
  friend auto operator<=>(const Tally&, const Tally&) = default;
};

struct Record {
  Context context;
  std::vector<Sibling> siblings;  // sorted by dot; each dot is in the context
  std::vector<Tally> tallies;     // sorted by actor
  Linear linear;                  // the register, if the key is written in MODE lin

  bool empty() const { return context.empty() && tallies.empty() && linear.empty(); }
  const Sibling* find(const Dot& dot) const;
  const Tally* find(const Actor& actor) const;
  Context superseded() const;  // the dots of the updates that are no longer live
  void put(Sibling sibling);   // also adds the dot to the context; replaces a sibling with the same dot
  void put(const Tally& tally);
  // Merges `other` into this record. Returns false if nothing changed.
  bool merge(const Record& other);

  // The encoding (record_codec.cc) is canonical: equal records give equal bytes.
  std::string encode() const;
  void encode(Writer& w) const;
  static bool decode(std::string_view bytes, Record& record, bool with_values = true);
  // Decodes bytes that are known to be a valid record. Empty bytes give an empty record.
  static Record decoded(std::string_view bytes);
  // The same, but all values and items are empty strings. That is enough for a write that replaces them.
  static Record without_values(std::string_view bytes);
  // Decodes the context and the first sibling of a valid record. If `item` is not empty, also decodes the other
  // siblings, except for additions of other items.
  struct Outline;
  static Outline outline(std::string_view bytes, std::string_view item);
  friend bool operator==(const Record&, const Record&) = default;
};

struct Record::Outline {
  Record record;
  size_t siblings = 0;  // how many the whole record has
};

}  // namespace node
