// All rules are in a table of our own, for IPv4 and IPv6, with one chain and one counter for each purpose. A packet
// must pass every table, so no other rule of the machine can accept what this one drops.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <sstream>
#include <utility>

#include "harness/hosts/packet_filter.h"
#include "harness/hosts/rule_names.h"

namespace harness {
namespace {

class Nftables : public PacketFilter {
 public:
  Nftables(Machine& machine, Firewall::Options options) : machine_(machine), options_(std::move(options)) {}

  Status set(Purpose purpose, const std::vector<AddressPair>& pairs) override {
    const std::string chain = fmt::format("inet {} {}", kOwnRules, name_of(purpose));
    std::string script;
    if (!pairs_.contains(purpose)) {
      std::string hook = options_.hook_for(purpose);
      std::transform(hook.begin(), hook.end(), hook.begin(), [](unsigned char c) { return std::tolower(c); });
      script =
          fmt::format("add table inet {0}\nadd counter {1}\nadd chain {1} {{ type filter hook {2} priority -10; }}\n",
                      kOwnRules, chain, hook);
    }
    script += fmt::format("flush chain {}\n", chain);
    for (const std::string& matches : spared(purpose)) script += fmt::format("add rule {} {} return\n", chain, matches);
    for (const auto& [from, to] : pairs) {
      script += fmt::format("add rule {} {} {} {} counter name {} {}\n", chain, match("saddr", from),
                            match("daddr", to), struck(purpose), name_of(purpose),
                            purpose == Purpose::kReplies ? "reject with tcp reset" : "drop");
    }
    return machine_.run({"nft", "-f", "-"}, script).transform([&](const std::string&) {
      pairs_[purpose] = pairs.size();
    });
  }

  Machine::Result<uint64_t> packets(Purpose purpose) const override {
    return listed_count(machine_, {"nft", "list", "counter", "inet", kOwnRules, name_of(purpose)}, "packets ");
  }

  bool is_intact(Purpose purpose) const override {
    const auto listed = machine_.run({"nft", "list", "chain", "inet", kOwnRules, name_of(purpose)});
    if (!listed) return false;
    std::istringstream words(*listed);
    size_t rules = 0;
    for (std::string word; words >> word;) rules += word == "saddr" ? 1 : 0;
    return rules == pairs_.at(purpose);
  }

 private:
  static std::string name_of(Purpose purpose) {
    if (purpose == Purpose::kCuts) return "cuts";
    return purpose == Purpose::kReplies ? "replies" : "clients";
  }

  static std::string match(const char* field, const std::string& address) {
    return address.empty() ? "" : fmt::format("{} {} {}", is_ipv6(address) ? "ip6" : "ip", field, address);
  }

  static std::string struck(Purpose purpose) {
    if (purpose == Purpose::kCuts) return "";
    if (purpose == Purpose::kClients) return "meta l4proto tcp";
    return fmt::format("tcp flags & psh == psh numgen inc mod {} == 0", Firewall::kEveryReply);
  }

  std::vector<std::string> spared(Purpose purpose) const {
    std::vector<std::string> matches;
    if (purpose == Purpose::kCuts) {
      matches = {"icmpv6 type nd-neighbor-solicit", "icmpv6 type nd-neighbor-advert"};
      for (const int port : options_.ssh_ports) {
        for (const char* end : {"sport", "dport"}) matches.push_back(fmt::format("tcp {} {}", end, port));
      }
      return matches;
    }
    if (options_.node_port != 0) matches.push_back(fmt::format("tcp sport != {}", options_.node_port));
    for (const std::string& address : options_.node_addresses) matches.push_back(match("daddr", address));
    return matches;
  }

  Machine& machine_;
  const Firewall::Options options_;
  std::map<Purpose, size_t> pairs_;  // how many are in force, for each purpose that has a chain
};

}  // namespace

std::unique_ptr<PacketFilter> nftables_filter(Machine& machine, const Firewall::Options& options) {
  return std::make_unique<Nftables>(machine, options);
}

}  // namespace harness
