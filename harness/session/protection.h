// How a session protects the machine's files from a store (harness/hosts/guard/), and how it reports that.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/systems/system.h"

namespace harness {

// Returns nothing for a store that may change everything, as the built-in store and Maelstrom's nodes may.
std::optional<GuardPlan> guard_plan(const System& system, const std::filesystem::path& results);

// Returns the line that warns of an unprotected run, or "" if `guard` works or is not wanted.
std::string unprotected_warning(const FileGuard& guard);
// The same before a search, whose runs print nothing. It tries to make a guard.
std::string unprotected_warning(const System& system);

std::string protection_note(const std::vector<ProtectedPath>& paths);  // for people; "" if there are none
// Adds the field `protected` to the object `run` of results.json, if there are any paths.
void add_protected(checkers::Value& run, const std::vector<ProtectedPath>& paths);

}  // namespace harness
