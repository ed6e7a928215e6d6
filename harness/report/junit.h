// Verdicts as JUnit XML, which CI systems display: a test suite for each run, and a test case for each checker.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"
#include "checkers/value.h"

namespace harness {

inline constexpr std::string_view kJunitBeginning =
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"DynamoCS\">\n";

struct JunitCase {
  std::string name, verdict, summary;
  std::string proof = {};
};

struct JunitSuite {
  std::string name;         // "cart-partition"
  checkers::Value results;  // as in results.json; null if the run gave no verdict
  checkers::TestInfo test = {};
  std::string error = {};             // why there was no verdict
  std::vector<JunitCase> cases = {};  // in place of `results`, for anything but a run
};

// Returns the JUnit XML. An invalid result becomes <failure>, and an unknown result <error>. A result that does not
// count towards the verdict becomes <skipped>. So the file is free of failures and errors exactly if all runs were
// valid.
//
// GitLab shows only the text of such an element, and only one case for each name. So the text begins with the message,
// and a name that a suite repeats gets a number: "not tested (2)".
std::string junit_xml(const std::vector<JunitSuite>& suites);

}  // namespace harness
