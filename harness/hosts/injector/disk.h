// Simulates the disk under a node's folder: tracks unsynced writes, and makes syncs slow, hang or fail. The node
// reaches it through a FUSE mount (mount.h). Each start of a process gets a new mount, so that the kernel has nothing
// cached from before a fault.
#pragma once

#include <poll.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/random.h"
#include "harness/hosts/injector/sync_calls.h"
#include "harness/hosts/injector/unsynced.h"

struct fuse_req;

namespace harness::faults {

class Mount;

class Disk {
 public:
  struct Behaviour {
    std::chrono::milliseconds sync_time{0};
    bool hung = false;   // no sync returns
    int sync_error = 0;  // the errno with which every sync fails; 0: none
    bool full = false;   // no file can be made or grow
    bool tears = false;  // simulate a power cut with torn writes when the node's last process ends
  };

  Disk(std::string folder, uint64_t seed, DiskRules rules);
  ~Disk();

  // `device` is an open /dev/fuse that was mounted over the folder, in the mount namespace of the node.
  std::expected<void, std::string> attach(Fd device);
  void attach_sync_calls(Fd listener);  // `listener` comes from intercept_sync_calls()
  // Changes how the disk behaves. Returns how many syncs and writes the disk has delayed, failed or torn since the last
  // call.
  uint64_t set(const Behaviour& behaviour);
  // Simulates a power cut, and returns the number of changes that were lost. Processes that still use the folder get
  // ENOTCONN from now on.
  uint64_t cut_power();

  // For the event loop: call work() when a descriptor is readable, and at next_deadline() at the latest.
  void add_descriptors(std::vector<pollfd>& descriptors) const;
  Clock::time_point next_deadline() const;
  void work();

  // The functions below are called by the mounts of this disk.
  Unsynced& unsynced() { return unsynced_; }
  bool is_full() const { return behaviour_.full; }
  bool refuses(const EffectLog::Change& growth);  // returns is_full(), and records a refusal if it is true
  void sync(const Mount& mount, fuse_req* request, ino_t inode);  // replies now or later

 private:
  struct HeldSync {
    const Mount* mount;
    fuse_req* request;
    ino_t inode;
    Unsynced::Number before;
    Clock::time_point since;
  };
  struct HeldCall {
    std::unique_ptr<SyncCall> call;
    Clock::time_point since;
  };
  bool delays_syncs() const { return behaviour_.hung || behaviour_.sync_time.count() > 0; }
  bool has_waited(Clock::time_point since) const;
  void serve_sync_calls();
  bool try_to_finish(const HeldCall& held);
  void finish(fuse_req* request, ino_t inode, Unsynced::Number before);
  bool try_to_finish(const HeldSync& sync);
  void detach(const Mount& mount);

  const std::string folder_;
  sim::Random random_;
  Unsynced unsynced_;
  Behaviour behaviour_;
  uint64_t disturbed_ = 0;
  std::vector<std::unique_ptr<Mount>> mounts_;
  std::list<HeldSync> held_;
  std::vector<Fd> listeners_;
  std::list<HeldCall> calls_;
};

}  // namespace harness::faults
