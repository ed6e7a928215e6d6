// Makes the system calls that standard input lists, and prints what each has done (conformance_test.py).
//
//   call_player PAUSE_MICROSECONDS
//
// A line of input is `DESCRIPTOR PAUSES NUMBER A0 A1 A2 A3 A4 A5 MEMORY`. MEMORY is in hexadecimal, and is put at
// kMemory before the call. Unless DESCRIPTOR is 0, the call makes a descriptor, which is moved to that number. If
// PAUSES is 1, a pause follows the call. A line of output is `RESULT SIGPIPES MEMORY`.
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

constexpr long kMemory = 0x1000'0000;
constexpr size_t kSize = 4096;
constexpr char kDigits[] = "0123456789abcdef";
volatile sig_atomic_t broken_pipes = 0;

int value_of(char digit) { return static_cast<int>(std::strchr(kDigits, digit) - kDigits); }

}  // namespace

int main(int count, char** arguments) {
  void* place = ::mmap(reinterpret_cast<void*>(kMemory), kSize, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
  if (count != 2 || place == MAP_FAILED) return 2;
  auto* memory = static_cast<unsigned char*>(place);
  std::signal(SIGPIPE, [](int) { broken_pipes = broken_pipes + 1; });
  int descriptor = 0, pauses = 0;
  long number = 0, a[6] = {};
  char text[2 * kSize + 1];
  while (std::scanf("%d %d %ld %ld %ld %ld %ld %ld %ld %8192s", &descriptor, &pauses, &number, a, a + 1, a + 2, a + 3,
                    a + 4, a + 5, text) == 10) {
    const size_t size = std::strlen(text) / 2;
    for (size_t i = 0; i < size; ++i)
      memory[i] = static_cast<unsigned char>(value_of(text[2 * i]) * 16 + value_of(text[2 * i + 1]));
    broken_pipes = 0;
    long result = ::syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    if (result < 0) {
      result = -errno;
    } else if (descriptor != 0) {
      ::dup2(static_cast<int>(result), descriptor);
      ::close(static_cast<int>(result));
      result = 0;
    }
    for (size_t i = 0; i < 2 * size; ++i) text[i] = kDigits[i % 2 == 0 ? memory[i / 2] / 16 : memory[i / 2] % 16];
    std::printf("%ld %d %s\n", result, int{broken_pipes}, text);
    if (pauses != 0 && std::atoi(arguments[1]) > 0) ::usleep(static_cast<useconds_t>(std::atoi(arguments[1])));
  }
  return 0;
}
