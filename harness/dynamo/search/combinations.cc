#include "harness/dynamo/search/combinations.h"

#include <algorithm>
#include <map>

#include "checkers/common/effects.h"

namespace harness {
namespace {

using checkers::Nanos;

struct FaultSpan {
  std::string fault;
  Nanos from, to;
};

std::vector<FaultSpan> fault_spans(const checkers::History& history) {
  using checkers::Effect;
  std::vector<FaultSpan> spans;
  std::map<std::string, FaultSpan> open;  // by what they affect
  for (const checkers::Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess) continue;
    const auto turn = [&](const std::string& affected, bool begins, const std::string& fault) {
      if (auto ended = open.extract(affected)) spans.emplace_back(ended.mapped()).to = event.time;
      if (begins) open[affected] = {fault, event.time, event.time};
    };
    const Effect effect = effect_of(event);
    if (effect == Effect::kCut || effect == Effect::kWhole)
      turn("network", effect == Effect::kCut, event.value["shape"].string() == "one-way" ? "one-way cut" : "partition");
    for (const checkers::Value& node : event.value["nodes"].list()) {
      if (effect == Effect::kDown || effect == Effect::kDiskLost || effect == Effect::kUp)
        turn(node.string(), effect != Effect::kUp, "node down");
      if (effect == Effect::kJoins || effect == Effect::kLeaves || effect == Effect::kRemoved)
        turn(event.f + node.string(), !event.fields["done"].boolean(), event.f);
    }
  }
  return spans;
}

}  // namespace

std::string combination_of(std::string_view work, std::string_view fault) {
  return std::string(work).append(" during ").append(fault);
}

std::set<std::string> combinations_in(const checkers::History& history, const BackgroundWork& background) {
  std::array<std::vector<Nanos>, kCombinedWork.size()> times = {{{}, {}, background.handoffs, background.tombstones}};
  for (const checkers::Event& event : history.events) {
    if (event.type != checkers::EventType::kOk) continue;
    if (event.f == "read") times[0].push_back(event.time);
    if (event.f != "read" && event.fields["attempts"].list().size() > 1) times[1].push_back(event.time);
  }
  std::set<std::string> reached;
  for (const FaultSpan& span : fault_spans(history)) {
    for (size_t work = 0; work < times.size(); ++work) {
      const auto next = std::ranges::upper_bound(times[work], span.from);
      if (next != times[work].end() && *next < span.to) reached.insert(combination_of(kCombinedWork[work], span.fault));
    }
  }
  return reached;
}

}  // namespace harness
