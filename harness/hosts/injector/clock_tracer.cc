#include "harness/hosts/injector/clock_tracer.h"

#include <dlfcn.h>
#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "harness/base/privileges.h"
#include "harness/hosts/injector/deadlines.h"
#include "harness/hosts/injector/rings.h"
#include "harness/hosts/injector/wrong_clock.h"
#include "harness/virtual_time/injection.h"

namespace harness::faults {
namespace {

using vtime::Address;
using vtime::Tracee;

// Returns the offset of clock_gettime in the kernel's vDSO, or 0 if there is no vDSO. The offset is the same in all
// processes.
Address offset_of_kernel_function() {
  void* const vdso = dlopen("linux-vdso.so.1", RTLD_NOW | RTLD_NOLOAD);
  void* const function = vdso == nullptr ? nullptr : dlsym(vdso, "__vdso_clock_gettime");
  return function == nullptr ? 0 : reinterpret_cast<Address>(function) - getauxval(AT_SYSINFO_EHDR);
}

// Starts the child process. The child waits until the tracer has attached, because the system calls that its seccomp
// filter traps would fail without a tracer. No Subprocess object is needed, because the child dies with its tracer.
std::expected<pid_t, std::string> start_traced(const std::function<int()>& execute) {
  auto traced = open_pipe();
  if (!traced) return std::unexpected(traced.error());
  const pid_t child = fork();
  if (child < 0) return errno_error("fork");
  if (child == 0) {
    traced->writer.close();
    if (char go = 0; read(traced->reader.get(), &go, 1) != 1) _exit(EXIT_FAILURE);
    setenv("LSAN_OPTIONS", "detect_leaks=0", /*replace=*/0);  // LeakSanitizer fails in a traced process
    if (stop_at_deadlines()) _exit(execute());
    fmt::print(stderr, "harness-faults: {}\n", errno_text("installing a seccomp filter"));
    _exit(EXIT_FAILURE);
  }
  constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                            PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SEIZE, child, 0L, kOptions) != 0) return errno_error("ptrace");
  if (write(traced->writer.get(), "", 1) != 1) return errno_error("starting the program");
  return child;
}

// The tracer blocks all signals, so a SIGTERM stays pending.
bool is_told_to_stop() {
  sigset_t pending;
  return sigpending(&pending) == 0 && sigismember(&pending, SIGTERM) == 1;
}

class ClockTracer {
 public:
  ClockTracer(const Fd& file, std::shared_ptr<const ClockErrorPage> page, Address kernel_function)
      : file_(file), page_(std::move(page)), kernel_function_(kernel_function) {}

  std::expected<int, std::string> follow(pid_t program) {
    std::optional<int> end;  // of the program
    while (true) {
      const auto [id, status] = Tracee::await_any();
      if (id < 0 && end) return *end;
      if (id < 0) return errno_error("waitpid");
      if (WIFSTOPPED(status)) {
        Tracee thread(id);
        if (const Status handled = handle_stop(thread, status); !handled) return std::unexpected(handled.error());
        continue;
      }
      forget(id);
      if (id != program || end) continue;
      if (!is_told_to_stop()) return status;
      end = status;  // it may be a wrapper, whose server is still shutting down
    }
  }

 private:
  Status handle_stop(Tracee& thread, int status) {
    constexpr int kCallReturns = SIGTRAP | 0x80;
    const int event = status >> 16;
    const int signal = WSTOPSIG(status);
    if (event == PTRACE_EVENT_EXEC) return replace_vdso(thread).transform([&thread] { thread.resume(); });
    if (event == PTRACE_EVENT_SECCOMP) {
      begin_wait(thread);
    } else if (signal == kCallReturns) {
      end_wait(thread);
    } else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
      ptrace(PTRACE_LISTEN, thread.id(), 0L, 0L);  // the process is paused, and stays so until SIGCONT
    } else {
      thread.resume(event == 0 ? signal : 0);
    }
    return {};
  }

  void begin_wait(Tracee& thread) {
    thread.load_registers();
    AtReturn at_return = translate_deadline(thread, *page_);
    if (!at_return) at_return = rings_.translate(thread, *page_);
    if (!at_return) return thread.resume();
    at_return_[thread.id()] = std::move(at_return);
    ptrace(PTRACE_SYSCALL, thread.id(), 0L, 0L);
  }

  void end_wait(Tracee& thread) {
    if (const auto at_return = at_return_.extract(thread.id())) {
      thread.load_registers();
      at_return.mapped()(thread);
    }
    thread.resume();
  }

  void forget(pid_t thread) {
    at_return_.erase(thread);
    rings_.forget(thread);
  }

  Status replace_vdso(Tracee& process) {
    constexpr uint64_t kCodeSegmentOf64Bits = 0x33;
    forget(process.id());
    process.load_registers();
    const Status replaced = process.registers.cs == kCodeSegmentOf64Bits
                                ? map_clock_file(process)
                                : std::unexpected(std::string("it is a 32-bit program"));
    if (replaced || !process.is_stopped()) return {};  // a process that was killed meanwhile needs no clock
    return std::unexpected(fmt::format("process {} cannot get a wrong clock: {}", process.id(), replaced.error()));
  }

  // Maps the file with the replacement vDSO and the ClockErrorPage into the process. Then writes the address of the
  // kernel's clock_gettime into the mapping.
  //
  // The mapping is copy-on-write, so only the page with that address becomes private. The process still sees the fault
  // server's updates to the ClockErrorPage.
  Status map_clock_file(Tracee& process) const {
    vtime::Injection injection(process);
    const Address entry = injection.auxiliary_value(AT_SYSINFO_EHDR);
    if (entry == 0) return std::unexpected(std::string("the kernel gives programs no vDSO"));
    const auto image = injection.map_file(file_, kClockFileSize);
    if (!image) return std::unexpected(image.error());
    const Address function = process.get<Address>(entry) + kernel_function_;
    if (ptrace(PTRACE_POKEDATA, process.id(), *image + kKernelFunctionAt, function) != 0) return errno_error("ptrace");
    process.put(entry, *image);
    return {};
  }

  const Fd& file_;
  const std::shared_ptr<const ClockErrorPage> page_;
  const Address kernel_function_;
  std::map<pid_t, AtReturn> at_return_;  // of each thread that is in a system call
  Rings rings_;
};

}  // namespace

std::expected<int, std::string> run_with_clock(const Fd& clock_file, const std::function<int()>& execute) {
  if (std::string why = why_no_memory_access(); !why.empty()) return std::unexpected(std::move(why));
  const Address kernel_function = offset_of_kernel_function();
  if (kernel_function == 0) return std::unexpected(std::string("the kernel gives programs no vDSO"));
  auto page = map_clock_errors(clock_file);
  if (!page) return std::unexpected(page.error());
  // The tracer blocks all signals. The harness sends signals to all processes of a node, including the tracer, but only
  // the traced program should react to them.
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, &before);
  const auto program = start_traced([&] {
    sigprocmask(SIG_SETMASK, &before, nullptr);
    return execute();
  });
  if (!program) return std::unexpected(program.error());
  return ClockTracer(clock_file, std::move(*page), kernel_function).follow(*program);
}

}  // namespace harness::faults
