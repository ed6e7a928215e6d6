#include "harness/virtual_time/callers.h"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <fstream>
#include <string_view>
#include <vector>

#include "harness/virtual_time/symbols.h"

namespace harness::vtime {
namespace {

// A program or a library in the memory of a process.
struct LoadedFile {
  std::string path;
  Address begin = 0, end = 0;
};

std::vector<LoadedFile> loaded_files(pid_t process) {
  std::vector<LoadedFile> files;
  std::ifstream maps("/proc/" + std::to_string(process) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    uint64_t begin = 0, end = 0, offset = 0;
    const size_t path = line.find('/');
    if (path == std::string::npos || std::sscanf(line.c_str(), "%lx-%lx %*s %lx", &begin, &end, &offset) != 3) continue;
    if (files.empty() || files.back().path != line.substr(path)) files.push_back({line.substr(path), begin - offset});
    files.back().end = end;
  }
  return files;
}

bool is_standard_library(std::string_view path) {
  constexpr std::string_view kNames[] = {"libc.so", "libc-", "libpthread", "libstdc++", "libc++", "ld-", "memfd:vdso"};
  path.remove_prefix(path.rfind('/') + 1);
  return std::ranges::any_of(kNames, [path](std::string_view name) { return path.starts_with(name); });
}

// Joins the identifiers in a symbol of Rust, each of which follows its length. Other names stay as they are.
std::string without_rust_mangling(const std::string& symbol) {
  if (!symbol.starts_with("_R")) return symbol;
  std::string name;
  for (std::string_view rest = symbol; !rest.empty();) {
    size_t length = 0;
    const auto [after, error] = std::from_chars(rest.begin(), rest.end(), length);
    if (error == std::errc()) {
      rest = {after, rest.end()};
      if (rest.starts_with('_')) rest.remove_prefix(1);
      if (length > 0) name.append(name.empty() ? "" : "::").append(rest.substr(0, length));
    } else {
      const bool begins_number = rest.front() == 's' || rest.front() == 'B';  // of a hash or a reference, up to a _
      length = begins_number && rest.contains('_') ? rest.find('_') + 1 : 1;
    }
    rest.remove_prefix(std::min(length, rest.size()));
  }
  return name;
}

bool is_standard_function(std::string_view function) {
  constexpr std::string_view kPrefixes[] = {
      "std::",    "<std::", "<&std::", "core::", "<core::", "__gthread", "runtime", "internal/",
      "syscall.", "os.",    "net.",    "time.",  "bufio.",  "io.",       "fmt."};
  return std::ranges::any_of(kPrefixes, [function](std::string_view prefix) { return function.starts_with(prefix); });
}

}  // namespace

std::string Callers::own_function(const Tracee& tracee, Frame frame) {
  constexpr int kMaxFrames = 24;
  const std::vector<LoadedFile> files = loaded_files(tracee.id());
  std::string innermost;
  for (int depth = 0; depth < kMaxFrames; ++depth) {
    const Address code = frame.code - 1;  // within the instruction that made the call
    const auto file =
        std::ranges::find_if(files, [code](const auto& each) { return each.begin <= code && code < each.end; });
    if (file == files.end()) break;
    if (!is_standard_library(file->path)) {
      const auto [known, is_new] = functions_.try_emplace({file->path, code - file->begin});
      if (is_new) known->second = without_rust_mangling(code_at(tracee.id(), code).function);
      if (!is_standard_function(known->second)) return known->second;
      if (innermost.empty()) innermost = known->second;
    }
    frame = frame.caller(tracee, file->begin);
  }
  return innermost;
}

}  // namespace harness::vtime
