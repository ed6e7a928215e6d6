#include "harness/hosts/missed_faults.h"

#include <cerrno>
#include <chrono>
#include <mutex>
#include <set>
#include <thread>

#include "checkers/common/missed_faults.h"

namespace harness {
namespace {

// The error of a lost machine is dropped, because reap() reports that.
Machine::Listener listener_of(const RealHosts::Site& site) {
  return site.machine->listener(site.host.ip, site.host.port).value_or(Machine::Listener::kNone);
}

// The kernel may close a socket a moment after its process has ended, as it does for io_uring. A fault is not complete
// until then.
Machine::Listener lasting_listener_of(const RealHosts::Site& site) {
  constexpr std::chrono::milliseconds kInterval{50}, kTimeToClose{1'000};
  Machine::Listener listener = listener_of(site);
  for (auto left = kTimeToClose; listener == Machine::Listener::kOther && left.count() > 0; left -= kInterval) {
    std::this_thread::sleep_for(kInterval);
    listener = listener_of(site);
  }
  return listener;
}

}  // namespace

bool is_served_from_outside(const RealHosts::Site& site) { return listener_of(site) == Machine::Listener::kOther; }

void count_missed_nodes(const RealHosts& hosts, const std::vector<std::string>& nodes,
                        nemesis::Measurements& measured) {
  std::vector<Machine::Listener> listeners(nodes.size());
  (void)in_parallel(nodes.size(), [&](size_t i) {
    listeners[i] = lasting_listener_of(hosts.site_of(nodes[i]));
    return Hosts::Status();
  });
  for (const Machine::Listener listener : listeners) {
    if (listener == Machine::Listener::kOther) ++measured[std::string(checkers::kMissedNodes)];
    if (listener == Machine::Listener::kStorage) ++measured[std::string(checkers::kListeningSidecars)];
  }
}

nemesis::Measurements CutTrials::count_missed_nodes(const std::vector<nemesis::Cut>& cuts) {
  try_new_nodes(cuts);
  std::set<std::string> missed;
  for (const nemesis::Cut& cut : cuts) {
    if (const auto tried = is_reached_.find(cut.to); tried != is_reached_.end() && tried->second) missed.insert(cut.to);
  }
  nemesis::Measurements measured;
  if (!missed.empty()) measured[std::string(checkers::kMissedNodes)] = missed.size();
  return measured;
}

void CutTrials::try_new_nodes(const std::vector<nemesis::Cut>& cuts) {
  constexpr std::chrono::milliseconds kLimit{200};            // too short for TCP to send its first packet again
  std::map<std::string, std::vector<std::string>> receivers;  // by sender
  for (const nemesis::Cut& cut : cuts) {
    if (hosts_.site_of(cut.to).shares_firewall || is_reached_.contains(cut.to) || !hosts_.is_running(cut.to)) continue;
    is_reached_[cut.to] = false;
    receivers[cut.from].push_back(cut.to);
  }
  std::mutex results;
  (void)in_parallel(receivers.size(), [&](size_t sender) {
    const auto& [from, nodes] = *std::next(receivers.begin(), static_cast<std::ptrdiff_t>(sender));
    const RealHosts::Site& site = hosts_.site_of(from);
    Machine::Routes routes;
    for (const std::string& node : nodes) routes.emplace_back("", hosts_.site_of(node).host.ip);
    const auto errors = site.machine->try_routes(routes, site.host.port, kLimit);  // all ssh hosts use one port
    const std::lock_guard lock(results);
    for (size_t i = 0; errors && i < nodes.size(); ++i) {
      const int error = (*errors)[i];
      is_reached_[nodes[i]] = error == 0;
      if (error == ETIMEDOUT) ++dropped_;
      if (error == ECONNREFUSED) is_reached_.erase(nodes[i]);  // it may be starting, so try it again next time
    }
    return Hosts::Status();
  });
}

}  // namespace harness
