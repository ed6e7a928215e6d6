#include "harness/simulation/world/network.h"

#include <algorithm>
#include <cmath>

namespace harness::sim {

namespace {
enum NetworkPurpose : uint64_t { kMessageLoss, kDoubling, kLatency };
}

Duration Delay::of(uint64_t drawn) const {
  const double share =
      static_cast<double>(draw(drawn, {kLatency}) >> 11) / static_cast<double>(uint64_t{1} << 53);  // in [0, 1)
  const double factor = distribution == Distribution::kConstant  ? 1
                        : distribution == Distribution::kUniform ? 2 * share
                                                                 : -std::log1p(-share);
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double, std::milli>(mean) * factor);
}

void Network::heal() {
  for (Link& each : links_) each.cut = false;
}

Network::Arrivals Network::send(Instant now, uint64_t identity, int from, int to) {
  Link& way = link(from, to);
  if (way.cut) return {};
  const auto drawn = [&](uint64_t purpose) { return draw(seed_, {identity, purpose}); };
  const auto percent = [](int value) { return static_cast<uint64_t>(value); };
  if (from != to && setup_.lost_percent > 0 && drawn(kMessageLoss) % 100 < percent(setup_.lost_percent)) {
    ++disturbed_;
    return {};
  }
  const Instant latest_before = way.last_arrival;
  Arrivals arrivals;
  arrivals.count = setup_.doubled_percent > 0 && drawn(kDoubling) % 100 < percent(setup_.doubled_percent) ? 2 : 1;
  for (int copy = 0; copy < arrivals.count; ++copy) {
    const auto width = static_cast<uint64_t>((setup_.longest - setup_.shortest).count()) + 1;
    const uint64_t latency = drawn(kLatency + static_cast<uint64_t>(copy));
    const uint64_t spread = setup_.drawn.has(latency) ? latency % width : 0;
    Instant arrival = now + setup_.shortest + Duration(spread) + way.extra;
    if (setup_.delay.mean.count() > 0) arrival += setup_.delay.of(latency);
    if (setup_.in_order && setup_.delay.distribution == Delay::Distribution::kConstant)
      arrival = std::max(arrival, way.last_arrival);
    way.last_arrival = std::max(arrival, way.last_arrival);
    arrivals.at[copy] = arrival;
  }
  disturbed_ += arrivals.count > 1 || (!setup_.in_order && arrivals.at[0] < latest_before) ? 1 : 0;
  delayed_ += way.extra > Duration(0) ? 1 : 0;
  return arrivals;
}

}  // namespace harness::sim
