// Limits the total memory of a set of processes, using cgroup v1 or v2. The new groups are created below this process's
// group, so that group's limits still apply.
//
// Creating groups is impossible if this process's group is not writable, or if it is a v2 group with other processes in
// it. In that case all calls succeed, but limit nothing.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace harness::lab {

class Cgroups {
 public:
  Cgroups();
  ~Cgroups();  // kills the processes that are left in the groups, and removes the groups
  Cgroups(const Cgroups&) = delete;
  Cgroups& operator=(const Cgroups&) = delete;

  // Called in a child process: moves it, and all that it starts later, into a new group with this memory limit.
  void enter(const std::string& group, uint64_t bytes) const;
  // Was a process of the group killed for lack of memory?
  bool ran_out(const std::string& group) const;
  bool available() const { return !top_.empty(); }

 private:
  bool hand_down_memory();
  void remove();

  std::filesystem::path own_;  // the group that this process was in at first
  std::filesystem::path top_;  // the parent of the new groups; empty if none can be made
  bool unified_ = false;       // whether the control groups are of version 2
  bool enabled_ = false;       // we have switched on the memory controller for the children of `own_`
};

}  // namespace harness::lab
