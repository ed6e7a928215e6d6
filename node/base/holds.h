// Tests which type a variant holds.
#pragma once

#include <variant>

namespace node {

// True if the variant holds one of the types. Unlike this, std::holds_alternative searches the variant's list of types
// at run time when clang 14 compiles it.
template <typename... Types>
bool holds(const auto& variant) {
  return (... || (std::get_if<Types>(&variant) != nullptr));
}

// A visitor for std::visit, made of one function for each alternative.
template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};
template <class... Cases>
Overloaded(Cases...) -> Overloaded<Cases...>;

}  // namespace node
