#include "lab/program/handout.h"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>

#include "harness/systems/all.h"
#include "harness/systems/program/replaced.h"
#include "lab/program/bundle.h"
#include "lab/program/code.h"
#include "lab/program/copies.h"
#include "lab/program/pages.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// The pages of docs/ that students get. The exercises need no others.
constexpr const char* kManuals[] = {"reference/files.md", "guides/fuzzing.md"};

constexpr const char* kTopReadme = R"(# The Dynamo lab

Exercises about the promises of a replicated store, and the program `harness` that checks your answers. There is nothing to
build or to install: `bin/` has the program, for Linux on {machine}. On Windows use WSL 2, on a Mac a virtual machine or your
teacher's image. In this folder:

```sh
chmod +x bin/* program/*                          # some ways of copying a folder lose this
export PATH="$PWD/bin:$PATH"                      # once in each terminal
harness lab list
harness lab start 4
```

Then read [lab/README.md](lab/README.md). You need the language that you write in: `python3`, `node`, `go`, or `g++` with the
header `nlohmann/json.hpp`. On Debian and Ubuntu these are the packages python3, nodejs, golang-go, g++ and nlohmann-json3-dev.
From exercise 15 on, the checks themselves need `python3`.

`program/lib` and `program/system` hold unchanged libraries of the teacher's machine, each under its own licence.
)";

constexpr const char* kSetup = R"(#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image. Add the packages of further languages here.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install --yes --no-install-recommends {packages}
cd /autograder/source
chmod a+rx bin/* program/*
chmod go-rwx .  # it holds the hidden seed
bin/harness lab list --lab lab
)";

constexpr const char* kRunAutograder = R"(#!/usr/bin/env bash
# Gradescope runs this for each submission. results.json is valid at every moment, whatever ends this script.
cd /autograder || exit
mkdir -p results submission
chmod go-rwx source submission results
echo '{{"score": 0, "output": "The grader did not finish. Submit again; if this stays, tell your teacher."}}' >results/results.json
timeout --kill-after 10 570 source/bin/harness lab autograde {exercise} submission --lab source/lab \
  --seed-file source/seed --visibility {visibility} >results/new.json && mv results/new.json results/results.json
exit 0
)";

// Adds everything in `folder` that students may see to the bundle, under the path `place`.
std::expected<void, std::string> add_for_students(Bundle& bundle, const fs::path& place, const fs::path& folder) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error); !error && entry != fs::directory_iterator();
       entry.increment(error)) {
    const fs::path name = entry->path().filename();
    if (!is_for_students(name)) continue;
    auto added = entry->is_directory(error) ? add_for_students(bundle, place / name, *entry)
                                            : add_file(bundle, place / name, *entry);
    if (!added) return added;
  }
  if (error) return std::unexpected(fmt::format("{}: {}", folder.string(), error.message()));
  return {};
}

std::string packages_for(const Exercise& exercise) {
  if (exercise.personal()) return "unzip";
  return exercise.kind == "plugin" ? "unzip g++" : "unzip g++ nlohmann-json3-dev python3 nodejs golang-go";
}

void remove_folder(Bundle& bundle, const fs::path& folder) {
  const std::string prefix = folder / "";
  std::erase_if(bundle, [&prefix](const auto& file) { return file.first.starts_with(prefix); });
}

// Completes the exercises in the bundle with their starters, and removes what is not handed out yet.
std::expected<Export, std::string> choose_exercises(Bundle& bundle, const std::vector<Exercise>& all,
                                                    const std::vector<int>& through) {
  std::vector<Exercise> reached;
  for (const int number : through) {
    const auto found = std::ranges::find(all, number, &Exercise::number);
    if (found == all.end()) return std::unexpected(fmt::format("--through {0}: there is no exercise {0}", number));
    reached.push_back(*found);
  }
  Export result;
  for (const Exercise& exercise : all) {
    const fs::path place = fs::path("lab") / exercise.name();
    if (!through.empty() && exercise.number > std::ranges::max(through)) {
      remove_folder(bundle, place);
      continue;
    }
    std::set<int> solved;
    for (const Exercise& each : all) {
      if (exercise.builds_on(each)) solved.insert(each.number);
    }
    const auto is_there = [&](const Exercise& each) {
      return each.number == exercise.number || each.builds_on(exercise);
    };
    if (!solved.empty() && !through.empty() && std::ranges::none_of(reached, is_there)) {
      remove_folder(bundle, place / "start");
      result.withheld.insert(exercise.number);
      continue;
    }
    if (auto added = add_derived_starters(bundle, exercise); !added) return std::unexpected(added.error());
    result.solved.merge(solved);
  }
  return result;
}

}  // namespace

std::expected<Export, std::string> export_lab(const fs::path& lab, const std::vector<int>& through,
                                              const fs::path& folder) {
  std::error_code error;
  if (fs::exists(folder, error) && !fs::is_empty(folder, error)) {
    return std::unexpected(fmt::format("{}: the folder is not empty", folder.string()));
  }
  Bundle bundle;
  auto result = add_for_students(bundle, "lab", lab)
                    .and_then([&] { return read_exercises(lab); })
                    .and_then([&](const std::vector<Exercise>& all) { return choose_exercises(bundle, all, through); });
  if (!result) return result;
  remove_folder(bundle, "lab/program");  // our own sources
  for (const char* manual : kManuals) {  // a teacher's own lab may come without these manuals
    (void)add_file(bundle, fs::path("docs") / manual, lab / "../docs" / manual);
  }
  (void)add_for_students(bundle, "share/dynamocs/targets/couchdb", target_file_of("couchdb").parent_path());
  for (auto& [name, text] : bundle) {
    if (!name.ends_with(".md")) continue;
    text = without_dead_links(text, fs::path(name).parent_path(), bundle);
    text = replaced(replaced(text, "bin/harness", "harness"), "bin/bench", "harness bench");
  }
  utsname system{};
  ::uname(&system);
  bundle["README.md"] = fmt::format(fmt::runtime(kTopReadme), fmt::arg("machine", system.machine));
  return add_this_program(bundle).and_then([&] { return write_folder(bundle, folder); }).and_then([&] {
    return result;
  });
}

std::expected<void, std::string> write_autograder(const Exercise& exercise, const Autograder& settings,
                                                  const fs::path& zip) {
  Bundle bundle{
      {"setup.sh", fmt::format(fmt::runtime(kSetup), fmt::arg("packages", packages_for(exercise)))},
      {"run_autograder", fmt::format(fmt::runtime(kRunAutograder), fmt::arg("exercise", exercise.number),
                                     fmt::arg("visibility", settings.visibility))},
      {"seed", fmt::format("{}\n", settings.seed)},
  };
  for (const Step& step : exercise.steps) {
    for (const std::string& earlier : step.repeats) {
      const fs::path file = fs::path(earlier) / "exercise.toml";
      if (auto added = add_file(bundle, "lab" / file, exercise.folder.parent_path() / file); !added) return added;
    }
  }
  return add_for_students(bundle, fs::path("lab") / exercise.name(), exercise.folder)
      .and_then([&] { return add_derived_starters(bundle, exercise); })
      .transform([&] { add_originals(bundle, exercise); })
      .and_then([&] { return add_this_program(bundle); })
      .transform([&] { bundle.erase("program/harness-bench"); })
      .and_then([&] { return write_zip(bundle, zip); });
}

}  // namespace harness::lab
