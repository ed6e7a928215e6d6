// The disk of a simulated host: real files in memory, and the log of what is not synced that real hosts have too.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <optional>

#include "harness/faults/unsynced.h"
#include "harness/servers/world.h"
#include "nemesis/fault_target.h"

namespace harness::servers {

class Disk {
 public:
  using Condition = nemesis::FaultEvent::Action;  // kGoodDisk, or the fault in force
  static constexpr char kData[] = "data";         // the node's folder on it

  Disk(World& world, const std::filesystem::path& root, faults::DiskRules rules);

  // Until then all is durable at once, as on real hosts before the first fault.
  void begin_to_log() { logs_ = true; }
  bool logs() const { return logs_; }
  faults::Unsynced& unsynced();
  // The file or folder behind a descriptor, opened for the log. Null if it is elsewhere.
  faults::SharedFile file_of(const Fd& descriptor);
  std::optional<ino_t> inode_of(const Fd& descriptor) const;
  dev_t device() const { return device_; }

  // The kernel gives real times to files, so the virtual time of each change is kept here.
  void touch(ino_t inode, timespec now) { changed_[inode] = now; }
  std::optional<timespec> time_of(const Fd& descriptor);

  Condition condition() const { return condition_; }
  uint64_t set(Condition condition);  // returns how many calls were disturbed since the last change
  bool disturbs_by(Condition fault);
  Duration next_sync_time();

  // Writes through a mapping are not seen. So a file that was mapped for writing keeps all its contents.
  void note_mapping(ino_t inode, bool writable) { mapped_[inode] |= writable; }
  bool has_mappings() const { return !mapped_.empty(); }

  void cut_power(nemesis::Measurements& measured);
  uint64_t wipe();  // returns the bytes that are lost

 private:
  Fd reopen(const Fd& descriptor, int mode);

  World& world_;
  const std::filesystem::path data_;
  const uint64_t identity_;
  dev_t device_ = 0;
  const time_t made_ = ::time(nullptr);  // real time, years after any virtual one
  faults::Unsynced unsynced_;
  Instant next_write_back_{0};
  std::map<ino_t, std::weak_ptr<faults::OpenFile>> open_;
  std::map<ino_t, bool> mapped_;  // true if for writing
  std::map<ino_t, timespec> changed_;
  bool logs_ = false;
  Condition condition_ = Condition::kGoodDisk;
  uint64_t disturbed_ = 0, syncs_ = 0;
};

}  // namespace harness::servers
