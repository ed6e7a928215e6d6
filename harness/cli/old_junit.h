// Removes the JUnit file of an earlier command. If this command fails before it has written its own, a CI system would
// otherwise show the old results as new ones.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Takes the arguments before they are parsed, since that may fail too. A slip must lose nothing, so the file stays if
// another argument names it, or if it neither ends in .xml nor was written by the harness.
void remove_old_junit(const std::vector<std::string>& arguments);

}  // namespace harness
