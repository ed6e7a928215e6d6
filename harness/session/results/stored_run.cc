#include "harness/session/results/stored_run.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <system_error>

#include "checkers/findings/stored.h"
#include "checkers/history_file.h"
#include "checkers/verdict.h"
#include "harness/report/wording.h"

namespace harness {

namespace fs = std::filesystem;

std::vector<fs::path> subfolders(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code error, ignored;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->is_directory(ignored) && !entry->is_symlink(ignored)) found.push_back(entry->path());
  }
  std::ranges::sort(found);
  return found;
}

std::vector<fs::path> findings_in(const fs::path& search) {
  std::vector<fs::path> findings = subfolders(search);
  std::error_code ignored;
  std::erase_if(findings, [&ignored](const fs::path& each) { return !fs::exists(each / "results.json", ignored); });
  return findings;
}

std::string test_line_of(const fs::path& run) {
  std::string line;
  std::getline(std::ifstream(run / "history.jsonl", std::ios::binary), line);
  return line;
}

checkers::TestInfo test_record_of(const fs::path& run) {
  std::istringstream line(test_line_of(run));
  const auto history = checkers::read_history(line);
  return history ? history->test : checkers::TestInfo{};
}

std::string allowed_losses_in(const checkers::Value& results, const checkers::TestInfo& test) {
  return allowed_losses(checkers::stored_judgement(results), test);
}

}  // namespace harness
