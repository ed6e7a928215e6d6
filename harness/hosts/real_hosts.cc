#include "harness/hosts/real_hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <future>

#include "harness/hosts/kind.h"
#include "harness/hosts/missed_faults.h"
#include "harness/hosts/real_fault.h"

namespace harness {
namespace {

bool silences_at_once(nemesis::FaultEvent::Action action) {
  using Action = nemesis::FaultEvent::Action;
  return action == Action::kPause || (nemesis::info(action).undo == Action::kRestart && action != Action::kTerminate);
}

}  // namespace

Status in_parallel(size_t count, const std::function<Status(size_t)>& work) {
  std::vector<std::future<Status>> others;
  for (size_t i = 1; i < count; ++i) others.push_back(std::async(std::launch::async, work, i));
  Status all = count > 0 ? work(0) : Status();
  for (std::future<Status>& other : others) {
    if (Status done = other.get(); !done && all) all = std::move(done);
  }
  return all;
}

std::vector<std::string> RealHosts::Site::addresses() const {
  std::vector<std::string> all = {host.ip};
  all.insert(all.end(), other_addresses.begin(), other_addresses.end());
  return all;
}

std::vector<AddressPair> RealHosts::Site::packets_from(const Site& sender) const {
  std::vector<AddressPair> pairs;
  for (const std::string& address : sender.addresses()) pairs.emplace_back(address, shares_firewall ? host.ip : "");
  return pairs;
}

RealHosts::RealHosts(std::vector<Site> sites, std::string description)
    : sites_(std::move(sites)), description_(std::move(description)) {
  for (const Site& site : sites_) {
    site_by_process_[site.host.name] = site_by_process_[storage_of(site.host.name)] = hosts_.size();
    hosts_.push_back(site.host);
  }
  for (const RealFaultInfo& info : all_real_faults()) faults_[&info] = info.make(*this);
}

RealHosts::~RealHosts() = default;

std::string RealHosts::why_not(nemesis::FaultEvent::Action action) const {
  const RealFaultInfo* info = find_real_fault(action);
  return info == nullptr ? kRealHosts.why_not(action) : faults_.at(info)->why_not(action);
}

Status RealHosts::prepare(nemesis::FaultEvent::Action action) {
  const RealFaultInfo* info = find_real_fault(action);
  const Status possible = Hosts::prepare(action);
  return possible && info != nullptr ? faults_.at(info)->prepare(action) : possible;
}

nemesis::Applied RealHosts::apply(const nemesis::FaultEvent& event) {
  std::vector<std::string> names = event.nodes;
  for (const nemesis::Cut& cut : event.cuts) names.insert(names.end(), {cut.from, cut.to});
  for (const std::string& name : names) {
    if (const Status known = check_name(name); !known) return std::unexpected(known.error());
  }
  const RealFaultInfo* info = find_real_fault(event.action);
  const std::string why = why_not(event.action);
  if (info == nullptr || !why.empty())
    return std::unexpected(fmt::format("these hosts cannot do {}: {}", nemesis::to_string(event.action), why));
  nemesis::Applied applied = faults_.at(info)->apply(event);
  if (applied && silences_at_once(event.action)) count_missed_nodes(*this, event.nodes, *applied);
  return applied;
}

// A server that a daemon has started gets its time to shut down too. If it does not end, the kill that follows misses.
bool RealHosts::is_running(const std::string& process) const {
  return pid(process) != 0 || is_served_from_outside(site_of(process));
}

Status RealHosts::check_name(const std::string& process) const {
  if (site_by_process_.contains(process)) return {};
  return std::unexpected(
      fmt::format("no host is named {}: the hosts are {} to {}", process, hosts_.front().name, hosts_.back().name));
}

const RealHosts::Site& RealHosts::site_of(const std::string& process) const {
  return sites_[site_by_process_.at(process)];
}

RealHosts::Located RealHosts::locate(const std::vector<std::string>& processes) const {
  Located located;
  for (const std::string& process : processes) located.emplace_back(site_of(process).machine.get(), process);
  return located;
}

pid_t RealHosts::pid(const std::string& process) const { return site_of(process).machine->pid(process).value_or(0); }

Status RealHosts::start(const std::string& process, const std::vector<std::string>& argv) {
  if (Status known = check_name(process); !known) return known;
  std::vector<std::string> command = argv;
  for (const auto& [info, fault] : faults_) {
    if (Status ready = fault->before_start(process, command); !ready) return ready;
  }
  if (Status started = site_of(process).machine->start(process, command); !started) return started;
  commands_[process] = argv;
  paused_.erase(process);
  return {};
}

Status RealHosts::restart(const std::string& process) {
  if (commands_.contains(storage_of(process))) {
    if (Status restarted = restart(storage_of(process)); !restarted) return restarted;
  }
  if (pid(process) != 0) return {};
  if (!commands_.contains(process)) return std::unexpected(process + " was never started");
  return start(process, std::vector(commands_[process]));
}

void RealHosts::prepare_upgrade(const std::string& host, const std::vector<std::string>& argv) {
  upgrades_[host] = argv;
}

void RealHosts::before_faults() {
  for (const auto& [info, fault] : faults_) fault->before_faults();
}

Status RealHosts::upgrade(const std::string& node) {
  if (!upgrades_.contains(node)) return std::unexpected(std::string("there is no program to upgrade to"));
  commands_[node] = upgrades_[node];
  return {};
}

Machine::Result<uint64_t> RealHosts::pause(const std::string& process) {
  paused_.insert(process);
  return site_of(process).machine->signal(process, Machine::Signal::kPause);
}

Machine::Result<uint64_t> RealHosts::terminate(const std::string& process) {
  paused_.erase(process);
  return site_of(process).machine->signal(process, Machine::Signal::kTerminate);
}

Status RealHosts::resume(const std::string& process) {
  paused_.erase(process);
  return site_of(process).machine->signal(process, Machine::Signal::kResume).transform([](uint64_t) {});
}

Machine::Result<uint64_t> RealHosts::kill(const std::vector<std::string>& processes) {
  const Located all = locate(processes);
  std::atomic<uint64_t> killed = 0;
  const Status signalled = in_parallel(all.size(), [&](size_t i) {
    return all[i].first->signal(all[i].second, Machine::Signal::kKill).transform([&](uint64_t count) {
      killed += count;
    });
  });
  const Status gone = in_parallel(all.size(), [&](size_t i) { return all[i].first->finish(all[i].second, {}); });
  return (signalled ? gone : signalled).transform([&killed] { return killed.load(); });
}

Status RealHosts::cut_power() {
  std::vector<std::string> all;
  for (const auto& [process, command] : commands_) all.push_back(process);
  return kill(all).transform([](uint64_t) {});
}

Status RealHosts::start_helper(Machine& machine, const std::string& name, const std::vector<std::string>& argv) {
  return machine.start(name, argv).transform([&] { helpers_[name] = &machine; });
}

std::vector<ProcessEnd> RealHosts::reap() {
  std::vector<Machine*> machines;
  for (const Site& site : sites_) machines.push_back(site.machine.get());
  for (const auto& [name, machine] : helpers_) machines.push_back(machine);
  std::vector<ProcessEnd> ends;
  for (Machine* machine : machines) {
    for (ProcessEnd& end : machine->reap()) {
      if (helpers_.contains(end.host)) {
        if (end.expected) continue;
        end.lost = true;
        end.why = fmt::format("the harness's helper program {0} exited unexpectedly: see {0}.log", end.host);
      }
      ends.push_back(std::move(end));
    }
  }
  for (const Site& site : sites_) {
    const std::string why = site.firewall ? site.firewall->interference() : "";
    if (!why.empty() && interferences_.insert(why).second)
      ends.push_back({.host = site.host.name, .why = why, .lost = true});
  }
  return ends;
}

void RealHosts::stop_all(std::chrono::milliseconds grace) {
  for (const auto& [info, fault] : faults_) fault->before_stop();
  std::vector<std::string> nodes, storages;
  for (const auto& [process, command] : commands_) {
    (site_of(process).host.name == process ? nodes : storages).push_back(process);
  }
  stop(locate(nodes), grace);
  stop(locate(storages), grace);
  Located helpers;
  for (const auto& [name, machine] : helpers_) helpers.emplace_back(machine, name);
  stop(helpers, grace);
}

// Errors are ignored: if a machine is lost, its processes end with its agent anyway.
void RealHosts::stop(const Located& processes, std::chrono::milliseconds grace) {
  using std::chrono::milliseconds;
  const auto deadline = std::chrono::steady_clock::now() + grace;
  const Machine::Signal signal = grace.count() > 0 ? Machine::Signal::kTerminate : Machine::Signal::kKill;
  for (const auto& [machine, name] : processes) (void)machine->signal(name, signal);
  for (const auto& [machine, name] : processes) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now());
    (void)machine->finish(name, std::max(left, milliseconds(0)));
  }
}

Machine::Result<std::string> RealHosts::run_on_disk(const std::string& node, const std::string& script) {
  const Site& site = site_of(node);
  return site.machine->run(
      {"/bin/sh", "-c", "PATH=$PATH:/usr/bin:/bin; " + script, "sh", site.host.directory.string()});
}

}  // namespace harness
