// A stub that replaces the virtual-time supervisor on processors other than x86-64.
#include "harness/virtual_time/supervisor.h"

namespace harness::vtime {

const std::string& why_unavailable() {
  static const std::string kWhy = "the harness can trace programs on x86-64 only";
  return kWhy;
}

std::expected<Supervisor::Started, std::string> Supervisor::start(const std::vector<std::string>& /*argv*/,
                                                                  const Subprocess::Options& /*options*/,
                                                                  uint64_t /*seed*/, Extension* /*extension*/) {
  return std::unexpected(why_unavailable());
}

}  // namespace harness::vtime
