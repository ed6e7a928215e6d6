// Tests which type a variant holds.
#pragma once

#include <variant>

namespace node {

// True if the variant holds one of the types.
template <typename... Types>
bool holds(const auto& variant) {
  return (... || (std::get_if<Types>(&variant) != nullptr));
}

// A visitor for std::visit, made of one function for each alternative.
template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};

}  // namespace node
