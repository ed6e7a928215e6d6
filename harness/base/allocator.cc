#include "harness/base/allocator.h"

#include <malloc.h>

#include <cstddef>

// These symbols belong to jemalloc. The program is linked with jemalloc where that is installed, except under
// sanitizers.
extern "C" {
// jemalloc reads these options before main. They ask for transparent huge pages, because a history of a million
// operations takes hundreds of megabytes: with pages of 4 KiB a third of the time is spent on page faults.
extern const char* malloc_conf;
const char* malloc_conf = "thp:always,metadata_thp:always";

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
