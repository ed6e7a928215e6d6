// Gives local and simulated hosts their names: a host name for each, and an /etc/hosts that lists all.
#pragma once

#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

struct NamedAddress {
  std::string ip;
  std::vector<std::string> names;  // the first is the host name
};

// The lines of /etc/hosts for these hosts.
std::string hosts_table(const std::vector<NamedAddress>& hosts);

// Covers /etc/hosts with a file that lists `hosts`, and then the machine's other names. The caller must have a mount
// namespace of its own.
Status cover_hosts_file(const std::vector<NamedAddress>& hosts);

// Sets the host name of this process and its descendants. It allocates no memory. A failure sets errno.
bool take_host_name(const std::string& name);

}  // namespace harness
