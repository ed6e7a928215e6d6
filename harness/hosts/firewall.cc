#include "harness/hosts/firewall.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "harness/hosts/packet_filter.h"
#include "harness/hosts/rule_names.h"

namespace harness {
namespace {

std::vector<AddressPair> to_anywhere(const std::vector<std::string>& addresses) {
  std::vector<AddressPair> pairs;
  for (const std::string& address : addresses) pairs.emplace_back(address, "");
  return pairs;
}

}  // namespace

Machine::Result<uint64_t> listed_count(Machine& machine, const Machine::Words& command, const std::string& key) {
  const auto listed = machine.run(command);
  if (!listed) return std::unexpected(listed.error());
  const size_t at = listed->find(key);
  uint64_t count = 0;
  if (at != std::string::npos && std::istringstream(listed->substr(at + key.size())) >> count) return count;
  return std::unexpected(fmt::format("{} shows no packet counter of {}: {}", command.front(), command.back(), *listed));
}

std::expected<Firewall, std::string> Firewall::create(std::shared_ptr<Machine> machine, Options options) {
  std::string refused =
      options.programs.front() == "nft" ? "neither nft nor iptables is installed" : "iptables is not installed";
  Firewall firewall(std::move(machine), std::move(options));
  for (const std::string& program : firewall.options_.programs) {
    const Status hooked = firewall.use(program);
    if (hooked) return firewall;
    if (firewall.machine_->run({program, "--version"})) refused = hooked.error();
  }
  return std::unexpected(refused);
}

Firewall::Status Firewall::use(const std::string& program) {
  name_ = program;
  filters_ = {program == "nft" ? nftables_filter(*machine_, options_) : iptables_filter(*machine_, options_, program)};
  if (program != "nft" && std::any_of(options_.node_addresses.begin(), options_.node_addresses.end(), is_ipv6)) {
    filters_.push_back(iptables_filter(*machine_, options_, "ip6" + program.substr(2)));
  }
  for (const auto& filter : filters_) {
    if (Status hooked = filter->set(Purpose::kCuts, {}); !hooked) return hooked;
  }
  in_force_[Purpose::kCuts] = false;
  return {};
}

Firewall::Status Firewall::lose_replies(const std::vector<std::string>& addresses) {
  return set(Purpose::kReplies, to_anywhere(addresses));
}

Firewall::Status Firewall::cut_clients(const std::vector<std::string>& addresses) {
  return set(Purpose::kClients, to_anywhere(addresses));
}

Firewall::Status Firewall::set(Purpose purpose, const std::vector<AddressPair>& pairs) {
  const bool has_chains = in_force_.contains(purpose);
  const bool has_pairs = has_chains && in_force_[purpose];
  if (pairs.empty() && !has_pairs) return {};
  if (has_pairs) check_rules(purpose);
  if (has_chains) in_force_[purpose] = true;  // in case only the first filter succeeds
  for (const auto& filter : filters_) {
    Status changed = filter->set(purpose, pairs);
    if (changed) continue;
    if (has_chains) check_rules(purpose);
    return interference_.empty() ? changed : std::unexpected(interference_);
  }
  in_force_[purpose] = !pairs.empty();
  return {};
}

std::expected<uint64_t, std::string> Firewall::packets(Purpose purpose) const {
  if (!in_force_.contains(purpose)) return 0;
  uint64_t total = 0;
  for (const auto& filter : filters_) {
    const auto count = filter->packets(purpose);
    if (!count) return std::unexpected(interference_.empty() ? count.error() : interference_);
    total += *count;
  }
  return total;
}

void Firewall::check_rules(Purpose purpose) {
  const auto is_intact = [purpose](const auto& filter) { return filter->is_intact(purpose); };
  if (!options_.host.empty() && !std::all_of(filters_.begin(), filters_.end(), is_intact)) note_interference();
}

void Firewall::check_queue_rules() {
  if (options_.host.empty()) return;
  const auto chain = machine_->run({"iptables", "--wait", "-t", "mangle", "-S", kQueueChain});
  const auto jump =
      machine_->run({"iptables-restore", "--noflush", "--wait"}, fmt::format("*mangle\n-C {}\nCOMMIT\n", kQueueJump));
  if (!jump || !chain || chain->find("NFQUEUE") == std::string::npos) note_interference();
}

void Firewall::note_interference() {
  if (!machine_->pid("")) return;  // a lost machine confirms no rule either, and is reported as lost
  interference_ = fmt::format(
      "another program removed or overrode the harness's rules on the host {}: was its firewall flushed or reloaded?",
      options_.host);
}

}  // namespace harness
