// A limit on the memory of many processes together, by control groups of version 1 or 2. The groups lie below the one
// that this process is in, so that its own limits hold for them, too.
//
// There are none where this process may not write to its group; with version 2 also where it shares that with others.
// Then nothing is limited here, and no call fails.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace harness::lab {

class Cgroups {
 public:
  Cgroups();
  ~Cgroups();  // kills whoever is left in the groups, and removes them
  Cgroups(const Cgroups&) = delete;
  Cgroups& operator=(const Cgroups&) = delete;

  // In a child: it enters a new group, with all that it starts from now on.
  void enter(const std::string& group, uint64_t bytes) const;
  // Was a process of the group killed for lack of memory?
  bool ran_out(const std::string& group) const;
  bool available() const { return !top_.empty(); }

 private:
  bool hand_down_memory();
  void remove();

  std::filesystem::path own_;  // where this process was found
  std::filesystem::path top_;  // holds the groups; empty: there are none
  bool unified_ = false;       // version 2
  bool enabled_ = false;       // we have switched on the controller for the children of `own_`
};

}  // namespace harness::lab
