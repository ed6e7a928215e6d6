// Clocks that jump, drift and strobe (jump back and forth). For these faults, harness-faults traces the nodes and their
// storage servers with ptrace. In a run without these faults, nothing is traced.
#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/real_fault.h"

namespace harness {
namespace {

class ClockFaults : public RealFault {
 public:
  explicit ClockFaults(RealHosts& hosts) : hosts_(hosts) {}

  Status prepare(Action action) override {
    if (traced_ || action == Action::kTrueClock) return {};
    return probe_injectors(hosts_, "clock").and_then([this] { return start_injectors(hosts_); }).transform([this] {
      traced_ = true;
    });
  }

  Status before_start(const std::string& process, std::vector<std::string>& argv) override {
    if (traced_) argv = injector_command(hosts_.site_of(process), "run-with-clock", argv);
    return {};
  }

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    if (!traced_) {
      if (event.action == Action::kTrueClock) return nemesis::Measurements();
      return std::unexpected(std::string("the nodes were not started with separate clocks: add clock to --nemesis"));
    }
    const auto changed = tell_injectors(hosts_, event.nodes, order_for(event));
    if (!changed) return std::unexpected(changed.error());
    if (event.clock_skew.count() == 0 && event.drift_millionths == 0) return nemesis::Measurements();
    return nemesis::Measurements{{std::string(checkers::kChangedClocks), *changed}};
  }

 private:
  static Machine::Words order_for(const nemesis::FaultEvent& event) {
    const std::string name(nemesis::to_string(event.action));
    const std::string skew = std::to_string(event.clock_skew.count());
    if (event.action == Action::kSkewClock) return {name, skew};
    if (event.action == Action::kStrobeClock) return {name, skew, std::to_string(event.strobe_period.count())};
    if (event.action == Action::kDriftClock) return {name, std::to_string(event.drift_millionths)};
    return {name};
  }

  RealHosts& hosts_;
  bool traced_ = false;  // whether nodes are started under the clock tracer of harness-faults
};

}  // namespace

RealFaultInfo clock_faults() {
  using Action = RealFault::Action;
  return {{Action::kSkewClock, Action::kDriftClock, Action::kStrobeClock, Action::kTrueClock},
          make_real_fault<ClockFaults>};
}

}  // namespace harness
