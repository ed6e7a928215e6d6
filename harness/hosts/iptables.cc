// Each purpose has four chains in the table filter. For cuts they are:
//
//   hook ── DYNAMOCS ── DYNAMOCS-A or -B   one rule for each pair; the next pairs are prepared in the other chain
//                          └─ DYNAMOCS-DROP   one rule, never replaced, so it counts all packets
//
// The jump comes first in its hook, ahead of any rule that accepts established connections.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "harness/hosts/packet_filter.h"
#include "harness/hosts/rule_names.h"

namespace harness {
namespace {

// iptables-nft sends a batch of rules as one netlink message. Without privileges such a message is limited to 208 KiB,
// or about 640 rules.
constexpr size_t kRulesInABatch = 300;

class Iptables : public PacketFilter {
 public:
  Iptables(Machine& machine, Firewall::Options options, std::string program)
      : machine_(machine), options_(std::move(options)), program_(std::move(program)) {}

  Status set(Purpose purpose, const std::vector<AddressPair>& pairs) override {
    const OwnChains& own = chains_of(purpose);
    if (!in_force_.contains(purpose)) {
      Status hooked = restore(emptied(own.entry) + emptied(own.counter) + lines("-I", frame(purpose)));
      if (!hooked) return hooked;
    }
    InForce& old = in_force_[purpose];
    InForce next{fmt::format("{}-{}", own.entry, old.chain.ends_with("-A") ? 'B' : 'A'), {}};
    std::string batch = emptied(next.chain);
    for (const auto& [from, to] : pairs) {
      if (is_ipv6(from) != for_ipv6()) continue;
      next.rules.push_back(fmt::format("{} -s {}{}{} -j {}", next.chain, from, to.empty() ? "" : " -d " + to,
                                       struck(purpose), own.counter));
      batch += lines("-A", {next.rules.back()});
      if (next.rules.size() % kRulesInABatch != 0) continue;
      if (Status filled = restore(std::exchange(batch, "")); !filled) return filled;
    }
    batch += emptied(own.entry);
    for (const std::string& matches : spared(purpose)) batch += fmt::format("-A {} {} -j RETURN\n", own.entry, matches);
    next.rules.push_back(fmt::format("{} -j {}", own.entry, next.chain));
    batch += lines("-A", {next.rules.back()});
    if (!old.chain.empty()) batch += emptied(old.chain);
    return restore(batch).transform([&] { old = std::move(next); });
  }

  // The listed rule reads: -A CHAIN [-p tcp] -c PACKETS BYTES -j DROP
  Machine::Result<uint64_t> packets(Purpose purpose) const override {
    return listed_count(machine_, {program_, "--wait", "-v", "-S", chains_of(purpose).counter}, " -c ");
  }

  bool is_intact(Purpose purpose) const override {
    const std::string hook = machine_.run({program_, "--wait", "-S", options_.hook_for(purpose)}).value_or("");
    if (hook.find("-j ACCEPT") < hook.find(frame(purpose).front())) return false;
    // Asks for each rule, because iptables cannot list a chain that has rules of nft.
    return restore(lines("-C", frame(purpose)) + lines("-C", in_force_.at(purpose).rules)).has_value();
  }

 private:
  using Rules = std::vector<std::string>;  // each is a chain, matches, and a target
  struct InForce {
    std::string chain;
    Rules rules;
  };

  static const OwnChains& chains_of(Purpose purpose) { return kOwnChains.at(static_cast<size_t>(purpose)); }
  static std::string emptied(const std::string& chain) { return fmt::format(":{} - [0:0]\n", chain); }  // or created
  static std::string lines(const char* command, const Rules& rules) {
    std::string text;
    for (const std::string& rule : rules) text += fmt::format("{} {}\n", command, rule);
    return text;
  }

  static std::string struck(Purpose purpose) {
    if (purpose == Purpose::kCuts) return "";
    if (purpose == Purpose::kClients) return " -p tcp";
    return fmt::format(" -p tcp --tcp-flags PSH PSH -m statistic --mode nth --every {} --packet 0",
                       Firewall::kEveryReply);
  }

  bool for_ipv6() const { return program_.starts_with("ip6"); }

  // The rules that never change.
  Rules frame(Purpose purpose) const {
    const OwnChains& own = chains_of(purpose);
    return {fmt::format("{} -j {}", options_.hook_for(purpose), own.entry),
            fmt::format("{} {}", own.counter,
                        purpose == Purpose::kReplies ? "-p tcp -j REJECT --reject-with tcp-reset" : "-j DROP")};
  }

  std::vector<std::string> spared(Purpose purpose) const {
    std::vector<std::string> matches;
    if (purpose == Purpose::kCuts) {
      if (for_ipv6())
        matches = {"-p icmpv6 --icmpv6-type neighbour-solicitation", "-p icmpv6 --icmpv6-type neighbour-advertisement"};
      for (const int port : options_.ssh_ports) {
        for (const char* end : {"--sport", "--dport"}) matches.push_back(fmt::format("-p tcp {} {}", end, port));
      }
      return matches;
    }
    if (options_.node_port != 0) matches.push_back(fmt::format("-p tcp ! --sport {}", options_.node_port));
    for (const std::string& address : options_.node_addresses) {
      if (is_ipv6(address) == for_ipv6()) matches.push_back("-d " + address);
    }
    return matches;
  }

  Status restore(const std::string& rules) const {
    return machine_.run({program_ + "-restore", "--noflush", "--wait"}, fmt::format("*filter\n{}COMMIT\n", rules))
        .transform([](const std::string&) {});
  }

  Machine& machine_;
  const Firewall::Options options_;
  const std::string program_;
  std::map<Purpose, InForce> in_force_;
};

}  // namespace

std::unique_ptr<PacketFilter> iptables_filter(Machine& machine, const Firewall::Options& options,
                                              const std::string& program) {
  return std::make_unique<Iptables>(machine, options, program);
}

}  // namespace harness
