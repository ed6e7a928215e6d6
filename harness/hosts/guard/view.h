// Builds the view of a FileGuard (file_guard.h): a mount namespace with the same paths as the machine, where
//
//   ordinary file systems                  are overlays, whose upper layers are in memory
//   /dev, /sys, and what takes no overlay  are read-only; devices can still be written
//   mounts that do not answer              are read-only, and are never looked into
//   /proc, control groups and the like     are the machine's own
//   {data} and `may_change`                are the machine's own
//
// The layers are on one file system in memory, which is mounted nowhere:
//
//   stand-ins/PATH    a copy that takes the place of the machine's PATH, as a lower layer above the machine's
//   overlays/N/path   a link whose text is the path of this overlay
//   overlays/N/upper  what programs have changed there
//
// The calling process must have one thread, and a mount namespace of its own.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/guard/scope.h"

namespace harness {

inline constexpr char kStandIns[] = "stand-ins", kOverlays[] = "overlays";

struct View {
  Fd layers;
  Fd of_clients;  // the mount namespace of clients and commands
  struct OfNode {
    Fd mounts;  // a copy of `of_clients`, in which the folders of all other nodes are read-only
    Fd above;   // the folder above the node's own, in that namespace
  };
  std::vector<OfNode> of_nodes;

  struct Nodes {
    GuardScope::Paths folders;                     // that of each node
    bool are_on_machine = true;                    // or else `prepare` mounts them
    std::function<Status()> prepare = nullptr;     // runs once, in the view
    std::function<bool()> prepare_each = nullptr;  // runs in the namespace of each node; a failure sets errno
  };
  // The caller is back in its own namespace afterwards.
  static std::expected<View, std::string> create(const GuardScope& scope, const Nodes& nodes);

  std::string descriptors() const;  // their numbers, for FileGuard::adopt()
};

}  // namespace harness
