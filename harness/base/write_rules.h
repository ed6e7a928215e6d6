// Restricts where a program may write, by Landlock. That needs neither privileges nor namespaces. A forbidden write
// fails with EACCES. Modes, owners and times are not protected, nor is a file from truncate(2) before Linux 6.2.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

// Names the descriptor of the rules for a program that must mount something first, which Landlock would forbid.
inline constexpr char kWriteRulesVariable[] = "HARNESS_WRITE_RULES";

long landlock_version();  // less than 1 if the kernel has no Landlock
// The access rights of Landlock for reading, and all those for files that this kernel knows.
uint64_t rights_to_read();
uint64_t all_file_rights();
// Returns rules that forbid the rights `handled`, until allow_path() grants them. A missing path or a link gets no
// rule.
std::expected<Fd, std::string> make_landlock_rules(uint64_t handled);
void allow_path(const Fd& rules, const std::filesystem::path& path, uint64_t rights);

// Returns rules that allow writing only to `writable` and to harmless devices. Before Linux 5.19 they forbid every
// rename between two folders, so there they are refused for programs that `keep_data`.
std::expected<Fd, std::string> make_write_rules(const std::vector<std::filesystem::path>& writable, bool keep_data);

// Restricts this process and its descendants for good. A failure sets errno. It may follow vfork(2).
bool obey_landlock_rules(int rules);

}  // namespace harness
