// What the finding of a simulated store keeps for debugging: stack.txt, and nodes/files/ (docs/guides/debugging.md).
#pragma once

#include <filesystem>
#include <functional>

#include "harness/base/system_calls.h"
#include "harness/search/debug/failure_site.h"

namespace harness {

// Writes them into `directory`. `replay` must run the same schedule again. It is called at most once, and not at all if
// there is nothing to keep.
Status keep_post_mortem(const InspectedRun& run, const checkers::Witness& witness, const Traits& traits,
                        const std::function<void(servers::Inspector&)>& replay, const std::filesystem::path& directory);

void remove_post_mortem(const std::filesystem::path& directory);

}  // namespace harness
