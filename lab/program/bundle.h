// A set of files in memory, to be written as a folder or a zip archive for another machine.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <string>

namespace harness::lab {

// Maps each file's relative path to its contents. Programs and "#!" scripts are made executable when they are written.
using Bundle = std::map<std::string, std::string>;

std::expected<void, std::string> add_file(Bundle& bundle, const std::string& name, const std::filesystem::path& file);

// Adds the running executable and its shared libraries to the bundle's folder program/. Also adds the launcher script
// bin/harness. The result runs on any Linux with the same processor architecture.
std::expected<void, std::string> add_this_program(Bundle& bundle);

std::expected<void, std::string> write_folder(const Bundle& bundle, const std::filesystem::path& folder);
std::expected<void, std::string> write_zip(const Bundle& bundle, const std::filesystem::path& file);  // not compressed

}  // namespace harness::lab
