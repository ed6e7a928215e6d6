// Verdicts as JUnit XML, which CI systems display: a test suite for each run, and a test case for each checker.
#pragma once

#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/value.h"

namespace harness {

struct JunitSuite {
  std::string name;         // "cart-partition"
  checkers::Value results;  // as in results.json; null if the run gave no verdict
  checkers::TestInfo test = {};
  std::string error = {};  // why there was no verdict
};

// An invalid result is a <failure>, an unknown one an <error>, and one that is only reported is <skipped>. So the file
// shows no failure and no error exactly if all runs were valid.
std::string junit_xml(const std::vector<JunitSuite>& suites);

}  // namespace harness
