#include "checkers/durability/tour.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/common/looks.h"
#include "checkers/input.h"

namespace checkers {
namespace {

Witness lost_tolerance(const Event& stop) {
  const std::string& node = stop.value["node"].string();
  std::vector<std::string> others, errors;
  for (const auto& [other, error] : stop.value["errors"].map()) {
    others.push_back(other);
    errors.push_back(fmt::format("{}: {}", other, excerpt(error.string())));
  }
  const std::string limit = duration(Nanos(stop.value["limit_ns"].integer()));
  return prove(
      Anomaly::kToleranceIsLost, {},
      Text("The healed cluster accepts no writes without {}, although a new cluster does.\nAll nodes were "
           "connected for {}, and then only {} was cut off.\nWrites through {} were still failing {} later, so "
           "one of these nodes has not recovered.\nThe last writes got these errors: {}.",
           node, limit, node, join(others), limit, join(errors, "; ")),
      {.events = {stop.index}, .replicas = others});
}

}  // namespace

void check_tour(const CheckerInput& input, const std::string& excuse, Findings& findings, Result& result) {
  std::set<std::string> tolerated;
  for (const Event* stop : input.operations.faults()) {
    if (stop->f != kTourStopRecord) continue;
    const std::string& node = stop->value["node"].string();
    const std::string& allowed = stop->value["allowed"].is_string() ? stop->value["allowed"].string() : excuse;
    if (stop->value["accepted_by"].is_string()) {
      tolerated.insert(node);
    } else if (!allowed.empty()) {
      result.leave_out(Gap::kTolerance, 1, fmt::format("it accepted no write without {}, but {}", node, allowed));
    } else {
      findings.add([stop] { return lost_tolerance(*stop); });
      result.summary = fmt::format("after the faults had healed, the store accepted no write without {}", node);
      return;
    }
  }
  if (tolerated.empty()) return;
  result.evidence.push_back({"absent nodes tolerated", std::ssize(tolerated)});
  result.summary += "; the store accepted writes without " + join(std::vector(tolerated.begin(), tolerated.end()));
}

std::optional<Nanos> start_of_tour(const History& history) {
  const auto tour = std::ranges::find(history.phases, kTour, &Phase::name);
  return tour == history.phases.end() ? std::nullopt : std::optional(tour->time);
}

std::vector<const Event*> faults_before_tour(const CheckerInput& input) {
  const std::vector<const Event*>& all = input.operations.faults();
  return {all.begin(),
          std::ranges::upper_bound(all, start_of_tour(input.history).value_or(Nanos::max()), {}, &Event::time)};
}

}  // namespace checkers
