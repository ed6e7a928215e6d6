#include "harness/virtual_time/injection.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <span>

namespace harness::vtime {
namespace {

constexpr size_t kPageSize = 4096;
constexpr size_t kClockPageOffset = 2 * kPageSize;  // as in vdso.lds and stalling_vdso.cc
constexpr size_t kFileSize = kClockPageOffset + kPageSize;
constexpr unsigned char kVdsoImage[] = {
#include <vdso_image.inc>
};
constexpr unsigned char kStallingVdsoImage[] = {
#include <stalling_vdso_image.inc>
};
static_assert(sizeof kVdsoImage <= kClockPageOffset && sizeof kStallingVdsoImage <= kClockPageOffset);

std::unexpected<std::string> injection_error(const char* call, long result) {
  errno = static_cast<int>(-result);
  return errno_error(call);
}

// Writes the replacement vDSO into the file, and maps the ClockPage that follows it in the file. The file is sealed, so
// that the supervised process cannot invalidate the mapping by truncating the file.
std::expected<std::shared_ptr<volatile ClockPage>, std::string> fill_image_file(const Fd& file,
                                                                                std::span<const unsigned char> image) {
  if (::ftruncate(file.get(), kFileSize) != 0 || ::pwrite(file.get(), image.data(), image.size(), 0) < 0 ||
      ::fcntl(file.get(), F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) != 0) {
    return errno_error("writing the vDSO");
  }
  void* page = ::mmap(nullptr, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), kClockPageOffset);
  if (page == MAP_FAILED) return errno_error("mmap");
  return std::shared_ptr<ClockPage>(static_cast<ClockPage*>(page), [](ClockPage* own) { ::munmap(own, kPageSize); });
}

// A socket message that passes one file descriptor, with all its structures in one contiguous block.
struct DescriptorMessage {
  msghdr header = {};
  // The next four fields are a cmsghdr and its data.
  size_t length = CMSG_LEN(sizeof(int));
  int level = SOL_SOCKET;
  int type = SCM_RIGHTS;
  int descriptor = -1;

  void locate_at(Address place) {
    header.msg_control = reinterpret_cast<void*>(place + offsetof(DescriptorMessage, length));
    header.msg_controllen = CMSG_SPACE(sizeof(int));
  }
};

}  // namespace

Fd borrow_descriptor(const Fd& pidfd, int descriptor) {
  return Fd(static_cast<int>(::syscall(SYS_pidfd_getfd, pidfd.get(), descriptor, 0)));
}

Injection::Injection(Tracee& tracee) : tracee_(tracee), alive_(run_to_call_boundary()), start_(tracee.registers) {
  constexpr long kSyscallInstruction = 0x050f;
  const uint64_t all_signals = ~uint64_t{0};
  ::ptrace(PTRACE_GETSIGMASK, tracee_.id(), sizeof blocked_signals_, &blocked_signals_);
  ::ptrace(PTRACE_SETSIGMASK, tracee_.id(), sizeof all_signals, &all_signals);
  first_instructions_ = ::ptrace(PTRACE_PEEKTEXT, tracee_.id(), start_.rip, 0L);
  ::ptrace(PTRACE_POKETEXT, tracee_.id(), start_.rip, kSyscallInstruction);
}

Injection::~Injection() {
  ::ptrace(PTRACE_POKETEXT, tracee_.id(), start_.rip, first_instructions_);
  ::ptrace(PTRACE_SETSIGMASK, tracee_.id(), sizeof blocked_signals_, &blocked_signals_);
  tracee_.registers = start_;
  tracee_.store_registers();
}

// Runs the tracee to the next entry or exit of a system call. Ptrace stops for SIGSTOP and SIGCONT are skipped; they
// can occur because those two signals cannot be blocked.
bool Injection::run_to_call_boundary() {
  constexpr int kAtCallBoundary = SIGTRAP | 0x80;
  while (tracee_.run_to_call_boundary()) {
    siginfo_t stop = {};
    if (::ptrace(PTRACE_GETSIGINFO, tracee_.id(), 0L, &stop) == 0 && stop.si_code == kAtCallBoundary) return true;
    if (stop.si_signo == SIGSEGV || stop.si_signo == SIGBUS) return false;  // resuming would only repeat the fault
  }
  return false;
}

long Injection::call(long number, std::initializer_list<uint64_t> arguments) {
  tracee_.registers = start_;
  tracee_.registers.rax = static_cast<uint64_t>(number);
  int index = 0;
  for (const uint64_t argument : arguments) tracee_.set_argument(index++, argument);
  tracee_.store_registers();
  alive_ = alive_ && run_to_call_boundary();  // to the entry of the system call
  alive_ = alive_ && run_to_call_boundary();  // to the exit of the system call
  return alive_ ? static_cast<long>(tracee_.registers.rax) : -ESRCH;
}

