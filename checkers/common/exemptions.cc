#include "checkers/common/exemptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

Text at_its_event(const Operation& operation) {
  const std::string& f = operation.f();
  return Text("{} at {}",
              operation.is(Op::kAdd)      ? "addition"
              : operation.is(Op::kRemove) ? "removal"
              : operation.is(Op::kDelete) ? "deletion"
                                          : f,
              moment(operation.invoked));
}

Text cause_in_words(const Cause& cause, const Operation& write) {
  const Text rival = cause.rival == nullptr ? "" : at_its_event(*cause.rival);
  if (cause.kind == Cause::kOverlap) return Text("the concurrent {} may have overwritten it", rival);
  if (cause.kind == Cause::kUnanswered)
    return Text("it may be concurrent with the {}, because an unanswered attempt can take effect late (assumed)",
                rival);
  if (cause.kind == Cause::kWriteBack) return Text("the {} may have written the old version back (assumed)", rival);
  if (cause.kind == Cause::kWrongClock)
    return Text("the earlier {} may have won, because of {}", rival, describe_fault(*cause.fault));
  if (cause.kind == Cause::kClockError)
    return Text("the {} may have won, because it was earlier by less than the clocks' error (assumed)", rival);
  if (cause.kind == Cause::kNoCopy)
    return Text("the earlier {} may have won, because the writing node need not hold the key (assumed)", rival);
  const Text why = cause.kind == Cause::kFault         ? ", because of " + describe_fault(*cause.fault)
                   : cause.kind == Cause::kBusyMachine ? ", because the machine was busy (assumed)"
                                                       : " (assumed)";
  if (cause.rival == nullptr) return "a replica may have been behind" + why;
  if (cause.rival->invoked < write.invoked)
    return Text("it may not have seen the earlier {}, and lost against it{}", rival, why);
  return Text("the later {} may have been based on a stale copy, and overwritten it{}", rival, why);
}

}  // namespace

Text describe_fault(const Event& fault) {
  std::vector<std::string> nodes;
  for (const Value& node : fault.value["nodes"].list()) nodes.push_back(node.string());
  const Value& custom = fault.value["fault"];
  const std::string name = fault.f == "start-partition" ? "a partition"
                           : custom.is_string()         ? fmt::format("{} {}", fault.f, excerpt(custom.string()))
                                                        : fault.f;
  return {Text::Kind::kFault,
          fmt::format("{}{}{} at {} (event {})", name, nodes.empty() ? "" : " of ", join(nodes), seconds(fault.time),
                      fault.index),
          fault.index};
}

void Exemptions::add(Anomaly anomaly, const Operation& write, const Operation& read, const Cause& cause) {
  assert(cause.kind != Cause::kFault || cause.fault != nullptr);
  auto kind = std::ranges::find(kinds_, to_string(anomaly),
                                [](const Exemption& each) -> std::string_view { return each.witness.anomaly; });
  if (kind == kinds_.end()) kind = kinds_.insert(kind, Exemption{});
  const bool replaces_witness = kind->count == 0 || (kind->assumed == kind->count && !cause.is_assumed());
  ++kind->count;
  kind->assumed += cause.is_assumed();
  on_busy_machine_ = on_busy_machine_ || cause.kind == Cause::kBusyMachine;
  if (!replaces_witness) return;
  Particulars particulars{.also = {&write, &read, cause.rival}};
  if (cause.fault != nullptr) particulars.events = {cause.fault->index};
  kind->witness = prove(anomaly, {},
                        Text("on key \"{}\", the {} misses the {}: {}", excerpt(read.key()), at_its_event(read),
                             at_its_event(write), cause_in_words(cause, write)),
                        particulars);
}

void Exemptions::move_into(Result& result) {
  for (Exemption& kind : kinds_) result.exemptions.push_back(std::move(kind));
  if (!on_busy_machine_) return;
  result.summary += "; a replica lagged for longer than the settle time, but the machine was overloaded";
  result.doubt(Unknown::kBusyMachine, kAdviceForBusyMachine);
}

}  // namespace checkers
