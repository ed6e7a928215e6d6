// Applies the environment variable ORACLE_CASES to RapidCheck's properties too. One variable then sets the number of
// cases for all comparisons with brute force (see cases.h).
#include <cstdlib>
#include <string>

#include "tests/checkers/cases.h"

namespace {

const bool kHeeded = [] {
  const auto asked = checkers::asked_cases();
  return asked && setenv("RC_PARAMS", ("max_success=" + std::to_string(*asked)).c_str(), 1) == 0;
}();

}  // namespace
