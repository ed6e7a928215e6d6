#include "harness/hosts/guard/guarded_programs.h"

#include <cstdio>
#include <utility>

namespace harness {

GuardedPrograms::~GuardedPrograms() {
  const std::vector<std::string> written = guard_ ? guard_->written_paths() : std::vector<std::string>();
  if (written.empty()) return;
  std::fprintf(stderr, "the program wrote %s, which was discarded; to allow that, list the paths in %s\n",
               first_paths(written).c_str(), kMayChangeVariable);
}

std::expected<std::unique_ptr<LineProgram>, std::string> GuardedPrograms::start(const std::vector<std::string>& argv,
                                                                                std::chrono::milliseconds timeout,
                                                                                LineProgram::Options options) const {
  if (!guard_) return std::unexpected(guard_.error());
  options.enclosure = guard_->enclosure();
  return LineProgram::start(argv, timeout, std::move(options));
}

}  // namespace harness
