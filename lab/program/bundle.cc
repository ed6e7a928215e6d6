#include "lab/program/bundle.h"

#include <fmt/format.h>
#include <link.h>

#include <algorithm>
#include <boost/crc.hpp>
#include <cstring>
#include <fstream>
#include <sstream>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/session/results/store.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// The script that starts the bundled harness. It prefers the machine's own C and C++ libraries, because a student's
// plug-in that was compiled there may need newer versions than the bundle has.
constexpr const char* kLauncher = R"sh(#!/usr/bin/env bash
# Starts the harness in ../program: with this machine's C and C++ libraries, or with its own where those are too old.
self=$(readlink -f "$0")
program=${self%/*/*}/program
name=$self file=$program/harness
[[ ${1:-} == bench ]] && file+=-bench
[[ $(type -P harness) -ef $self ]] && name=harness
if LD_LIBRARY_PATH=$program/lib "$file" --version >/dev/null 2>&1; then
  LD_LIBRARY_PATH=$program/lib exec -a "$name" "$file" "$@"
fi
exec "$program/loader" --argv0 "$name" --library-path "$program/lib:$program/system" "$file" "$@"
)sh";

bool is_executable(const std::string& bytes) { return bytes.starts_with("#!") || bytes.starts_with(ELFMAG); }

// Removes the sections that the loader does not read. Debug symbols are most of the file.
void strip(std::string& elf) {
  if (!elf.starts_with(ELFMAG)) return;
  ElfW(Ehdr) header;
  std::memcpy(&header, elf.data(), sizeof header);
  size_t end = 0;
  for (size_t i = 0; i < header.e_phnum; ++i) {
    ElfW(Phdr) segment;
    std::memcpy(&segment, elf.data() + header.e_phoff + i * header.e_phentsize, sizeof segment);
    end = std::max<size_t>(end, segment.p_offset + segment.p_filesz);
  }
  header.e_shoff = header.e_shnum = header.e_shstrndx = 0;
  std::memcpy(elf.data(), &header, sizeof header);
  elf.resize(end);
}

std::vector<fs::path> loaded_libraries() {
  std::vector<fs::path> all;
  const auto note = [](dl_phdr_info* library, size_t, void* list) {
    if (library->dlpi_name[0] == '/') static_cast<std::vector<fs::path>*>(list)->emplace_back(library->dlpi_name);
    return 0;
  };
  ::dl_iterate_phdr(note, &all);
  return all;
}

std::string place_of_library(const std::string& name) {
  if (name.starts_with("ld-") || name == "loader") return "program/loader";
  for (const char* system : {"libc.", "libm.", "libdl.", "librt.", "libpthread.", "libgcc_s."}) {
    if (name.starts_with(system)) return "program/system/" + name;
  }
  return "program/lib/" + name;
}

uint32_t crc32_of(const std::string& bytes) {
  boost::crc_32_type crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return crc.checksum();
}

// Encodes each number in `size` bytes, little-endian.
std::string little_endian(int size, std::initializer_list<uint64_t> numbers) {
  std::string bytes;
  for (const uint64_t number : numbers) {
    for (int i = 0; i < size; ++i) bytes += static_cast<char>(number >> (8 * i));
  }
  return bytes;
}

}  // namespace

std::expected<void, std::string> add_file(Bundle& bundle, const std::string& name, const fs::path& file) {
  const std::ifstream in(file, std::ios::binary);
  if (!in) return errno_error(file.string());
  std::ostringstream bytes;
  bytes << in.rdbuf();
  bundle[name] = std::move(bytes).str();
  return {};
}

std::expected<void, std::string> add_this_program(Bundle& bundle) {
  bundle["bin/harness"] = kLauncher;
  std::error_code ignored;
  fs::path program = fs::read_symlink("/proc/self/exe", ignored);
  if (program.filename() == "loader") program.replace_filename("harness");  // in a bundle, exe is the dynamic loader
  if (auto added = add_file(bundle, "program/harness", program); !added) return added;
  strip(bundle["program/harness"]);
  // These may be missing, because no exercise needs them.
  for (const std::string other : {"dynamo-node", "harness-bench"}) {
    if (add_file(bundle, "program/" + other, program.parent_path() / other)) strip(bundle["program/" + other]);
  }
  for (const fs::path& library : loaded_libraries()) {
    if (auto added = add_file(bundle, place_of_library(library.filename()), library); !added) return added;
  }
  return {};
}

std::expected<void, std::string> write_folder(const Bundle& bundle, const fs::path& folder) {
  constexpr auto kExecute = fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec;
  for (const auto& [name, bytes] : bundle) {
    const fs::path file = folder / name;
    std::error_code ignored;  // an error is noticed later, when the file is written
    fs::create_directories(file.parent_path(), ignored);
    if (auto written = write_file(file, bytes); !written) return written;
    if (is_executable(bytes)) fs::permissions(file, kExecute, fs::perm_options::add, ignored);
  }
  return {};
}

std::expected<void, std::string> write_zip(const Bundle& bundle, const fs::path& file) {
  constexpr uint64_t kVersion = 10, kMadeOnUnix = 0x0300 | kVersion, kUtf8 = 0x0800, kFirstOf1980 = 0x21;
  std::string entries, directory;
  for (const auto& [name, bytes] : bundle) {
    const std::string common = little_endian(2, {kVersion, kUtf8, 0, 0, kFirstOf1980}) +
                               little_endian(4, {crc32_of(bytes), bytes.size(), bytes.size()}) +
                               little_endian(2, {name.size(), 0});
    const uint64_t mode = is_executable(bytes) ? 0100755 : 0100644;
    directory += fmt::format("PK\1\2{}{}{}{}{}", little_endian(2, {kMadeOnUnix}), common, little_endian(2, {0, 0, 0}),
                             little_endian(4, {mode << 16, entries.size()}), name);
    entries.append("PK\3\4").append(common).append(name).append(bytes);
  }
  const std::string end = "PK\5\6" + little_endian(2, {0, 0, bundle.size(), bundle.size()}) +
                          little_endian(4, {directory.size(), entries.size()}) + little_endian(2, {0});
  return write_file(file, entries + directory + end);
}

}  // namespace harness::lab
