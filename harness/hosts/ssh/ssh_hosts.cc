#include "harness/hosts/ssh/ssh_hosts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <set>
#include <sstream>

#include "harness/base/assertion_files.h"
#include "harness/hosts/agent/network.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/hosts/ssh/proof.h"
#include "harness/hosts/ssh/ssh_machine.h"

namespace harness {
namespace {

constexpr uint16_t kSshNodePort = 7000;
constexpr uint16_t kSshStoragePort = 7379;  // not 6379: the host may have a Redis of its own

Status log_in(const SshOptions& options, size_t index, SshSite& made) {
  const SshHost& named = options.settings.hosts[index];
  Host& host = made.site.host;
  host.name = fmt::format("n{}", index + 1);
  made.label = named.destination == host.name ? host.name : fmt::format("{} ({})", named.destination, host.name);
  auto login = SshLogin::open({.destination = named.destination,
                               .machine = host.name,
                               .config = options.settings.config,
                               .agent = options.agent,
                               .wants_root = options.wants_root,
                               .lease = options.settings.lease,
                               .limits = options.limits});
  if (!login) return std::unexpected(login.error());
  made.facts = (*login)->facts();
  const auto machine = std::make_shared<SshMachine>(
      std::move(*login),
      SshMachine::Options{host.name, made.label, options.logs, options.shipped, options.settings.lease});
  made.site.machine = made.machine = machine;
  made.site.shares_firewall = false;
  if (const auto confined = options.may_change ? machine->confine_nodes(*options.may_change) : Status(); !confined)
    return std::unexpected(refusal_to_start(confined.error()));
  const auto clocks = machine->measure_clocks();
  if (!clocks) return std::unexpected(clocks.error());
  made.clock_ahead = std::chrono::round<std::chrono::milliseconds>(clocks->wall);
  std::ofstream(options.logs / (host.name + ".clock")) << clocks->steady.count() << '\n';  // docs/reference/files.md
  const std::filesystem::path folder = machine->folder();
  host.ip = named.address.empty() ? made.facts.address : named.address;
  host.port = kSshNodePort;
  std::random_device entropy;
  host.password = fmt::format("{:08x}{:08x}{:08x}{:08x}", entropy(), entropy(), entropy(), entropy());
  host.directory = folder / host.name;
  host.changes = folder / (host.name + ".changes");
  host.log = options.logs / (host.name + ".log");
  host.storage_ip = "127.0.0.1";
  host.storage_port = kSshStoragePort;
  host.storage_log = options.logs / (storage_of(host.name) + ".log");
  if (const auto done = made.site.machine->run({"mkdir", host.directory.string()}); !done)
    return std::unexpected(done.error());
  if (std::filesystem::exists(options.logs / kAssertionsFolder)) {
    if (const auto done = machine->collect_assertions(); !done) return std::unexpected(done.error());
  }
  return machine->addresses().transform(
      [&made](std::set<std::string>&& addresses) { made.addresses = std::move(addresses); });
}

// Says why the node's address does not tell its host from the others, or returns an empty string.
std::string why_bad_address(const SshSite& site, const std::vector<SshSite>& all) {
  const std::string& ip = site.site.host.ip;
  if (is_loopback(ip) && (all.size() > 1 || is_ipv6(ip))) {
    return fmt::format("its name resolves to the loopback address {}, which other hosts cannot reach", ip);
  }
  if (ip.empty() || is_ipv6(ip)) return fmt::format("ssh reaches it at \"{}\", but nodes need an IPv4 address", ip);
  for (const SshSite& other : all) {
    if (&other < &site && other.site.host.ip == ip) return fmt::format("another host has the address {} too", ip);
    if (other.addresses.contains(ip) && !site.addresses.contains(ip))
      return fmt::format("{} is the address of {}", ip, other.label);
  }
  return "";
}

// An address that several machines have, such as that of Docker's bridge, is left out: cutting it would strike a host's
// packets to itself, or those of the clients.
std::vector<std::string> other_addresses_of(const SshSite& site, const std::vector<SshSite>& all,
                                            const std::set<std::string>& here) {
  std::vector<std::string> own;
  for (const std::string& address : site.addresses) {
    const auto has_it = [&address](const SshSite& each) { return each.addresses.contains(address); };
    if (address == site.site.host.ip || here.contains(address)) continue;
    if (std::count_if(all.begin(), all.end(), has_it) == 1) own.push_back(address);
  }
  return own;
}

// A partition drops packets at the receiving host. It spares ssh, since one host may be the jump host of another.
Firewall::Options firewall_options(const SshSite& site, const std::vector<SshSite*>& all) {
  Firewall::Options options{.programs = {"nft", "iptables"},
                            .cut_hook = "INPUT",
                            .reply_hook = "OUTPUT",
                            .host = site.label,
                            .node_port = kSshNodePort};
  for (const SshSite* each : all) {
    for (const std::string& address : each->site.addresses()) options.node_addresses.push_back(address);
    options.ssh_ports.insert(each->facts.ssh_port);
  }
  // A host without IPv6 may have no ip6tables that works.
  if (std::none_of(site.addresses.begin(), site.addresses.end(), is_ipv6))
    std::erase_if(options.node_addresses, is_ipv6);
  return options;
}

std::string sudo_refusal(const SshLogin::Facts& facts) {
  const bool wants_terminal = facts.sudo_said.find("must have a tty") != std::string::npos;
  return fmt::format("{}{}", facts.sudo_said.empty() ? "sudo failed without an error message" : facts.sudo_said,
                     wants_terminal ? "; switch off requiretty for this user in sudoers" : "");
}

Status make_firewall(SshSite& made, const Firewall::Options& options, const std::set<std::string>& here) {
  if (made.facts.user_id != 0)
    return std::unexpected(
        fmt::format("the harness needs root on that host: log in as root, or allow sudo without a password ({})",
                    sudo_refusal(made.facts)));
  if (is_loopback(made.site.host.ip) || here.contains(made.site.host.ip))
    return std::unexpected(
        std::string("the harness itself runs on that host, so a partition would also cut off the clients"));
  return Firewall::create(made.site.machine, options).transform([&made](Firewall&& firewall) {
    made.site.firewall = std::make_shared<Firewall>(std::move(firewall));
  });
}

void note_about_login(const SshOptions& options, const SshSite& site) {
  if (!options.note) return;
  if (!site.facts.chatter.empty()) {
    options.note(fmt::format("host {}: the login prints \"{}\", which is ignored", site.label, site.facts.chatter));
  }
  if (!site.facts.sudo_said.empty())
    options.note(fmt::format("host {}: no root access ({})", site.label, sudo_refusal(site.facts)));
}

std::vector<SshSite> log_in_to_all(const SshOptions& options) {
  std::error_code ignored;
  std::filesystem::create_directories(options.logs, ignored);
  std::vector<SshSite> all(options.settings.hosts.size());
  (void)in_parallel(all.size(), [&](size_t i) {
    Status done = log_in(options, i, all[i]);
    if (!done) all[i].error = done.error();
    return done;
  });
  const auto listed = own_addresses().value_or(std::vector<std::string>());
  const std::set<std::string> here(listed.begin(), listed.end());
  for (SshSite* each : usable_sites(all)) {
    if (const std::string why = why_bad_address(*each, all); !why.empty()) {
      each->error = why + ": write the host's own address after its name in a hosts file";
    }
    each->site.other_addresses = other_addresses_of(*each, all, here);
    note_about_login(options, *each);
  }
  const std::vector<SshSite*> usable = usable_sites(all);
  (void)in_parallel(usable.size(), [&](size_t i) {
    SshSite& each = *usable[i];
    Status made = options.wants_root ? make_firewall(each, firewall_options(each, usable), here)
                                     : std::unexpected(std::string("this run did not request root access"));
    if (!made)
      each.site.why_no_firewall =
          fmt::format("the harness cannot use the firewall of {}: {}", each.label, made.error());
    return made;
  });
  prove_network(all);
  return all;
}

std::string description_of_sites(const std::vector<SshSite>& all) {
  std::vector<std::string> hosts;
  for (const SshSite& each : all) {
    hosts.push_back(fmt::format("{} at {}, clock {:+} ms", each.label, each.site.host.ip, each.clock_ahead.count()));
  }
  return fmt::format("ssh: {}", fmt::join(hosts, "; "));
}

// A script that checks whether the program $1 can run, using the same lookup as SshMachine::start(). It prints what is
// missing: the program itself, or its libraries.
constexpr char kFindMissing[] = R"sh(
PATH=$PATH:/usr/sbin:/sbin name=${1##*/}
if [ -x "$1" ]; then program=$1; else program=$(command -v "$name") || { echo "the program $name"; exit; }; fi
ldd "$program" 2>&1 | sed -n -e 's/^[[:space:]]*\(.*\) => not found/the library \1/p' -e 's/.*version .\(.*\). not found.*/\1/p'
)sh";

std::string missing_on(Machine& machine, const std::vector<std::string>& programs) {
  std::set<std::string> missing;
  for (const std::string& program : programs) {
    const auto listed = machine.run({"/bin/sh", "-c", kFindMissing, "sh", program});
    if (!listed) return listed.error();
    std::istringstream lines(*listed);
    for (std::string line; std::getline(lines, line);) missing.insert(line);
  }
  return missing.empty() ? "" : fmt::format("it lacks {}", fmt::join(missing, ", "));
}

}  // namespace

std::expected<std::unique_ptr<RealHosts>, std::string> connect_hosts(const SshOptions& options) {
  const std::vector<SshSite> all = log_in_to_all(options);
  std::vector<std::string> errors;
  std::vector<RealHosts::Site> sites;
  for (const SshSite& each : all) {
    if (!each.error.empty()) errors.push_back(fmt::format("host {}: {}", each.label, each.error));
    sites.push_back(each.site);
  }
  if (!errors.empty()) return std::unexpected(fmt::format("{}", fmt::join(errors, "\n")));
  return std::make_unique<RealHosts>(std::move(sites), description_of_sites(all));
}

std::vector<HostSurvey> survey_hosts(const SshOptions& options, const std::vector<std::string>& programs,
                                     const std::string& fault_program) {
  const std::vector<SshSite> all = log_in_to_all(options);
  std::vector<HostSurvey> surveys(all.size());
  (void)in_parallel(all.size(), [&](size_t i) {
    const SshSite& each = all[i];
    HostSurvey& survey = surveys[i] = {each.label, each.error, {}};
    if (!each.error.empty()) return Status();
    survey.obstacle = missing_on(*each.site.machine, programs);
    if (!each.site.firewall)
      survey.drawbacks.push_back("network faults are not available, because " + each.site.why_no_firewall);
    if (!each.site.why_no_cuts.empty())
      survey.drawbacks.push_back("partitions are not available, because " + each.site.why_no_cuts);
    if (each.site.firewall && !each.machine->run({"iptables", "--version"})) {
      survey.drawbacks.emplace_back("link faults are not available, because iptables is not installed there");
    }
    if (const std::string missing = missing_on(*each.site.machine, {fault_program}); !missing.empty()) {
      survey.drawbacks.push_back("disk faults and link faults are not available, because " + missing);
    }
    return Status();
  });
  return surveys;
}

}  // namespace harness
