// Some histories can be read in a second way, which demands less of the store. A violation is certain only if its
// checker finds one in that reading too.
#pragma once

#include <optional>
#include <string>

#include "checkers/input.h"

namespace checkers {

struct Doubt {
  History lenient;  // the second reading; its events keep their indices
  std::string why;
  std::string advice;
  std::string_view spares = {};  // a checker whose findings the cause of the doubt cannot explain
};

std::optional<Doubt> doubt_about(const CheckerInput& input);

}  // namespace checkers
