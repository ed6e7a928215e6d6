// Puts into words what a verdict has not tested, or has allowed. The names are fields of results.json, so they stay as
// they are, although few say what is counted and why.
#pragma once

#include <cstdint>
#include <string>

namespace checkers {

std::string describe_left_out(const std::string& name, int64_t number);
std::string describe_exempted(const std::string& anomaly, int64_t number);

}  // namespace checkers
