// A cache that saves memory by letting equal values in a history share storage. It covers short strings, and lists of
// which one is a prefix of another. The cache is not thread-safe, so each chunk of a file that is parsed in parallel
// has its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/value.h"

namespace checkers {

class Repeats {
 public:
  // A list or a map that was read, with its source text.
  struct Written {
    std::string text;
    Value value;
    int depth = 0;  // the nesting depth at which the list or map was read

    // True if `rest` begins with this value's source text, so that the value can be reused. `depth_there` is the
    // nesting depth at `rest`. If it is greater than `depth`, the result is false, because reusing the value could
    // bypass the nesting limit.
    bool begins(std::string_view rest, int depth_there) const {
      return !text.empty() && depth_there <= depth && rest.starts_with(text);
    }
  };
  // The cache slot for the list or map at the start of `rest`. Null if `rest` is too short to be worth caching.
  Written* place_of(std::string_view rest);
  void keep(Written& place, std::string_view text, const Value& value, int depth);

  Value text(std::string_view text);
  // Returns the EDN keyword or symbol with this text.
  Value name(Notation::Kind kind, std::string_view text);
  // If a recently read list is a prefix of `list`, or the other way round, makes the two share their elements.
  void share(List& list);

 private:
  static constexpr size_t kPlaces = 1024;  // the number of slots in each cache; a power of two

  // Direct-mapped caches: each value has one slot, and evicts the value that was there.
  std::vector<Value> texts_ = std::vector<Value>(kPlaces);
  std::vector<List> lists_ = std::vector<List>(kPlaces);          // a list's first element selects its slot
  std::vector<Written> written_ = std::vector<Written>(kPlaces);  // the first bytes of the text select the slot
};

}  // namespace checkers
