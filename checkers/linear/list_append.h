// Models an append-only list as a register, with one register value per state of the list. No element is appended
// twice, so the longest list read from a key gives the order of its appends, and thus the state before and after each
// one. An append that no read shows must come after all reads of its key.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "checkers/formats/syntax/value_ids.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

class ListAppends {
 public:
  // Step 1: call note_read() for every read, and note_append() for every append that did not fail.
  void note_read(int32_t key, const List& list);
  bool note_append(int32_t key, const checkers::Value& element);  // returns false for a duplicate element

  // Step 2: call arrange() once. Then read() and append() return the equivalent register values; 0 is the empty list.
  void arrange();
  Value read(int32_t key, const List& list);
  Step append(int32_t key, const checkers::Value& element);
  bool was_seen(int32_t key, const checkers::Value& element) const;

 private:
  struct Element {
    bool appended = false;
    size_t place = 0;  // the element's position in the longest list, from 1; 0 if that list lacks the element
  };
  struct Key {
    const List* longest = nullptr;
    Value before = 0;  // this key's base value: its prefix of n elements has the register value `before` + n
  };

  Key& of(int32_t key);
  uint64_t id(int32_t key, const checkers::Value& element) { return pair(key, ids_.id(element)); }
  static uint64_t pair(int32_t key, uint32_t id) { return uint64_t{static_cast<uint32_t>(key)} << 32 | id; }

  std::vector<Key> keys_;
  ValueIds ids_;
  std::unordered_map<uint64_t, Element> elements_;
  Value last_ = 0;  // the highest register value assigned so far
};

}  // namespace checkers::linear