// The stack holds argc, the arguments, a null, the environment, a null, and then pairs of type and value.
Address Injection::auxiliary_value(uint64_t type) const {
  constexpr Address kWord = sizeof(uint64_t);
  Address at = start_.rsp + kWord * (tracee_.get<uint64_t>(start_.rsp) + 2);
  while (tracee_.get<uint64_t>(at) != 0) at += kWord;
  for (at += kWord; const auto found = tracee_.get<uint64_t>(at); at += 2 * kWord) {
    if (found == type) return at + kWord;
  }
  return 0;
}

// Gives the tracee a descriptor of `file`, and returns its number. The descriptor travels over a socket, because the
// tracee may run as another user or with another root folder, and then could not open the file by a path.
std::expected<uint64_t, std::string> Injection::hand_over(const Fd& file) {
  DescriptorMessage message;
  const Address place = start_.rsp - sizeof message;
  if (const long made = call(SYS_socketpair, {AF_UNIX, SOCK_DGRAM, 0, place}); made < 0) {
    return injection_error("socketpair", made);
  }
  const auto sender = tracee_.get<uint32_t>(place), receiver = tracee_.get<uint32_t>(place + sizeof(int));
  const Fd pidfd(static_cast<int>(::syscall(SYS_pidfd_open, tracee_.id(), 0)));
  const Fd socket = borrow_descriptor(pidfd, static_cast<int>(sender));
  if (!socket) return errno_error("pidfd_getfd");
  message.descriptor = file.get();
  message.locate_at(reinterpret_cast<Address>(&message));
  if (::sendmsg(socket.get(), &message.header, 0) < 0) return errno_error("sendmsg");

  message.descriptor = -1;
  message.locate_at(place);
  tracee_.put(place, message);
  const long received = call(SYS_recvmsg, {receiver, place, MSG_DONTWAIT});
  call(SYS_close, {sender});
  call(SYS_close, {receiver});
  const int descriptor = tracee_.get<int>(place + offsetof(DescriptorMessage, descriptor));
  if (received < 0 || descriptor < 0) return injection_error("recvmsg", received < 0 ? received : -EMFILE);
  return descriptor;
}

std::expected<Address, std::string> Injection::map_file(const Fd& file, size_t size) {
  const auto descriptor = hand_over(file);
  if (!descriptor) return std::unexpected(descriptor.error());
  const long mapped = call(SYS_mmap, {0, size, PROT_READ | PROT_EXEC, MAP_PRIVATE, *descriptor, 0});
  call(SYS_close, {*descriptor});
  if (mapped < 0) return injection_error("mmap", mapped);
  return mapped;
}

// The tracee itself creates the file that holds the replacement vDSO. It cannot inherit that file, because a sandboxed
// program inherits no descriptors from the harness.
std::expected<std::shared_ptr<volatile ClockPage>, std::string> Injection::replace_vdso(const Fd& pidfd,
                                                                                        bool with_stalls) {
  const Address entry = auxiliary_value(AT_SYSINFO_EHDR);
  if (entry == 0) return std::unexpected(std::string("the kernel gives programs no vDSO"));
  constexpr char kName[] = "vdso";
  const Address name = start_.rsp - sizeof kName;
  tracee_.put(name, kName);
  const long made = call(SYS_memfd_create, {name, MFD_ALLOW_SEALING});
  if (made < 0) return injection_error("memfd_create", made);
  const auto descriptor = static_cast<uint64_t>(made);
  const Fd file = borrow_descriptor(pidfd, static_cast<int>(made));
  if (!file) return errno_error("pidfd_getfd");
  auto page = with_stalls ? fill_image_file(file, kStallingVdsoImage) : fill_image_file(file, kVdsoImage);
  if (!page) return page;

  const long mapped = call(SYS_mmap, {0, kFileSize, PROT_READ | PROT_EXEC, MAP_SHARED, descriptor, 0});
  if (mapped < 0) return injection_error("mmap", mapped);
  const auto image = static_cast<Address>(mapped);
  if (const long result = call(SYS_mprotect, {image + kClockPageOffset, kPageSize, PROT_READ | PROT_WRITE});
      result < 0) {
    return injection_error("mprotect", result);
  }
  call(SYS_dup3, {descriptor, kImageDescriptor, O_CLOEXEC});
  call(SYS_close, {descriptor});
  tracee_.put(entry, image);
  return page;
}

}  // namespace harness::vtime
