// The checker `clock`. It collects the measured offset of each node's clock for a plot, and judges nothing.
//
// A nemesis record with `clock_offsets` (in Jepsen `:clock-offsets`) holds each node's offset at that moment, in
// seconds.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "checkers/cluster/checks.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

Result check_clock(const CheckerInput& input) {
  Result result = result_of("clock", "reports the offset of each node's clock; this does not affect the verdict");
  std::map<std::string, List> plot;  // node → [[seconds, offset in seconds], …]
  int64_t points = 0;
  double widest = 0;
  for (const Event& event : input.history.events) {
    if (event.process != kNemesisProcess) continue;
    const Value& named = event.fields["clock_offsets"];
    for (const auto& measured : (named.is_map() ? named : event.fields["clock-offsets"]).map()) {
      const double offset = measured.second.number();
      plot[measured.first].push_back(List{std::chrono::duration<double>(event.time).count(), offset});
      widest = std::max(widest, std::abs(offset));
      ++points;
    }
  }
  const auto nodes = static_cast<int64_t>(plot.size());
  Map offsets;
  for (auto& [node, line] : plot) offsets.emplace_back(node, std::move(line));
  result.evidence = {{"offsets measured", points}};
  result.details.set("offsets", std::move(offsets));
  result.details.set("largest offset in seconds", widest);
  result.summary =
      points == 0 ? "no clock offset was measured"
                  : fmt::format("{} of {}, {:.3g} s at most", count(points, "offset"), count(nodes, "node"), widest);
  if (points > 0) result.verdict = Verdict::kReported;
  return result;
}

}  // namespace checkers
