// Generators of numbers for all properties. RapidCheck's own scale with the size of a case: its range of 0 to 3 has no
// 2 before the last quarter of a search, and its integers have their top bit only in the last cases. These cover their
// whole range at every size, and shrink like RapidCheck's.
#pragma once

#include <rapidcheck.h>

#include <limits>

namespace generators {

// From `least` up to, and without, `end`; each equally often.
template <typename T>
rc::Gen<T> in_range(T least, T end) {
  return rc::gen::resize(rc::kNominalSize, rc::gen::inRange<T>(least, end));
}

// Each value of the type equally often.
template <typename T>
rc::Gen<T> any_bits() {
  return rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<T>());
}

// Numbers of every length in bits, of both signs where the type has them, and the ends of the type.
template <typename T>
rc::Gen<T> any_number() {
  using Limits = std::numeric_limits<T>;
  const auto of_some_length = rc::gen::mapcat(in_range(0, rc::kNominalSize + 1),
                                              [](int size) { return rc::gen::resize(size, rc::gen::arbitrary<T>()); });
  return rc::gen::weightedOneOf<T>({{15, of_some_length}, {1, rc::gen::element<T>(Limits::min(), Limits::max())}});
}

}  // namespace generators
