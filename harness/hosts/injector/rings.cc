#include "harness/hosts/injector/rings.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <fstream>
#include <sstream>
#include <string>

namespace harness::faults {
namespace {

using vtime::Tracee;

// The headers of Linux 6.1 lack these.
constexpr uint32_t kSetupNoMmap = 1U << 14;
constexpr uint32_t kSetupRegisteredOnly = 1U << 15;
constexpr uint32_t kSetupNoArray = 1U << 16;
constexpr uint32_t kEnterAbsolute = 1U << 5;
constexpr uint32_t kEnterRegisteredArgument = 1U << 6;
constexpr uint32_t kRegisterClock = 29;
constexpr uint32_t kRegisterResize = 33;
constexpr uint32_t kRegisterByIndex = 1U << 31;

constexpr size_t kMostDeadlines = 32768 + 1;  // those of the largest ring, and that of the call

long result_of_call(const Tracee& thread) { return static_cast<long>(thread.registers.rax); }

ino_t inode_behind(const Tracee& thread, int descriptor) {
  struct stat status = {};
  stat(fmt::format("/proc/{}/fd/{}", thread.id(), descriptor).c_str(), &status);
  return status.st_ino;
}

// An update of a timeout does not name the clock. Only the wall clock has been running for decades.
clockid_t clock_that_shows(const timespec& time) {
  constexpr time_t kDecades = 1'000'000'000;
  return time.tv_sec > kDecades ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

clockid_t clock_of_timeout(uint32_t flags) {
  if ((flags & IORING_TIMEOUT_REALTIME) != 0) return CLOCK_REALTIME;
  return (flags & IORING_TIMEOUT_BOOTTIME) != 0 ? CLOCK_BOOTTIME : CLOCK_MONOTONIC;
}

}  // namespace

AtReturn Rings::translate(Tracee& thread, const ClockErrorPage& page) {
  if (thread.call() == SYS_io_uring_setup) return [this](Tracee& returned) { after_setup(returned); };
  if (thread.call() == SYS_io_uring_register) return [this](Tracee& returned) { after_register(returned); };
  return thread.call() == SYS_io_uring_enter ? enter(thread, page) : nullptr;
}

ino_t Rings::ring_of_call(const Tracee& thread, bool is_registered) {
  const int ring = thread.int_argument(0);
  return is_registered ? threads_[thread.id()].registered[static_cast<uint32_t>(ring)] : inode_behind(thread, ring);
}

void Rings::after_setup(const Tracee& thread) {
  const auto result = static_cast<int>(result_of_call(thread));
  if (result < 0) return;
  const auto layout = thread.get<io_uring_params>(thread.argument(1));
  if ((layout.flags & kSetupRegisteredOnly) == 0) rings_[inode_behind(thread, result)] = {layout};
}

void Rings::after_register(const Tracee& thread) {
  if (result_of_call(thread) < 0) return;
  const auto operation = static_cast<uint32_t>(thread.argument(1));
  const auto ring = rings_.find(ring_of_call(thread, (operation & kRegisterByIndex) != 0));
  switch (operation & ~kRegisterByIndex) {
    case IORING_REGISTER_RING_FDS:
      for (size_t i = 0; i < thread.registers.rax; ++i) {
        const auto added = thread.get<io_uring_rsrc_update>(thread.argument(2) + i * sizeof(io_uring_rsrc_update));
        threads_[thread.id()].registered[added.offset] = inode_behind(thread, static_cast<int>(added.data));
      }
      break;
    case kRegisterClock:
      if (ring != rings_.end()) ring->second.clock = thread.get<clockid_t>(thread.argument(2));
      break;
    case kRegisterResize:  // its layout and its addresses are no longer known
      if (ring != rings_.end()) rings_.erase(ring);
      break;
    default:
      break;
  }
}

Rings::Mapping Rings::mapping_of(pid_t thread, ino_t ring) {
  if (const io_uring_params& layout = rings_.at(ring).layout; (layout.flags & kSetupNoMmap) != 0) {
    using Offsets = std::array<Address, 5>;  // the last field, whose name differs among headers, has the address
    return {std::bit_cast<Offsets>(layout.cq_off).back(), std::bit_cast<Offsets>(layout.sq_off).back()};
  }
  Mapping& mapping = threads_[thread].mappings[ring];
  if (mapping.queue != 0 && mapping.entries != 0) return mapping;
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  for (std::string line; std::getline(maps, line);) {
    if (!line.ends_with("[io_uring]")) continue;
    Address start = 0;
    uint64_t offset = 0;
    ino_t inode = 0;
    std::string skipped;
    std::istringstream(line) >> std::hex >> start >> skipped >> skipped >> offset >> skipped >> std::dec >> inode;
    if (inode == ring && offset == IORING_OFF_SQ_RING) mapping.queue = start;
    if (inode == ring && offset == IORING_OFF_SQES) mapping.entries = start;
  }
  return mapping;
}

std::vector<Rings::Deadline> Rings::deadlines_of_call(const Tracee& thread) {
  const uint64_t flags = thread.argument(3);
  const auto ring = rings_.find(ring_of_call(thread, (flags & IORING_ENTER_REGISTERED_RING) != 0));
  if (ring == rings_.end()) return {};
  std::vector<Deadline> deadlines;
  constexpr uint64_t kWaitsUntil = IORING_ENTER_EXT_ARG | kEnterAbsolute;
  if ((flags & (kWaitsUntil | kEnterRegisteredArgument)) == kWaitsUntil) {
    deadlines.push_back({thread.argument(4) + offsetof(io_uring_getevents_arg, ts), ring->second.clock});
  }
  const io_uring_params& layout = ring->second.layout;
  if ((layout.flags & IORING_SETUP_SQPOLL) != 0) return deadlines;

  const auto [queue, entries] = mapping_of(thread.id(), ring->first);
  const size_t entry_size = sizeof(io_uring_sqe) * ((layout.flags & IORING_SETUP_SQE128) != 0 ? 2 : 1);
  const auto head = thread.get<uint32_t>(queue + layout.sq_off.head);
  const auto tail = thread.get<uint32_t>(queue + layout.sq_off.tail);
  const uint32_t submitted = std::min({tail - head, static_cast<uint32_t>(thread.argument(1)), layout.sq_entries});
  for (uint32_t i = 0; i < submitted; ++i) {
    uint32_t index = (head + i) % layout.sq_entries;
    if ((layout.flags & kSetupNoArray) == 0)
      index = thread.get<uint32_t>(queue + layout.sq_off.array + index * sizeof index);
    const Address at = entries + index * entry_size;
    const auto entry = thread.get<io_uring_sqe>(at);
    if ((entry.timeout_flags & IORING_TIMEOUT_ABS) == 0) continue;
    if (entry.opcode == IORING_OP_TIMEOUT || entry.opcode == IORING_OP_LINK_TIMEOUT) {
      deadlines.push_back({at + offsetof(io_uring_sqe, addr), clock_of_timeout(entry.timeout_flags)});
    } else if (entry.opcode == IORING_OP_TIMEOUT_REMOVE) {
      deadlines.push_back({at + offsetof(io_uring_sqe, addr2), clock_that_shows(thread.get<timespec>(entry.addr2))});
    }
  }
  return deadlines;
}

// Makes the thread call mmap, and then its own call again. One call may have more deadlines than fit on a small stack.
AtReturn Rings::allocate_copies(Tracee& thread) {
  const user_regs_struct original = thread.registers;
  const uint64_t arguments[] = {
      0, kMostDeadlines * sizeof(timespec), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, 0, 0};
  for (int i = 0; const uint64_t argument : arguments) thread.set_argument(i++, argument);
  thread.registers.orig_rax = SYS_mmap;
  thread.store_registers();
  return [this, original](Tracee& returned) {
    threads_[returned.id()].copies = returned.registers.rax;  // after an error, writes to this address fail
    returned.registers = original;
    returned.repeat_call();
  };
}

AtReturn Rings::enter(Tracee& thread, const ClockErrorPage& page) {
  struct Redirection {
    Address pointer, original, copy;
  };
  std::vector<Redirection> redirections;
  for (const auto& [pointer, clock] : deadlines_of_call(thread)) {
    const auto original = thread.get<Address>(pointer);
    const auto translated = in_true_time(thread.get<timespec>(original), clock, page);
    if (!translated) continue;
    const Address copies = threads_[thread.id()].copies;
    if (copies == 0) return allocate_copies(thread);
    const Address copy = copies + redirections.size() * sizeof(timespec);
    if (!thread.write(copy, &*translated, sizeof(timespec))) break;
    thread.put(pointer, copy);
    redirections.push_back({pointer, original, copy});
  }
  if (redirections.empty()) return nullptr;
  return [redirections](Tracee& returned) {
    for (const auto& [pointer, original, copy] : redirections) {
      if (returned.get<Address>(pointer) == copy) returned.put(pointer, original);  // else the entry is in use again
    }
  };
}

}  // namespace harness::faults
