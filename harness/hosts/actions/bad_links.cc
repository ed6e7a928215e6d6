// Delay, loss, duplicates, little bandwidth and resets between nodes. harness-faults applies them to the packets that
// arrive at each node.
#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/real_fault.h"

namespace harness {
namespace {

constexpr int kDisorderMilliseconds = 2;  // jitter to reorder packets; the same as in the simulated network

class BadLinkFaults : public RealFault {
 public:
  explicit BadLinkFaults(RealHosts& hosts) : hosts_(hosts) {}

  // Refuses link faults if a host has no firewall. Such a host uses the machine's network directly, so the
  // fault's iptables rules would affect the whole machine.
  std::string why_not(Action /*action*/) const override {
    for (const RealHosts::Site& site : hosts_.sites()) {
      if (!site.firewall) return site.why_no_firewall;
    }
    return "";
  }

  Status prepare(Action action) override {
    const bool ends_a_fault = nemesis::info(action).effect == checkers::Effect::kFast;
    if (ends_a_fault) return {};
    return probe_injectors(hosts_, action == Action::kResetConnections ? "resets" : "queue").and_then([this] {
      return start_injectors(hosts_);
    });
  }

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    if (const Status started = start_injectors(hosts_); !started) return std::unexpected(started.error());
    const auto on_link = [&event](const nemesis::Cut& link) {
      return std::find(event.cuts.begin(), event.cuts.end(), link) != event.cuts.end();
    };
    const auto everywhere = [](const nemesis::Cut&) { return true; };
    const int jitter = event.disordered ? kDisorderMilliseconds : 0;
    switch (event.action) {
      case Action::kBadNetwork:
        return begun(
            tell(all_nodes(hosts_), "disturb", {event.lost_percent, event.doubled_percent, jitter}, everywhere));
      case Action::kGoodNetwork:
        return measured(checkers::kDisturbedMessages, tell(all_nodes(hosts_), "disturb", {0, 0, 0}, on_link));
      case Action::kSlowLinks:
        return begun(tell(all_nodes(hosts_), "delay", {event.delay.count(), 0}, on_link));
      case Action::kFastLinks:
        return measured(checkers::kDelayedMessages, tell(all_nodes(hosts_), "delay", {0, 0}, on_link));
      case Action::kNarrowLinks:
        return begun(tell(all_nodes(hosts_), "limit", {event.kilobits_per_second}, on_link));
      case Action::kWideLinks:
        return measured(checkers::kThrottledPackets, tell(all_nodes(hosts_), "limit", {0}, on_link));
      default:
        return measured(checkers::kResetConnections, tell(event.nodes, "reset", {}, everywhere));
    }
  }

 private:
  using Count = Machine::Result<uint64_t>;

  static nemesis::Applied begun(const Count& count) {
    return count.transform([](uint64_t) { return nemesis::Measurements(); });
  }

  static nemesis::Applied measured(std::string_view name, const Count& count) {
    return count.transform([name](uint64_t number) { return nemesis::Measurements{{std::string(name), number}}; });
  }

  // Sends the link-fault command `order` to each of `nodes`. Each command lists the senders for which
  // is_struck({sender, node}) is true. An empty list cancels the node's active fault of that kind, and is sent only if
  // there is one.
  Count tell(const std::vector<std::string>& nodes, const std::string& order, const std::vector<int64_t>& numbers,
             const std::function<bool(const nemesis::Cut&)>& is_struck) {
    std::map<std::string, Machine::Words> orders;
    std::vector<std::string> told;
    for (const std::string& node : nodes) {
      Machine::Words& words = orders[node] = {order};
      for (const int64_t number : numbers) words.push_back(std::to_string(number));
      for (const RealHosts::Site& sender : hosts_.sites()) {
        if (sender.host.name == node || !is_struck({sender.host.name, node})) continue;
        for (const std::string& address : sender.addresses()) {
          if (!is_ipv6(address)) words.push_back(address);
        }
      }
      const bool has_addresses = words.size() > 1 + numbers.size();
      if (std::exchange(in_force_[{order, node}], has_addresses) || has_addresses) told.push_back(node);
    }
    (void)in_parallel(told.size(), [&](size_t i) {
      if (with_rules_.contains(told[i])) hosts_.site_of(told[i]).firewall->check_queue_rules();
      return Status();
    });
    Count count = tell_injectors(hosts_, told, [&orders](const std::string& node) { return orders.at(node); });
    for (const std::string& node : told) {
      if (count && order != "reset" && in_force_[{order, node}]) with_rules_.insert(node);
    }
    return count;
  }

  RealHosts& hosts_;
  // For each (fault command, node): whether it is active.
  std::map<std::pair<std::string, std::string>, bool> in_force_;
  std::set<std::string> with_rules_;  // the nodes for which harness-faults has added rules; it keeps them until it ends
};

}  // namespace

RealFaultInfo bad_link_faults() {
  using Action = RealFault::Action;
  return {{Action::kBadNetwork, Action::kGoodNetwork, Action::kSlowLinks, Action::kFastLinks, Action::kNarrowLinks,
           Action::kWideLinks, Action::kResetConnections},
          make_real_fault<BadLinkFaults>,
          /*needs_root=*/true};
}

}  // namespace harness
