// Power loss, and disks that are slow, hung, failing or full. For these faults, nodes run on the file system of
// harness-faults. A run without them does not use that file system.
#include <sstream>

#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/real_fault.h"

namespace harness {
namespace {

constexpr char kSlowSyncMilliseconds[] = "100";
constexpr char kTornSyncMilliseconds[] = "40";  // slows syncs, so that a crash is likely to interrupt one

class BadDiskFaults : public RealFault {
 public:
  explicit BadDiskFaults(RealHosts& hosts) : hosts_(hosts) {}

  Status prepare(Action /*action*/) override {
    if (mounted_) return {};
    Status possible = probe_injectors(hosts_, "disk").and_then([this] { return start_injectors(hosts_); });
    if (!possible) return possible;
    // Also tries the FUSE mount in the way that a node will make it. `harness-faults probe` is not enough: it runs in
    // its own user namespace, where it may have more privileges than a node.
    const RealHosts::Site& site = hosts_.sites().front();
    return site.machine->run(injector_command(site, "run", {"true"})).transform([this](auto&&) { mounted_ = true; });
  }

  Status before_start(const std::string& process, std::vector<std::string>& argv) override {
    if (mounted_) argv = injector_command(hosts_.site_of(process), "run", argv);
    return {};
  }

  // Makes everything durable that the nodes wrote while starting. Many stores do not sync those writes, and could never
  // start again after losing them.
  void before_faults() override { tell_all("write-back"); }
  void before_stop() override { tell_all("good-disk"); }

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    if (!mounted_) {
      if (event.action == Action::kGoodDisk) return nemesis::Measurements();
      return std::unexpected(
          std::string("the nodes were not started with disk fault injection: add a disk nemesis to --nemesis"));
    }
    if (event.action == Action::kCutPower) return cut_power(event.nodes);
    Machine::Words order = {std::string(nemesis::to_string(event.action))};
    if (event.action == Action::kSlowDisk)
      order.push_back(event.delay.count() > 0 ? std::to_string(event.delay.count()) : kSlowSyncMilliseconds);
    if (event.action == Action::kTearDisk) order.emplace_back(kTornSyncMilliseconds);
    const auto disturbed = tell_injectors(hosts_, event.nodes, order);
    if (!disturbed) return std::unexpected(disturbed.error());
    if (event.action != Action::kGoodDisk) return nemesis::Measurements();
    collect_effects(event.nodes);
    return nemesis::Measurements{{std::string(checkers::kDisturbedWrites), *disturbed}};
  }

 private:
  void tell_all(const std::string& order) {
    if (mounted_) (void)tell_injectors(hosts_, all_nodes(hosts_), Machine::Words{order});
  }

  void collect_effects(const std::vector<std::string>& nodes) {
    for (const std::string& node : nodes) {
      const RealHosts::Site& site = hosts_.site_of(node);
      std::istringstream lines(site.machine->run(injector_command(site, "tell", {"effects"})).value_or(""));
      for (FileEffect effect{.node = node}; lines >> effect;) hosts_.note(effect);
    }
  }

  nemesis::Applied cut_power(const std::vector<std::string>& nodes) {
    const auto killed = hosts_.kill(with_storage_servers(nodes));
    if (!killed) return std::unexpected(killed.error());
    // A power cut cannot hurt what a store keeps outside its folder.
    uint64_t files = 0;
    for (const std::string& node : nodes) {
      const auto dots = hosts_.run_on_disk(node, R"(find "$1/" -type f -size +0 -printf .)");
      if (!dots) return std::unexpected(dots.error());
      files += dots->size();
    }
    return tell_injectors(hosts_, nodes, Machine::Words{"cut-power"}).transform([&](uint64_t lost) {
      collect_effects(nodes);
      return nemesis::Measurements{{std::string(checkers::kExposedFiles), files},
                                   {std::string(checkers::kKilledProcesses), *killed},
                                   {std::string(checkers::kUnsyncedChanges), lost}};
    });
  }

  RealHosts& hosts_;
  bool mounted_ = false;  // whether nodes are started on the fault-injecting file system
};

}  // namespace

RealFaultInfo bad_disk_faults() {
  using Action = RealFault::Action;
  return {{Action::kSlowDisk, Action::kHangDisk, Action::kFailDisk, Action::kFillDisk, Action::kTearDisk,
           Action::kGoodDisk, Action::kCutPower},
          make_real_fault<BadDiskFaults>,
          /*needs_root=*/true};
}

}  // namespace harness
