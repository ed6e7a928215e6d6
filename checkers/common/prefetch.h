// The operations of one key are scattered over the history, and each is a chain of pointers. A loop over them would
// wait for one cache miss after another.
#pragma once

#include "checkers/operations.h"

namespace checkers {

// Call this at the start of each turn of a loop over `key.operations`, with the turn's index. It loads the operations
// ahead into the cache: the nearer an operation is, the further along its chain of pointers.
[[gnu::always_inline]] inline void prefetch_ahead(const KeyOperations& key, size_t index) {
  const auto each_event = [&](size_t ahead, auto load) {
    if (index + ahead >= key.operations.size()) return;
    const Operation& operation = *key.operations[index + ahead];
    load(*operation.invocation);
    if (operation.completion != nullptr) load(*operation.completion);
  };
  const auto load_entries = [](const Map& map) {
    for (const auto& entry : map) __builtin_prefetch(&entry.second);
  };
  if (index + 16 < key.operations.size()) __builtin_prefetch(key.operations[index + 16]);
  each_event(12, [](const Event& event) {
    __builtin_prefetch(&event.f);
    __builtin_prefetch(&event.fields);
  });
  each_event(8, [](const Event& event) {
    __builtin_prefetch(&event.value.map());
    __builtin_prefetch(&event.fields.map());
  });
  each_event(4, [&](const Event& event) {
    load_entries(event.value.map());
    load_entries(event.fields.map());
  });
}

}  // namespace checkers
