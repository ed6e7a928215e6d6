// What remains of a program without its names, comments, literals and layout, and without the order of its statements.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <vector>

namespace harness::lab {

// A hash for each statement, sorted. One program has all statements of another if its fingerprint includes the other's.
using Fingerprint = std::vector<int64_t>;

// Adds the statements of a source file, whose extension names the language: .py, .js, .go, or any other for C++.
// Statements beyond kMaxStatements are left out.
inline constexpr size_t kMaxStatements = 100'000;
void add_statements(Fingerprint& fingerprint, const std::filesystem::path& file, std::string_view text);

}  // namespace harness::lab
