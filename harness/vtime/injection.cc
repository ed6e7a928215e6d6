#include "harness/vtime/injection.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

namespace harness::vtime {
namespace {

constexpr size_t kPageSize = 4096;
constexpr size_t kClockPageOffset = 2 * kPageSize;  // as in vdso.lds
constexpr size_t kFileSize = kClockPageOffset + kPageSize;
constexpr unsigned char kVdsoImage[] = {
#include <vdso_image.inc>
};
static_assert(sizeof kVdsoImage <= kClockPageOffset);

tl::unexpected<std::string> injection_error(const char* call, long result) {
  errno = static_cast<int>(-result);
  return errno_error(call);
}

// Writes the vDSO's image into the file, and maps the ClockPage that follows the image. The file is sealed, so that the
// process cannot take the ClockPage away by truncating the file.
tl::expected<std::shared_ptr<volatile ClockPage>, std::string> fill_image_file(const Fd& file) {
  if (::ftruncate(file.get(), kFileSize) != 0 || ::pwrite(file.get(), kVdsoImage, sizeof kVdsoImage, 0) < 0 ||
      ::fcntl(file.get(), F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) != 0) {
    return errno_error("writing the vDSO");
  }
  void* page = ::mmap(nullptr, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), kClockPageOffset);
  if (page == MAP_FAILED) return errno_error("mmap");
  return std::shared_ptr<ClockPage>(static_cast<ClockPage*>(page), [](ClockPage* own) { ::munmap(own, kPageSize); });
}

}  // namespace

Fd borrow_descriptor(const Fd& pidfd, int descriptor) {
  return Fd(static_cast<int>(::syscall(SYS_pidfd_getfd, pidfd.get(), descriptor, 0)));
}

Injection::Injection(Tracee& tracee)
    : tracee_(tracee), alive_(tracee.run_to_call_boundary()), start_(tracee.registers) {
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

long Injection::call(long number, std::initializer_list<uint64_t> arguments) {
  tracee_.registers = start_;
  tracee_.registers.rax = static_cast<uint64_t>(number);
  int index = 0;
  for (const uint64_t argument : arguments) tracee_.set_argument(index++, argument);
  tracee_.store_registers();
  alive_ = alive_ && tracee_.run_to_call_boundary();  // to the entry of the system call
  alive_ = alive_ && tracee_.run_to_call_boundary();  // to the exit of the system call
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

// The supervised process creates the file for the vDSO's image itself, because a confined program inherits no
// descriptors.
tl::expected<std::shared_ptr<volatile ClockPage>, std::string> Injection::replace_vdso(const Fd& pidfd) {
  const Address entry = auxiliary_value(AT_SYSINFO_EHDR);
  if (entry == 0) return tl::unexpected(std::string("the kernel gives programs no vDSO"));
  constexpr char kName[] = "vdso";
  const Address name = start_.rsp - sizeof kName;
  tracee_.put(name, kName);
  const long made = call(SYS_memfd_create, {name, MFD_ALLOW_SEALING});
  if (made < 0) return injection_error("memfd_create", made);
  const auto descriptor = static_cast<uint64_t>(made);
  const Fd file = borrow_descriptor(pidfd, static_cast<int>(made));
  if (!file) return errno_error("pidfd_getfd");
  auto page = fill_image_file(file);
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
