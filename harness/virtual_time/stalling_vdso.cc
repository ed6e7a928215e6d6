// The vDSO of a program whose threads may be stalled. As a preloaded library it also stands in for
// pthread_mutex_unlock(). Only that copy of it is relocated, so the functions of vdso.cc must not use what is added
// here.
#include <elf.h>

#include "harness/virtual_time/vdso.cc"  // NOLINT(bugprone-suspicious-include)

extern "C" {
// glibc before version 2.34 has dlsym() in a library that a program may lack. Only glibc has the second function.
[[gnu::weak]] void* dlsym(void* library, const char* name);
[[gnu::weak]] int __pthread_mutex_unlock(void* mutex);
[[gnu::weak]] unsigned long getauxval(unsigned long type);
}

namespace {

constexpr unsigned long kClockPageOffset = 8192;  // as in vdso.lds

int (*volatile next_unlock)(void*);
volatile ClockPage* volatile shared_page;  // it follows the other copy, which the supervisor has mapped

// dlsym() may allocate memory, and an allocator may release a mutex. So both variables are set before it is called.
void look_up_once() {
  if (shared_page != nullptr) return;
  shared_page = reinterpret_cast<ClockPage*>(getauxval(AT_SYSINFO_EHDR) + kClockPageOffset);
  next_unlock = __pthread_mutex_unlock;
  void* const next_library = reinterpret_cast<void*>(-1L);  // RTLD_NEXT
  if (dlsym != nullptr) next_unlock = reinterpret_cast<int (*)(void*)>(dlsym(next_library, "pthread_mutex_unlock"));
}

}  // namespace

extern "C" int pthread_mutex_unlock(void* mutex) {
  look_up_once();
  const int result = next_unlock == nullptr ? 0 : next_unlock(mutex);  // without libpthread, locks do nothing
  offer_stall(*shared_page, ClockPage::kAfterUnlock);
  return result;
}
