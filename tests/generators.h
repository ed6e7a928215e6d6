// Number generators for all property tests. RapidCheck's own generators scale with the size of a test case. So
// RapidCheck's range of 0 to 3 yields no 2 before the last quarter of a search, and RapidCheck's integers have their
// top bit set only in the last cases. The generators in this file cover their whole range at every size, and shrink
// like RapidCheck's.
#pragma once

#include <rapidcheck.h>

#include <limits>

namespace generators {

// Uniform in [least, end).
template <typename T>
rc::Gen<T> in_range(T least, T end) {
  return rc::gen::resize(rc::kNominalSize, rc::gen::inRange<T>(least, end));
}

// Uniform over all values of the type.
template <typename T>
rc::Gen<T> any_bits() {
  return rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<T>());
}

// Numbers of every bit length, of both signs if the type is signed, and the type's minimum and maximum.
template <typename T>
rc::Gen<T> any_number() {
  using Limits = std::numeric_limits<T>;
  const auto of_some_length = rc::gen::mapcat(in_range(0, rc::kNominalSize + 1),
                                              [](int size) { return rc::gen::resize(size, rc::gen::arbitrary<T>()); });
  return rc::gen::weightedOneOf<T>({{15, of_some_length}, {1, rc::gen::element<T>(Limits::min(), Limits::max())}});
}

}  // namespace generators
