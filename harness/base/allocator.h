#pragma once

namespace harness {

// Returns unused memory from the allocator to the system, so that the size of this process shows what it really holds.
void give_back_free_memory();

}  // namespace harness
