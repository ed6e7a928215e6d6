// Before an overlay changes a file, it copies the file and the folders above it, with their owners. In the user
// namespace of an ordinary user that fails for every other owner or group. So the view (view.h) needs stand-ins for
// them, which belong to this user.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/hosts/guard/scope.h"

namespace harness {

// Returns what this user may write, although it or the folder above it belongs to another user or group. The search
// is bounded: it covers the folders GuardScope::used, and the top three levels of the machine.
std::vector<std::filesystem::path> find_writable_among_foreign(const GuardScope& scope);

}  // namespace harness
