// A single copy of a cart, set, register or counter. Among quiet operations, every store must behave like it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "checkers/value.h"

namespace checkers {

struct Contents {
  // An addition to a cart; or, with a name alone, a member of a set or a value of a register.
  struct Entry {
    std::string name;
    std::string tag = {};
    int64_t quantity = 0;
    auto operator<=>(const Entry&) const = default;
  };
  std::multiset<Entry> entries;
  uint64_t sum = 0;  // of a counter; unsigned, so that it wraps around whatever a store answers

  static Contents shown_by(const Value& result_of_read);
  // `f` is add, remove, write or delete, and `argument` the value of its invocation.
  Contents after(const std::string& f, const Value& argument) const;
  bool operator==(const Contents&) const = default;
};

}  // namespace checkers
