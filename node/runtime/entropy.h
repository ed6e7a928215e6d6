// The node's only source of randomness, which is the kernel's random number generator.
#pragma once

#include <cstdint>

namespace node {

// Returns 64 random bits. Aborts the process if the kernel cannot supply them.
uint64_t random_bits();

}  // namespace node
