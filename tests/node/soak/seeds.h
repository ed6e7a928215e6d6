// Reads a number from the environment. Soaks use DYNAMOCS_SEED=s to try only seed s, and DYNAMOCS_SEEDS=n to try n
// seeds.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace node::sim {

inline uint64_t from_environment(const char* name, uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

}  // namespace node::sim
