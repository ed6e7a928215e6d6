#include "harness/hosts/names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <set>
#include <sstream>

namespace harness {
namespace {

// The machine may use the names of the nodes for other addresses, such as those of ssh hosts.
std::string other_names_of_machine(const std::vector<NamedAddress>& hosts) {
  std::set<std::string> taken;
  for (const NamedAddress& host : hosts) taken.insert(host.names.begin(), host.names.end());
  std::string lines;
  std::ifstream file("/etc/hosts");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string address, names;
    words >> address;
    for (std::string name; words >> name;) names += taken.contains(name) ? "" : " " + name;
    if (!names.empty()) lines += address + names + "\n";
  }
  return lines;
}

}  // namespace

std::string hosts_table(const std::vector<NamedAddress>& hosts) {
  std::string lines;
  for (const NamedAddress& host : hosts) lines += fmt::format("{} {}\n", host.ip, fmt::join(host.names, " "));
  return lines;
}

Status cover_hosts_file(const std::vector<NamedAddress>& hosts) {
  const std::string text = hosts_table(hosts) + other_names_of_machine(hosts);
  // The file lies on a file system in memory, which needs a mount point for a moment. Every machine has /proc.
  if (::mount("names", "/proc", "tmpfs", 0, nullptr) != 0) return errno_error("mounting a tmpfs");
  std::ofstream("/proc/hosts") << text;
  const bool bound =
      ::chmod("/proc/hosts", 0644) == 0 && ::mount("/proc/hosts", "/etc/hosts", nullptr, MS_BIND, nullptr) == 0;
  Status covered = bound ? Status() : errno_error("covering /etc/hosts");
  ::umount2("/proc", MNT_DETACH);
  return covered;
}

bool take_host_name(const std::string& name) {
  return ::unshare(CLONE_NEWUTS) == 0 && ::sethostname(name.data(), name.size()) == 0;
}

}  // namespace harness
