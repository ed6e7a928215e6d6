#include "harness/hosts/ssh/shipping.h"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

namespace harness {
namespace {

// The characters that can delimit a path inside a command argument, such as a shell script or a list of paths.
constexpr char kAroundPaths[] = " \t\n\"'=,:;()<>|&";

bool separates_paths(char c) { return std::string_view(kAroundPaths).find(c) != std::string_view::npos; }

}  // namespace

Machine::Result<Machine::Words> Shipping::localize(Machine::Words argv) {
  const std::lock_guard lock(mutex_);
  for (std::string& word : argv) {
    if (const Status done = localize_word(word); !done) return std::unexpected(done.error());
  }
  return argv;
}

Status Shipping::localize_word(std::string& word) {
  for (size_t at = 0; at < word.size(); ++at) {
    const std::string path = at == 0 || separates_paths(word[at - 1]) ? named_path(word, at) : "";
    if (path.empty()) continue;
    if (Status shipped = ship(path); !shipped) return shipped;
    const std::string copy = copy_of(path);
    word.replace(at, path.size(), copy);
    at += copy.size() - 1;
  }
  return {};
}

// Returns the longest existing path that starts at word[at]. Only paths in or below roots_ count. Returns "" if there
// is none.
std::string Shipping::named_path(const std::string& word, size_t at) const {
  const std::string_view rest = std::string_view(word).substr(at);
  if (rest.starts_with(machine_.folder())) return "";
  for (const std::filesystem::path& root : roots_) {
    const size_t least = root.native().size();
    if (!rest.starts_with(root.native())) continue;
    for (size_t size = rest.size(); size >= least; --size) {
      const bool whole = (size == rest.size() || separates_paths(rest[size])) && (size == least || rest[least] == '/');
      std::error_code error;
      if (whole && std::filesystem::exists(rest.substr(0, size), error)) return std::string(rest.substr(0, size));
    }
  }
  return "";
}

std::string Shipping::copy_of(const std::filesystem::path& path) const {
  return machine_.folder() + "/files" + path.lexically_normal().string();
}

Status Shipping::ship(const std::filesystem::path& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return ship_file(path);
  if (shipped_.contains(path)) return {};
  std::vector<std::filesystem::path> files;
  uint64_t bytes = 0;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    std::error_code dangling;
    if (!entry->is_regular_file(dangling)) continue;
    files.push_back(entry->path());
    bytes += entry->file_size(dangling);
    if (files.size() > kMostFiles || bytes > kMostBytes) {
      return std::unexpected(fmt::format("the folder {} is too large to copy: the limit is {} files and {} MB",
                                         path.string(), kMostFiles, kMostBytes >> 20));
    }
  }
  if (error) return std::unexpected(fmt::format("reading {}: {}", path.string(), error.message()));
  for (const std::filesystem::path& file : files) {
    if (Status shipped = ship_file(file); !shipped) return shipped;
  }
  return machine_.run({"mkdir", "-p", copy_of(path)}).transform([&](const std::string&) { shipped_.insert(path); });
}

// Copies each file only once: overwriting it would fail if it is a program that is running.
Status Shipping::ship_file(const std::filesystem::path& file) {
  if (shipped_.contains(file.lexically_normal())) return {};
  if (std::error_code ignored; std::filesystem::is_other(file, ignored))
    return std::unexpected(file.string() + " cannot be copied: it is not a regular file");
  const std::ifstream in(file, std::ios::binary);
  if (!in) return errno_error(file.string() + " cannot be copied: it is not readable");
  std::ostringstream content;
  content << in.rdbuf();
  return machine_.put(copy_of(file), std::move(content).str(), access(file.c_str(), X_OK) == 0).transform([&] {
    shipped_.insert(file.lexically_normal());
  });
}

}  // namespace harness
