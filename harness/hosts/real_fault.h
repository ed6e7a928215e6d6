// The interface for a family of related fault actions on real hosts. It uses only Machine, so it works on every kind of
// host.
//
// To add a family, add a file to faults/ and a row to faults/all.cc. Validation, `--nemesis all` and `harness list
// nemeses` all use that row. For example:
//
//   struct Wipes : RealFault {
//     explicit Wipes(RealHosts& all) : hosts(all) {}
//     nemesis::Applied apply(const nemesis::FaultEvent& event) override {
//       return hosts.run_on_disk(event.nodes[0], R"(find "$1/" -type f -delete)").transform([](const std::string&) {
//         return nemesis::Measurements();
//       });
//     }
//     RealHosts& hosts;
//   };
//   RealFaultInfo wipe_faults() { return {{RealFault::Action::kLoseDisk}, make_real_fault<Wipes>}; }
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "nemesis/fault_target.h"

namespace harness {

class RealHosts;

// A RealFault lives as long as the hosts. Its constructor and destructor must not touch a machine.
class RealFault {
 public:
  using Action = nemesis::FaultEvent::Action;

  virtual ~RealFault() = default;

  // Why these hosts cannot do the action; empty if they can. Called from any thread.
  virtual std::string why_not(Action /*action*/) const { return ""; }
  // Called before nodes start, for each action that the run will use. The error says why the action is impossible.
  virtual Status prepare(Action /*action*/) { return {}; }
  // Called before each start of a node or storage server, and may change the command.
  virtual Status before_start(const std::string& /*process*/, std::vector<std::string>& /*argv*/) { return {}; }
  // Called once when the cluster is ready, before the first fault.
  virtual void before_faults() {}
  virtual nemesis::Applied apply(const nemesis::FaultEvent& event) = 0;
  // Called before the nodes are stopped. Ends any fault that would prevent a clean shutdown.
  virtual void before_stop() {}
};

struct RealFaultInfo {
  std::vector<nemesis::FaultEvent::Action> actions;
  std::unique_ptr<RealFault> (*make)(RealHosts& hosts);
  bool needs_root = false;  // if true, the agent on ssh hosts is started with sudo
};
template <typename Fault>
std::unique_ptr<RealFault> make_real_fault(RealHosts& hosts) {
  return std::make_unique<Fault>(hosts);
}

const std::vector<RealFaultInfo>& all_real_faults();
const RealFaultInfo* find_real_fault(nemesis::FaultEvent::Action action);  // null if real hosts cannot do the action

}  // namespace harness
