#include "harness/cli/old_junit.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "harness/report/junit.h"

namespace harness {
namespace {

bool is_junit_of_harness(const std::filesystem::path& file) {
  std::string beginning(kJunitBeginning.size(), '\0');
  std::ifstream(file).read(beginning.data(), std::ssize(beginning));
  return beginning == kJunitBeginning;
}

}  // namespace

void remove_old_junit(const std::vector<std::string>& arguments) {
  std::filesystem::path file;
  std::vector<std::string> others;
  for (auto each = arguments.begin(); each != arguments.end(); ++each) {
    if (*each == "-h" || *each == "--help" || *each == "--help-all") return;
    const std::string value = each->starts_with("--") ? each->substr(each->find('=') + 1) : *each;
    if (*each == "--junit" && each + 1 != arguments.end()) {
      file = *++each;
    } else if (each->starts_with("--junit=")) {
      file = value;
    } else {
      others.push_back(value);
    }
  }
  std::error_code ignored;
  const auto names_it = [&](const std::string& other) { return equivalent(file, other, ignored); };
  if (!is_regular_file(file, ignored) || std::ranges::any_of(others, names_it)) return;
  if (!is_junit_of_harness(file)) return;
  // The new file is to be written through a link, too.
  if (is_symlink(file, ignored) || !remove(file, ignored)) resize_file(file, 0, ignored);
}

}  // namespace harness
