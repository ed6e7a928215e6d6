// Faults that flip bits in a node's files or truncate them. The node's first restart sees the damaged files. The damage
// is undone before its second restart, so that a node that refuses to start on damaged files can still recover.
#include <map>
#include <set>

#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/real_fault.h"

namespace harness {
namespace {

class DamageFaults : public RealFault {
 public:
  explicit DamageFaults(RealHosts& hosts) : hosts_(hosts) {}

  Status prepare(Action /*action*/) override { return start_injectors(hosts_); }

  Status before_start(const std::string& process, std::vector<std::string>& /*argv*/) override {
    const std::string& node = hosts_.site_of(process).host.name;
    const auto started = started_on_damage_.find(node);
    if (started == started_on_damage_.end() || started->second.insert(process).second) return {};
    started_on_damage_.erase(started);
    return tell_injectors(hosts_, {node}, Machine::Words{"repair-files"}).transform([](uint64_t) {});
  }

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    const auto killed =
        start_injectors(hosts_).and_then([&] { return hosts_.kill(with_storage_servers(event.nodes)); });
    if (!killed) return std::unexpected(killed.error());
    for (const std::string& node : event.nodes) started_on_damage_[node].clear();
    const Machine::Words order = {std::string(nemesis::to_string(event.action))};
    return tell_injectors(hosts_, event.nodes, order).transform([&killed](uint64_t files) {
      return nemesis::Measurements{{std::string(checkers::kKilledProcesses), *killed},
                                   {std::string(checkers::kDamagedFiles), files}};
    });
  }

 private:
  RealHosts& hosts_;
  // For each damaged node, the processes that have already been started once on its damaged files.
  std::map<std::string, std::set<std::string>> started_on_damage_;
};

}  // namespace

RealFaultInfo damage_faults() {
  return {{RealFault::Action::kFlipBit, RealFault::Action::kTruncateFile}, make_real_fault<DamageFaults>};
}

}  // namespace harness
