// Suggests the intended name when the user mistypes one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// The name that was probably meant: a name that differs from `typed` by a few letters, or else the shortest name that
// begins or ends with `typed`. Empty if no name is that close.
std::string nearest_name(std::string_view typed, const std::vector<std::string>& names);

// "; did you mean NAME?" for the end of an error message. Empty if no name is close.
std::string did_you_mean(std::string_view typed, const std::vector<std::string>& names);

// "choose from a, b", after a suggestion if there is one: at the end of a long list it would be overlooked.
std::string choices_for(std::string_view typed, const std::vector<std::string>& names);

}  // namespace harness
