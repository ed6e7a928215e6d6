#include "lab/program/pages.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// [text](path#anchor)
struct PageLink {
  std::string text, path;
  std::string anchor;  // with its #, or empty
  std::string to(const std::string& other) const { return fmt::format("[{}]({}{})", text, other, anchor); }
  std::string unchanged() const { return to(path); }
};

// Replaces each link to another file by what `rewrite` returns for it.
std::string with_links(const std::string& page, const std::function<std::string(const PageLink&)>& rewrite) {
  std::string result;
  size_t done = 0;
  for (size_t middle = page.find("]("); middle != std::string::npos; middle = page.find("](", middle + 1)) {
    const size_t begin = page.rfind('[', middle), end = page.find(')', middle), hash = page.find_first_of("#)", middle);
    if (begin == std::string::npos || begin < done || end == std::string::npos) continue;
    const PageLink link{page.substr(begin + 1, middle - begin - 1), page.substr(middle + 2, hash - middle - 2),
                        page.substr(hash, end - hash)};
    if (link.path.empty() || link.path.find(':') != std::string::npos) continue;
    result += page.substr(done, begin - done) + rewrite(link);
    done = end + 1;
  }
  return result + page.substr(done);
}

bool has_file_or_folder(const Bundle& bundle, const fs::path& path) {
  const std::string folder = path / "";
  const auto inside = bundle.lower_bound(folder);
  return bundle.contains(path) || (inside != bundle.end() && inside->first.starts_with(folder));
}

}  // namespace

bool is_for_students(const fs::path& name) {
  constexpr std::string_view kForTeachers[] = {"solutions", "teacher.md", "Containerfile"};
  // A teacher's .git has the solutions, and so may an editor's backup.
  return std::ranges::count(kForTeachers, name.native()) == 0 && !name.native().starts_with('.') &&
         !name.native().ends_with('~');
}

std::string without_dead_links(const std::string& page, const fs::path& folder, const Bundle& bundle) {
  return with_links(page, [&](const PageLink& link) {
    const fs::path target = (folder / link.path).lexically_normal();
    if (has_file_or_folder(bundle, target)) return link.unchanged();
    // What is missing from the lab itself is not meant for students, or not yet.
    return target.native().starts_with("lab/") ? link.text : link.text + " (in the repository)";
  });
}

std::expected<void, std::string> add_instructions(Bundle& work, const Exercise& exercise) {
  constexpr const char* kReadme = "README.md";
  if (auto added = add_file(work, kReadme, exercise.folder / kReadme); !added) return added;
  const fs::path folder = fs::absolute(exercise.folder).lexically_normal(), top = folder.parent_path().parent_path();
  Bundle linked;  // by their paths below `top`
  work[kReadme] = with_links(work[kReadme], [&](const PageLink& link) {
    const fs::path file = (folder / link.path).lexically_normal(), name = file.lexically_relative(top);
    std::error_code ignored;
    if (work.contains(link.path) || !fs::exists(file, ignored)) return link.unchanged();  // it may be code, as f[i](x)
    const bool may_copy = fs::is_regular_file(file, ignored) && std::ranges::all_of(name, is_for_students) &&
                          std::ranges::count(name, "start") == 0;
    return may_copy && add_file(linked, name, file) ? link.to(".pages" / name) : link.text;
  });
  for (const auto& [name, text] : linked) {
    const fs::path place = fs::path(name).parent_path();
    const auto within_copies = [&](const PageLink& link) {
      return linked.contains((place / link.path).lexically_normal()) ? link.unchanged() : link.text;
    };
    work[".pages/" + name] = name.ends_with(".md") ? with_links(text, within_copies) : text;
  }
  return {};
}

}  // namespace harness::lab
