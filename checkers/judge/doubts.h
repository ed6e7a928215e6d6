// Some histories can be read in a second way, which demands less of the store. A violation is certain only if its
// checker finds one in that reading too.
#pragma once

#include <optional>
#include <string>

#include "checkers/input.h"

namespace checkers {

// The name of the phase that marks a run in which the harness made a node's rename or link fail. That can explain any
// violation: the node may crash, lose the write, or fall back on a copy that is neither atomic nor synced.
inline constexpr std::string_view kFailedMove = "failed-move";

struct Doubt {
  Unknown kind;
  std::optional<History> lenient;  // the second reading, whose events keep their indices; none: nothing is certain
  std::string why;
  std::string advice;
  std::string_view spares = {};  // a checker whose findings the cause of the doubt cannot explain
};

std::optional<Doubt> doubt_about(const CheckerInput& input);
// Only those doubts that leave nothing certain, and so need no second reading.
std::optional<Doubt> doubt_about_everything(const CheckerInput& input);

}  // namespace checkers
