#include "tests/architecture/includes.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <optional>
#include <sstream>
#include <string_view>

namespace architecture {
namespace {

namespace fs = std::filesystem;

// A top-level folder, and the other top-level folders that its files may include.
struct Folder {
  std::string_view name;
  std::vector<std::string_view> may_include;
  bool layered = false;  // true if layers.txt has a section for this folder
};
const std::vector<Folder>& folders() {
  static const std::vector<Folder> kFolders = {
      {"node", {"node"}, true},
      {"checkers", {"checkers"}, true},
      {"workloads", {"workloads", "checkers"}},
      {"nemesis", {"nemesis", "workloads", "checkers"}},
      {"harness", {"harness", "nemesis", "workloads", "checkers", "node"}, true},
  };
  return kFolders;
}

// One entry of layers.txt.
struct Part {
  std::string name;  // a path, relative to the repository's root
  int layer = 0;
};

std::vector<Part> read_parts() {
  std::vector<Part> parts;
  std::ifstream file(fs::path(SOURCE_ROOT) / "tests/architecture/layers.txt");
  std::string section;
  int layer = 0;
  for (std::string line; std::getline(file, line); ++layer) {
    if (line.empty() || line[0] == '#') continue;
    if (line[0] == '[') {
      section = line.substr(1, line.size() - 2) + "/";
      continue;
    }
    std::istringstream names(line);
    for (std::string name; names >> name;) parts.push_back({name == "/" ? section : section + name, layer});
  }
  return parts;
}

struct Include {
  std::string file;  // a path, relative to the repository's root
  int line = 0;
  std::string header;
  bool quoted = false;
};

bool starts_with(std::string_view text, std::string_view start) { return text.substr(0, start.size()) == start; }

std::string_view folder_of(std::string_view path) { return path.substr(0, path.find('/')); }

// Returns the entry of layers.txt for the file at `path`, or else the entry for the file's folder. Returns null if
// there is neither.
const Part* part_of(std::string_view path) {
  static const std::vector<Part> kParts = read_parts();
  for (const std::string_view name : {path.substr(0, path.rfind('.')), path.substr(0, path.rfind('/') + 1)}) {
    const auto part =
        std::find_if(kParts.begin(), kParts.end(), [name](const Part& each) { return each.name == name; });
    if (part != kParts.end()) return &*part;
  }
  return nullptr;
}

// Returns whether `header` is in `names`. A name that ends in '/' matches all headers of that directory.
template <size_t size>
bool contains(const std::array<std::string_view, size>& names, std::string_view header) {
  return std::any_of(names.begin(), names.end(), [header](std::string_view name) {
    return name.back() == '/' ? starts_with(header, name) : header == name;
  });
}

// Libraries for sockets, event loops and databases. Only code that does I/O may use them, because all other code must
// be able to run in a simulator.
constexpr std::array<std::string_view, 6> kIoLibraries = {"event2/", "event.h",  "evhttp.h",
                                                          "evdns.h", "hiredis/", "lmdb.h"};
bool may_do_io(std::string_view file) {
  return starts_with(file, "harness/") || starts_with(file, "node/runtime/") || starts_with(file, "node/main.");
}

// Standard headers that the node's core must not use, because they would make it nondeterministic. <chrono> is allowed,
// because the core needs durations. Reading a clock is caught by symbols_test.cc instead.
constexpr std::array<std::string_view, 20> kOutsideWorld = {
    "thread", "mutex",  "shared_mutex", "condition_variable", "future",  "random",  "iostream", "fstream", "filesystem",
    "ctime",  "time.h", "unistd.h",     "pthread.h",          "fcntl.h", "netdb.h", "poll.h",   "sys/",    "netinet/",
    "arpa/",  "spawn.h"};
bool is_core(std::string_view file) { return starts_with(file, "node/") && !may_do_io(file); }

std::string strip_suffix(std::string_view name) {
  return std::string(name.back() == '/' ? name.substr(0, name.size() - 1) : name);
}

// Returns why this include is forbidden, or an empty string if it is allowed.
std::string objection(const fs::path& root, const Include& include) {
  const std::string_view file = include.file;
  const std::string_view header = include.header;
  if (contains(kIoLibraries, header) && !may_do_io(file)) return "only node/runtime and harness do I/O";
  if (is_core(file) && contains(kOutsideWorld, header))
    return "the core of the node reads no clock, draws nothing, opens nothing";
  if (!include.quoted) return {};

  if (!fs::exists(root / include.header)) return "not a path from the top of the tree";
  const auto from = std::find_if(folders().begin(), folders().end(),
                                 [&](const Folder& folder) { return folder.name == folder_of(file); });
  const auto& allowed = from->may_include;
  if (std::find(allowed.begin(), allowed.end(), folder_of(header)) == allowed.end()) {
    return std::string(from->name) + " may not include " + std::string(folder_of(header));
  }
  if (!from->layered || from->name != folder_of(header)) return {};

  const Part* part = part_of(file);
  const Part* other = part_of(header);
  if (part == nullptr) return include.file + " belongs to no part in tests/architecture/layers.txt";
  if (other == nullptr) return include.header + " belongs to no part in tests/architecture/layers.txt";
  if (part == other || other->layer < part->layer) return {};
  return strip_suffix(part->name) + " may not include " + strip_suffix(other->name);
}

std::vector<fs::path> sources(const fs::path& root) {
  std::vector<fs::path> found;
  for (const Folder& folder : folders()) {
    if (!fs::exists(root / folder.name)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(root / folder.name)) {
      const std::string extension = entry.path().extension().string();
      if (entry.is_regular_file() && (extension == ".h" || extension == ".cc")) found.push_back(entry.path());
    }
  }
  std::sort(found.begin(), found.end());
  return found;
}

// Returns the header that an #include line names, with its brackets or quotes. Returns nullopt for any other line.
std::optional<std::string> included(std::string_view line) {
  const auto skip = [&line](std::string_view word) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    const bool there = starts_with(line, word);
    if (there) line.remove_prefix(word.size());
    return there;
  };
  if (!skip("#") || !skip("include") || !skip("")) return std::nullopt;
  const size_t end = line.find_first_of(">\"", 1);
  if (line.empty() || end == std::string_view::npos || (line[0] != '<' && line[0] != '"')) return std::nullopt;
  return std::string(line.substr(0, end + 1));
}

std::vector<Include> includes_of(const fs::path& root, const fs::path& path) {
  std::vector<Include> found;
  std::ifstream in(path);
  std::string text;
  for (int line = 1; std::getline(in, text); ++line) {
    const std::optional<std::string> name = included(text);
    if (!name) continue;
    found.push_back(
        {path.lexically_relative(root).string(), line, name->substr(1, name->size() - 2), name->front() == '"'});
  }
  return found;
}

}  // namespace

std::vector<std::string> forbidden_includes(const fs::path& root) {
  std::vector<std::string> violations;
  for (const fs::path& path : sources(root)) {
    for (const Include& include : includes_of(root, path)) {
      const std::string why = objection(root, include);
      if (why.empty()) continue;
      violations.push_back(include.file + ":" + std::to_string(include.line) + " includes " + include.header + ": " +
                           why);
    }
  }
  return violations;
}

Extent extent_of_includes(const fs::path& root) {
  Extent extent;
  for (const fs::path& path : sources(root)) {
    ++extent.files;
    extent.includes += static_cast<int>(includes_of(root, path).size());
  }
  return extent;
}

}  // namespace architecture
