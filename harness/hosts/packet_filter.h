// The rules of a Firewall (firewall.h) in the language of one tool: iptables (iptables.cc) or nft (nftables.cc).
//
// Firewall::use() chooses the filter by the tool's name. Each method runs the tool on a Machine, for example:
//
//   Machine::Result<uint64_t> packets(Purpose purpose) const override {
//     return listed_count(machine_, {"nft", "list", "counter", "inet", kOwnRules, name_of(purpose)}, "packets ");
//   }
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/hosts/firewall.h"

namespace harness {

class PacketFilter {
 public:
  using Purpose = Firewall::Purpose;
  using Status = Firewall::Status;

  virtual ~PacketFilter() = default;

  // Replaces the rules of one purpose. After an error the previous ones stay in force.
  virtual Status set(Purpose purpose, const std::vector<AddressPair>& pairs) = 0;

  // ---- These need an earlier set() for the purpose.
  // How many packets its rules have struck, also rules that were replaced since.
  virtual Machine::Result<uint64_t> packets(Purpose purpose) const = 0;
  // Whether the machine confirms that all rules of the last set() are still in force.
  virtual bool is_intact(Purpose purpose) const = 0;
};

// `program` is a variant of iptables or of ip6tables. The filter ignores addresses of the other family.
std::unique_ptr<PacketFilter> iptables_filter(Machine& machine, const Firewall::Options& options,
                                              const std::string& program);
std::unique_ptr<PacketFilter> nftables_filter(Machine& machine, const Firewall::Options& options);

// Runs a command that lists a counter, and returns the number that follows `key` in its output.
Machine::Result<uint64_t> listed_count(Machine& machine, const Machine::Words& command, const std::string& key);

}  // namespace harness
