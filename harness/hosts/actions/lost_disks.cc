// Disks that are wiped, or replaced by an older copy. A host's disk is its Host::directory.
#include <algorithm>
#include <sstream>

#include "checkers/cluster/fault_effects.h"
#include "harness/hosts/real_fault.h"
#include "harness/hosts/real_hosts.h"

namespace harness {
namespace {

// Returns the total bytes that files occupy. `listing` has a line "SIZE BLOCKS" for each file. Holes in sparse files
// are not counted.
uint64_t bytes_listed(const std::string& listing) {
  constexpr uint64_t kBlock = 512;
  std::istringstream lines(listing);
  uint64_t bytes = 0;
  // Some file systems give a small or new file no block of its own.
  for (uint64_t size = 0, blocks = 0; lines >> size >> blocks;)
    bytes += std::min(size, std::max<uint64_t>(blocks, 1) * kBlock);
  return bytes;
}

class LostDiskFaults : public RealFault {
 public:
  explicit LostDiskFaults(RealHosts& hosts) : hosts_(hosts) {}

  nemesis::Applied apply(const nemesis::FaultEvent& event) override {
    if (event.action != Action::kCopyDisk) return lose(event);
    for (const std::string& node : event.nodes) {
      if (const Status copied = copy(node); !copied) return std::unexpected(copied.error());
    }
    return nemesis::Measurements();
  }

 private:
  nemesis::Applied lose(const nemesis::FaultEvent& event) {
    std::vector<std::string> writers;
    if (event.action != Action::kLoseStorage) writers = event.nodes;
    for (const std::string& node : event.nodes) writers.push_back(storage_of(node));
    const auto killed = hosts_.kill(writers);
    if (!killed) return std::unexpected(killed.error());
    uint64_t bytes = 0;
    for (const std::string& node : event.nodes) {
      const auto wiped =
          hosts_.run_on_disk(node, R"(find "$1/" -mindepth 1 \( -type f -printf '%s %b\n' -o -true \) -delete)");
      if (!wiped) return std::unexpected("wiping the disk of " + node + ": " + wiped.error());
      bytes += bytes_listed(*wiped);
      if (event.action != Action::kOldDisk) continue;
      const auto back = hosts_.run_on_disk(node, R"(if [ -d "$1.copy" ]; then cp -a "$1.copy/." "$1/"; fi)");
      if (!back) return std::unexpected("restoring the disk of " + node + ": " + back.error());
    }
    return nemesis::Measurements{{std::string(checkers::kKilledProcesses), *killed},
                                 {std::string(checkers::kLostBytes), bytes}};
  }

  // Copies the node's disk while its processes are paused, so the copy matches the disk after a kill.
  Status copy(const std::string& node) {
    std::vector<std::string> writers = {node, storage_of(node)};
    std::erase_if(writers, [this](const std::string& writer) { return hosts_.is_paused(writer); });
    for (const std::string& writer : writers) {
      if (const auto paused = hosts_.pause(writer); !paused) return std::unexpected(paused.error());
    }
    const auto copied = hosts_.run_on_disk(node, R"(rm -rf "$1.copy" && cp -a "$1/." "$1.copy")");
    for (const std::string& writer : writers) {
      if (Status resumed = hosts_.resume(writer); !resumed) return resumed;
    }
    if (!copied) return std::unexpected("copying the disk of " + node + ": " + copied.error());
    return {};
  }

  RealHosts& hosts_;
};

}  // namespace

RealFaultInfo lost_disk_faults() {
  using Action = RealFault::Action;
  return {{Action::kLoseDisk, Action::kLoseStorage, Action::kCopyDisk, Action::kOldDisk},
          make_real_fault<LostDiskFaults>};
}

}  // namespace harness
