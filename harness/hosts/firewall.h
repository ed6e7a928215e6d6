// Implements partitions, lost replies and client disconnections as firewall rules on a machine, with iptables or nft
// (packet_filter.h). No other rule is touched.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/hosts/machine.h"

namespace harness {

// Packets from the first address to the second, or to any address if the second is empty.
using AddressPair = std::pair<std::string, std::string>;

inline bool is_ipv6(const std::string& address) { return address.find(':') != std::string::npos; }

class PacketFilter;

class Firewall {
 public:
  using Status = Machine::Result<void>;
  enum class Purpose { kCuts, kReplies, kClients };
  struct Options {
    std::vector<std::string> programs;  // "nft" and variants of iptables; the first that works is used
    std::string cut_hook;               // the built-in chain that packets between nodes cross
    std::string reply_hook;             // the built-in chain that replies to clients cross

    // ---- For the firewall of a user's host, which also sees other packets, and which other programs may change.
    std::string host = {};  // its name in messages; empty for a namespace of the harness
    // Cuts spare these TCP ports. They also spare IPv6's neighbour discovery, or a cut in one direction would cut both.
    std::set<int> ssh_ports = {};
    // A packet is a reply to a client if it comes from this port, and goes to none of these addresses.
    uint16_t node_port = 0;
    std::vector<std::string> node_addresses = {};

    const std::string& hook_for(Purpose purpose) const { return purpose == Purpose::kCuts ? cut_hook : reply_hook; }
  };
  static constexpr int kEveryReply = 20;

  // Creates the chains for cuts. The others are created on first use; if that fails, the error says what is lacking.
  static std::expected<Firewall, std::string> create(std::shared_ptr<Machine> machine, Options options);
  const std::string& name() const { return name_; }  // the program in use, such as "iptables-nft"

  // Blocks traffic for exactly these address pairs, replacing the previous list. For each family of addresses the
  // change is atomic, however many pairs there are, and after an error the previous list stays in force.
  Status cut(const std::vector<AddressPair>& pairs) { return set(Purpose::kCuts, pairs); }
  std::expected<uint64_t, std::string> dropped_packets() const { return packets(Purpose::kCuts); }

  // Drops every kEveryReply-th reply from each of these addresses, replacing the previous list. The node gets a reset,
  // so that it never sends the reply again.
  Status lose_replies(const std::vector<std::string>& addresses);
  std::expected<uint64_t, std::string> lost_replies() const { return packets(Purpose::kReplies); }

  // Blocks all packets from these addresses to clients, replacing the previous list.
  Status cut_clients(const std::vector<std::string>& addresses);
  std::expected<uint64_t, std::string> blocked_packets() const { return packets(Purpose::kClients); }

  // On a user's host, rules are looked up before they are replaced. If another program has removed any, the history
  // names a fault that was not in force. This then says so, and is empty otherwise.
  const std::string& interference() const { return interference_; }
  // Looks up the rules that harness-faults has added for bad links, in the same way.
  void check_queue_rules();

 private:
  Firewall(std::shared_ptr<Machine> machine, Options options)
      : machine_(std::move(machine)), options_(std::move(options)) {}
  Status use(const std::string& program);
  Status set(Purpose purpose, const std::vector<AddressPair>& pairs);
  std::expected<uint64_t, std::string> packets(Purpose purpose) const;
  void check_rules(Purpose purpose);
  void note_interference();

  std::shared_ptr<Machine> machine_;
  Options options_;
  std::string name_;
  std::vector<std::shared_ptr<PacketFilter>> filters_;  // iptables needs a second one for IPv6
  std::map<Purpose, bool> in_force_;                    // for each purpose that has chains: whether it has any pairs
  std::string interference_;
};

}  // namespace harness
