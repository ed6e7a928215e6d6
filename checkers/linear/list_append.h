// Lists that transactions append to, as registers. A list grows at its end, and no element is appended twice: so the
// longest list that was read of a key tells what each append to it found, and what it left behind. Of an append that
// nobody saw only one thing is known: whatever was read, was read before it.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "checkers/formats/value_ids.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

class ListAppends {
 public:
  // First all that was read and all that was appended and did not fail …
  void note_read(int32_t key, const List& list);
  bool note_append(int32_t key, const checkers::Value& element);  // false: it was appended before

  // … then this, once, and from now on the values that registers in place of the lists hold; 0: the empty list.
  void arrange();
  Value read(int32_t key, const List& list);
  Step append(int32_t key, const checkers::Value& element);
  bool was_seen(int32_t key, const checkers::Value& element) const;

 private:
  struct Element {
    bool appended = false;
    size_t place = 0;  // in the longest list, from 1; 0: not in it
  };
  struct Key {
    const List* longest = nullptr;
    Value before = 0;  // its first n elements are the value `before` + n
  };

  Key& of(int32_t key);
  uint64_t id(int32_t key, const checkers::Value& element) { return pair(key, ids_.id(element)); }
  static uint64_t pair(int32_t key, uint32_t id) { return uint64_t{static_cast<uint32_t>(key)} << 32 | id; }

  std::vector<Key> keys_;
  ValueIds ids_;
  std::unordered_map<uint64_t, Element> elements_;
  Value last_ = 0;  // that was given out
};

}  // namespace checkers::linear
