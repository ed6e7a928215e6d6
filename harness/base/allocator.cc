#include "harness/base/allocator.h"

#include <malloc.h>

#include <cstddef>

// Symbols of jemalloc. The program is linked with jemalloc if that is installed, except in sanitizer builds.
extern "C" {
// jemalloc reads these options before main() runs. They turn on transparent huge pages. With 4 KiB pages, a large
// history (a million operations, hundreds of megabytes) spends a third of its time in page faults. The last
// option makes jemalloc trim its caches less often: by default it does so after every few simulated events.
extern const char* malloc_conf;
const char* malloc_conf = "thp:always,metadata_thp:always,tcache_gc_incr_bytes:8388608";

[[gnu::weak]] int mallctl(const char* name, void* old_value, size_t* old_size, void* new_value, size_t new_size);
}

namespace harness {

void give_back_free_memory() {
  if (mallctl != nullptr) {
    mallctl("thread.tcache.flush", nullptr, nullptr, nullptr, 0);
    mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);  // the index 4096 stands for all arenas
  } else {
    malloc_trim(0);
  }
}

}  // namespace harness
