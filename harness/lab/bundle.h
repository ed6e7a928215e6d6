// A set of files in memory, to be written as a folder or a zip archive for another machine.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <tl/expected.hpp>

namespace harness::lab {

// The contents of each file by its relative path. Programs, and scripts that begin with "#!", are written as
// executable.
using Bundle = std::map<std::string, std::string>;

tl::expected<void, std::string> add_file(Bundle& bundle, const std::string& name, const std::filesystem::path& file);

// Adds this program and the libraries that it has loaded to program/, and adds the script bin/harness that starts the
// program. The bundled program runs on any Linux with the same kind of processor.
tl::expected<void, std::string> add_this_program(Bundle& bundle);

tl::expected<void, std::string> write_folder(const Bundle& bundle, const std::filesystem::path& folder);
tl::expected<void, std::string> write_zip(const Bundle& bundle, const std::filesystem::path& file);  // not compressed

}  // namespace harness::lab
