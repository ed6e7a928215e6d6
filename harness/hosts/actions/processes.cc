// Pauses, kills, restarts and upgrades of nodes and storage servers.
#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/real_fault.h"
#include "harness/hosts/real_hosts.h"

namespace harness {
namespace {

class ProcessFaults : public RealFault {
 public:
  explicit ProcessFaults(RealHosts& hosts) : hosts_(hosts) {}

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    std::vector<std::string> processes = event.nodes;
    if (event.action == Action::kKillStorage || event.action == Action::kRestartStorage) {
      for (std::string& process : processes) process = storage_of(process);
    }
    if (event.action == Action::kKill || event.action == Action::kKillStorage) {
      return hosts_.kill(processes).transform([](uint64_t count) {
        return nemesis::Measurements{{std::string(checkers::kKilledProcesses), count}};
      });
    }
    nemesis::Measurements measured;
    Status all;  // the first error; the loop still goes on with the other processes
    for (const std::string& process : processes) {
      if (Status done = apply_to(process, event.action, measured); !done && all) all = std::move(done);
    }
    return all.transform([&measured] { return measured; });
  }

 private:
  Status apply_to(const std::string& process, Action action, nemesis::Measurements& measured) {
    switch (action) {
      case Action::kPause:
        return hosts_.pause(process).transform(
            [&measured](uint64_t count) { measured[std::string(checkers::kStoppedProcesses)] += count; });
      case Action::kTerminate:
        return hosts_.terminate(process).transform(
            [&measured](uint64_t count) { measured[std::string(checkers::kKilledProcesses)] += count; });
      case Action::kResume:
        return hosts_.resume(process);
      case Action::kUpgrade:
        return hosts_.upgrade(process);
      default:
        return hosts_.restart(process);
    }
  }

  RealHosts& hosts_;
};

}  // namespace

RealFaultInfo process_faults() {
  using Action = RealFault::Action;
  return {{Action::kPause, Action::kResume, Action::kKill, Action::kTerminate, Action::kRestart, Action::kKillStorage,
           Action::kRestartStorage, Action::kUpgrade},
          make_real_fault<ProcessFaults>};
}

}  // namespace harness
