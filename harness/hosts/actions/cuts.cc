// Partitions, lost replies and client disconnections, implemented as rules in the firewalls of the hosts.
#include <algorithm>
#include <atomic>
#include <functional>
#include <set>
#include <utility>

#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/missed_faults.h"
#include "harness/hosts/real_fault.h"
#include "harness/hosts/real_hosts.h"

namespace harness {
namespace {

class FirewallFaults : public RealFault {
 public:
  explicit FirewallFaults(RealHosts& hosts) : hosts_(hosts), trials_(hosts) {
    for (const RealHosts::Site& site : hosts.sites()) {
      if (why_no_cuts_.empty()) why_no_cuts_ = site.why_no_cuts;
      counted_[std::string(checkers::kDroppedPackets)] += site.dropped_before_run;
      if (!site.firewall) {
        if (why_no_firewall_.empty()) why_no_firewall_ = site.why_no_firewall;
      } else if (std::find(firewalls_.begin(), firewalls_.end(), site.firewall.get()) == firewalls_.end()) {
        firewalls_.push_back(site.firewall.get());
      }
    }
  }

  std::string why_not(Action action) const override {
    const bool only_ends_a_fault = nemesis::info(action).in_force.empty();
    if (action == Action::kPartition && why_no_firewall_.empty()) return why_no_cuts_;
    return only_ends_a_fault ? "" : why_no_firewall_;
  }

  // Installs the rules that drop replies, and removes them again. That is the only way to learn whether the kernel has
  // the modules for them.
  Status prepare(Action action) override {
    if (action != Action::kDropAcks) return {};
    return lose_replies(all_nodes(hosts_)).and_then([this] { return lose_replies({}); });
  }

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    if (event.action == Action::kCutClients || event.action == Action::kAdmitClients) return change_clients(event);
    const bool cuts = event.action == Action::kPartition || event.action == Action::kHeal;
    const Status set = cuts ? cut(event.cuts) : lose_replies(event.nodes);
    if (!set) return std::unexpected(set.error());
    if (event.action == Action::kPartition) return trials_.count_missed_nodes(event.cuts);
    if (event.action == Action::kHeal) return measure_dropped();
    if (event.action == Action::kPassAcks) return measure(checkers::kLostReplies, &Firewall::lost_replies);
    return nemesis::Measurements();
  }

  void before_stop() override { (void)cut({}); }

 private:
  Status on_each(const std::function<Status(Firewall&)>& work) {
    return in_parallel(firewalls_.size(), [&](size_t i) { return work(*firewalls_[i]); });
  }

  Status cut(const std::vector<nemesis::Cut>& cuts) {
    return on_each([&](Firewall& firewall) {
      std::vector<AddressPair> pairs;
      for (const nemesis::Cut& cut : cuts) {
        const RealHosts::Site& to = hosts_.site_of(cut.to);
        if (to.firewall.get() != &firewall) continue;
        for (AddressPair& pair : to.packets_from(hosts_.site_of(cut.from))) pairs.push_back(std::move(pair));
      }
      return firewall.cut(pairs);
    });
  }

  std::vector<std::string> addresses_behind(const Firewall& firewall, const std::vector<std::string>& nodes) const {
    std::vector<std::string> addresses;
    for (const std::string& node : nodes) {
      const RealHosts::Site& site = hosts_.site_of(node);
      if (site.firewall.get() == &firewall) addresses.push_back(site.host.ip);
    }
    return addresses;
  }

  Status lose_replies(const std::vector<std::string>& nodes) {
    return on_each([&](Firewall& firewall) { return firewall.lose_replies(addresses_behind(firewall, nodes)); });
  }

  nemesis::Applied change_clients(const nemesis::FaultEvent& event) {
    const bool admits = event.action == Action::kAdmitClients;
    for (const std::string& node : event.nodes) {
      if (admits) {
        without_clients_.erase(node);
      } else {
        without_clients_.insert(node);
      }
    }
    const std::vector<std::string> nodes(without_clients_.begin(), without_clients_.end());
    const Status set =
        on_each([&](Firewall& firewall) { return firewall.cut_clients(addresses_behind(firewall, nodes)); });
    if (!set) return std::unexpected(set.error());
    return admits ? measure(checkers::kBlockedPackets, &Firewall::blocked_packets) : nemesis::Measurements();
  }

  // The harness's own packets do not show that the store was affected.
  nemesis::Applied measure_dropped() {
    nemesis::Applied measured = measure(checkers::kDroppedPackets, &Firewall::dropped_packets);
    if (!measured) return measured;
    uint64_t& dropped = measured->at(std::string(checkers::kDroppedPackets));
    dropped -= std::min(dropped, trials_.take_dropped_packets());
    return measured;
  }

  // Sums a counter over all firewalls, and returns the increase since the last measurement.
  nemesis::Applied measure(std::string_view name, Machine::Result<uint64_t> (Firewall::*counter)() const) {
    std::atomic<uint64_t> total = 0;
    const Status read = on_each(
        [&](Firewall& firewall) { return (firewall.*counter)().transform([&](uint64_t count) { total += count; }); });
    if (!read) return std::unexpected(read.error());
    const uint64_t before = std::exchange(counted_[std::string(name)], total.load());
    const bool was_reset = total < before;  // by a host's administrator
    return nemesis::Measurements{{std::string(name), total - (was_reset ? 0 : before)}};
  }

  RealHosts& hosts_;
  CutTrials trials_;
  std::vector<Firewall*> firewalls_;
  std::string why_no_firewall_;
  std::string why_no_cuts_;
  std::set<std::string> without_clients_;  // the nodes that are cut off from clients
  nemesis::Measurements counted_;
};

}  // namespace

RealFaultInfo firewall_faults() {
  using Action = RealFault::Action;
  return {{Action::kPartition, Action::kHeal, Action::kDropAcks, Action::kPassAcks, Action::kCutClients,
           Action::kAdmitClients},
          make_real_fault<FirewallFaults>,
          /*needs_root=*/true};
}

}  // namespace harness
