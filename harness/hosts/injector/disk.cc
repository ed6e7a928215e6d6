#include "harness/hosts/injector/disk.h"

#include <signal.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <utility>

#include "harness/base/moves.h"
#include "harness/hosts/injector/mount.h"

namespace harness::faults {
namespace {

// The interval at which threads that wait in a sync are checked for signals. Polling is needed, because the kernel
// reports only the first signal that reaches a waiting thread.
constexpr std::chrono::milliseconds kSignalCheck{10};

bool is_pending(int signal, pid_t thread) {
  std::ifstream status("/proc/" + std::to_string(thread) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (!line.starts_with("SigPnd:") && !line.starts_with("ShdPnd:")) continue;
    if ((std::stoull(line.substr(line.find('\t')), nullptr, 16) >> (signal - 1) & 1) != 0) return true;
  }
  return false;
}

}  // namespace

Disk::Disk(std::string folder, uint64_t seed, DiskRules rules)
    : folder_(std::move(folder)), random_(seed), unsynced_(folder_, rules) {}

Disk::~Disk() {
  while (!mounts_.empty()) detach(*mounts_.back());
}

std::expected<void, std::string> Disk::attach(Fd device) {
  if (!device) return std::unexpected(std::string("the command did not include a file descriptor for the FUSE device"));
  auto mount = Mount::create(*this, folder_, std::move(device));
  if (!mount) return std::unexpected(mount.error());
  mounts_.push_back(std::move(*mount));
  return {};
}

void Disk::attach_sync_calls(Fd listener) {
  auto ends = open_socket_pair(SOCK_SEQPACKET);
  if (!ends) return;
  watch_moves(std::move(listener), folder_, std::move(ends->theirs));
  listeners_.push_back(std::move(ends->ours));
}

void Disk::detach(const Mount& mount) {
  held_.remove_if([&mount](const HeldSync& sync) {
    if (sync.mount == &mount) answer_sync(sync.request, EIO);
    return sync.mount == &mount;
  });
  std::erase_if(mounts_, [&mount](const auto& other) { return other.get() == &mount; });
}

uint64_t Disk::set(const Behaviour& behaviour) {
  behaviour_ = behaviour;
  return std::exchange(disturbed_, 0);
}

uint64_t Disk::cut_power() {
  while (!mounts_.empty()) detach(*mounts_.back());
  calls_.clear();
  listeners_.clear();
  unsynced_.effects().note_end();
  return unsynced_.cut_power(behaviour_.tears ? &random_ : nullptr);
}

void Disk::add_descriptors(std::vector<pollfd>& descriptors) const {
  for (const auto& mount : mounts_) descriptors.push_back({.fd = mount->fd(), .events = POLLIN, .revents = 0});
  for (const Fd& listener : listeners_) descriptors.push_back({.fd = listener.get(), .events = POLLIN, .revents = 0});
}

Clock::time_point Disk::next_deadline() const {
  const Clock::time_point now = Clock::now();
  if (!calls_.empty()) return now + std::chrono::milliseconds(1);  // nothing announces SyncCall::is_flushed()
  if (held_.empty()) return now + std::chrono::seconds(1);
  if (behaviour_.hung) return now + kSignalCheck;
  return std::min(now + kSignalCheck, held_.front().since + behaviour_.sync_time);
}

void Disk::work() {
  for (size_t i = mounts_.size(); i-- > 0;) {
    if (mounts_[i]->serve()) continue;
    detach(*mounts_[i]);
    if (mounts_.empty() && behaviour_.tears) disturbed_ += cut_power();
  }
  held_.remove_if([this](const HeldSync& sync) { return try_to_finish(sync); });
  serve_sync_calls();
  unsynced_.write_back_old();
}

void Disk::serve_sync_calls() {
  for (Fd& listener : listeners_) {
    auto call = SyncCall::receive(listener, folder_);
    if (!call) continue;
    if (delays_syncs() || (behaviour_.sync_error != 0 && call->can_fail())) ++disturbed_;
    calls_.push_back({std::move(call), Clock::now()});
  }
  std::erase_if(listeners_, [](const Fd& listener) { return !listener; });
  calls_.remove_if([this](const HeldCall& held) { return try_to_finish(held); });
}

bool Disk::has_waited(Clock::time_point since) const {
  return !behaviour_.hung && Clock::now() >= since + behaviour_.sync_time;
}

bool Disk::try_to_finish(const HeldCall& held) {
  SyncCall& call = *held.call;
  if (!call.is_flushed()) return false;
  if (!call.is_awaited()) return true;
  if (!has_waited(held.since) && !is_pending(SIGSTOP, call.thread())) return false;
  // sync(2) cannot report an error. If it failed, a store would be blamed for a loss that it could not know of.
  const int error = call.can_fail() ? behaviour_.sync_error : 0;
  error == 0 ? unsynced_.write_back()
             : unsynced_.effects().note(FileEffect::Kind::kFailed, {FileEffect::Call::kSync, {}});
  call.reply(error);
  return true;
}

bool Disk::refuses(const EffectLog::Change& growth) {
  if (!behaviour_.full) return false;
  ++disturbed_;
  unsynced_.effects().note(FileEffect::Kind::kFailed, growth);
  return true;
}

void Disk::sync(const Mount& mount, fuse_req* request, ino_t inode) {
  if (!delays_syncs()) return finish(request, inode, Unsynced::kAll);
  ++disturbed_;
  held_.push_back({&mount, request, inode, unsynced_.next_number(), Clock::now()});
}

void Disk::finish(fuse_req* request, ino_t inode, Unsynced::Number before) {
  if (behaviour_.sync_error == 0) {
    unsynced_.sync(inode, before);
  } else {
    ++disturbed_;
    unsynced_.effects().note(FileEffect::Kind::kFailed, {FileEffect::Call::kSync, {inode}});
  }
  answer_sync(request, behaviour_.sync_error);
}

// Replies to a delayed fsync if its delay is over, and returns whether it replied.
//
// A thread can neither die nor stop until the file system replies. So the reply comes early if the waiting thread has a
// pending SIGKILL (the fsync fails) or SIGSTOP (it succeeds). Other signals are ignored, because a real disk never
// answers with EINTR.
bool Disk::try_to_finish(const HeldSync& sync) {
  const auto [thread, interrupted] = caller_of(sync.request);
  if (interrupted && is_pending(SIGKILL, thread)) {
    answer_sync(sync.request, EINTR);
    return true;
  }
  const bool due = has_waited(sync.since) || (interrupted && is_pending(SIGSTOP, thread));
  if (due) finish(sync.request, sync.inode, sync.before);
  return due;
}

}  // namespace harness::faults
