// The reason that checkers give when the harness itself ran too slowly for a late result to be the store's fault.
#pragma once

#include <string>

#include "checkers/explain.h"
#include "checkers/history.h"

namespace checkers {

inline std::string starvation_of(const History& history) {
  return "the machine was overloaded: the harness's timers fired " + duration(history.lateness_at_end()) + " late";
}

}  // namespace checkers
