#include "harness/hosts/injector/network_tools.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <stdlib.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "harness/base/command.h"

namespace harness::faults {
namespace {

std::string address_text(uint32_t address) {
  char text[INET_ADDRSTRLEN] = {};
  return inet_ntop(AF_INET, &address, text, sizeof text);
}

// Runs a program to its end, and returns what it wrote.
std::expected<std::string, std::string> run_tool(std::vector<std::string> argv, const std::string& input = "") {
  const std::string name = argv[0];
  argv[0] = find_program(name);
  if (argv[0].empty()) return std::unexpected(name + " is not installed");
  // iptables-legacy creates a lock file in /run, which is not writable for root of a user namespace.
  if (access("/run", W_OK) != 0) setenv("XTABLES_LOCKFILE", "/dev/null", 0);
  return harness::run_command({.argv = argv, .input = input}).transform_error([](const std::string& error) {
    return error.substr(0, error.find('\n'));
  });
}

}  // namespace

std::expected<void, std::string> queue_packets_from(const Addresses& addresses) {
  // Asks for the one rule, because iptables cannot list a chain that has rules of nft.
  const bool has_jump =
      run_tool({"iptables-restore", "--noflush"}, fmt::format("*mangle\n-C {}\nCOMMIT\n", kQueueJump)).has_value();

  std::string rules = fmt::format("*mangle\n:{} - [0:0]\n", kQueueChain);  // declaring a chain also flushes it
  if (!addresses.empty())
    rules += fmt::format("-A {0} -p tcp --sport 22 -j RETURN\n-A {0} -p tcp --dport 22 -j RETURN\n", kQueueChain);
  for (const uint32_t address : addresses) {
    rules += fmt::format("-A {} -s {} -j NFQUEUE --queue-num {} --queue-bypass\n", kQueueChain, address_text(address),
                         kQueueNumber);
  }
  if (!addresses.empty() && !has_jump) rules += fmt::format("-A {}\n", kQueueJump);
  if (addresses.empty() && has_jump) rules += fmt::format("-D {}\n", kQueueJump);
  if (addresses.empty()) rules += fmt::format("-X {}\n", kQueueChain);
  return run_tool({"iptables-restore", "--noflush"}, rules + "COMMIT\n").transform([](const std::string&) {});
}

std::expected<void, std::string> try_firewall() {
  return run_tool({"iptables", "-A", "FORWARD", "-j", "DROP"}).transform([](const std::string&) {});
}

std::expected<uint64_t, std::string> reset_connections(const Addresses& addresses) {
  if (addresses.empty()) return 0;  // without a filter, ss would reset every connection
  std::vector<std::string> peers;
  for (const uint32_t address : addresses) peers.push_back("dst " + address_text(address));
  const std::string filter = fmt::format("( {} ) and sport != :22 and dport != :22", fmt::join(peers, " or "));
  const auto listed = run_tool({"ss", "-KHtn", "state", "established", filter});
  if (!listed) return std::unexpected(listed.error());
  // ss exits with 0 even if the kernel refuses.
  if (listed->find("SOCK_DESTROY") != std::string::npos) {
    return std::unexpected("ss cannot reset connections: " + listed->substr(0, listed->find('\n')));
  }
  return static_cast<uint64_t>(std::count(listed->begin(), listed->end(), '\n'));
}

}  // namespace harness::faults
