// The set of hosts whose nodes currently take part in the run. Clients, dumps, final reads and the final restart of all
// nodes use only these hosts. A node is added when it joins the cluster, and dropped when it has left or was removed.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/hosts/hosts.h"

namespace harness {

class Roster {
 public:
  Roster() = default;  // contains all hosts
  // Contains the first `serving` hosts. The others join later, or have roles that serve no clients.
  Roster(const std::vector<Host>& hosts, int serving) {
    for (auto i = static_cast<size_t>(serving); i < hosts.size(); ++i) out_.insert(hosts[i].name);
  }
  bool has(const std::string& node) const { return out_.count(node) == 0; }
  auto absent() const { return std::ssize(out_); }
  void enter(const std::string& node) { out_.erase(node); }
  void leave(const std::string& node) { out_.insert(node); }

 private:
  std::set<std::string> out_;
};

}  // namespace harness
