#include "harness/browser/serve/runs.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <system_error>

#include "checkers/explain.h"
#include "checkers/formats/json.h"
#include "harness/base/system_calls.h"
#include "harness/report/story/subject.h"

namespace harness {

namespace fs = std::filesystem;
using checkers::List;
using checkers::Map;
using checkers::Value;

namespace {

constexpr size_t kMostFiles = 500;

std::string time_of(const std::string& run) { return run.substr(run.find('/') + 1); }

// Lists the subfolders of `in`. Symbolic links such as `latest` are skipped, so that no folder is listed twice.
std::vector<fs::directory_entry> folders(const fs::path& in) {
  std::vector<fs::directory_entry> found;
  std::error_code error;
  for (fs::directory_iterator entry(in, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->is_directory(error) && !entry->is_symlink(error)) found.push_back(*entry);
  }
  return found;
}

// Returns null if the file is missing or broken.
Value first_record_of(const fs::path& history) {
  std::string text;
  std::getline(std::ifstream(history, std::ios::binary), text);
  return checkers::parse_json(text).value_or(Value());
}

// A field as text for people. A list becomes its elements with commas between them.
std::string text_of(const Value& from, const char* name) {
  const auto plain = [](const Value& value) { return value.is_string() ? value.string() : checkers::to_json(value); };
  const Value& field = from[name];
  if (!field.is_list()) return field.is_null() ? "" : plain(field);
  std::string words;
  for (const Value& word : field.list()) words += (words.empty() ? "" : ", ") + plain(word);
  return words;
}

// Describes how a run's system under test was configured. For the built-in Dynamo, this gives the quorums. For other
// systems, it gives the consistency level that they claim. There is no such description for Maelstrom nodes.
std::string mode_of(const Value& test) {
  const std::string mode = text_of(test, "mode");
  std::string isolation = text_of(test, "isolation");
  const std::string system = text_of(test, "system"), merge = text_of(test, "merge");
  if (!isolation.empty()) return isolation;
  if (mode == "lin") return "linearizable";
  if (mode.empty() || system == "maelstrom") return "";
  if (system != "dynamo") return test["guarantees"].is_null() ? "eventual" : text_of(test["guarantees"], "order");
  return fmt::format("{}, N={} R={} W={}{}", mode, text_of(test, "replicas"), text_of(test, "read_quorum"),
                     text_of(test, "write_quorum"), merge.empty() || merge == "observed-remove" ? "" : ", " + merge);
}

std::string world_of(const Value& run) {
  const std::string hosts = text_of(run, "hosts");
  return hosts.empty() ? "" : hosts.find("virtual time") != std::string::npos ? "simulated" : "real";
}

// Names each checker that found a violation, with its first anomaly: "cart: lost addition".
std::string what_broke(const Value& results) {
  std::vector<std::string> broken;
  for (const Value& result : results["results"].list()) {
    const List& witnesses = result["witnesses"].list();
    if (result["verdict"].string() != "invalid") continue;
    broken.push_back(text_of(result, "checker") + (witnesses.empty() ? "" : ": " + text_of(witnesses[0], "anomaly")));
  }
  return checkers::join(broken, "; ");
}

}  // namespace

std::vector<std::string> Runs::list() const {
  std::vector<std::string> runs;
  for (const auto& kind : folders(store_)) {
    std::error_code ignored;  // only searches and other things that are no runs have a link of their own
    const bool of_searches = fs::is_symlink(store_ / ("latest-" + kind.path().filename().string()), ignored);
    for (const auto& run : folders(kind)) {
      const fs::path name = kind.path().filename() / run.path().filename();
      if (!of_searches) {
        runs.push_back(name);
        continue;
      }
      for (const fs::path& finding : findings_in(run)) runs.push_back(name / finding.filename());
    }
  }
  std::sort(runs.begin(), runs.end(), [](const std::string& a, const std::string& b) {
    return std::pair(time_of(a), a) > std::pair(time_of(b), b);
  });
  return runs;
}

const Value& Runs::about(const std::string& run) {
  const auto known = known_.find(run);
  if (known != known_.end() && !known->second["verdict"].is_null()) return known->second;
  const Value test = first_record_of(store_ / run / "history.jsonl");
  const Value results = recorded_results(store_ / run);
  const std::string verdict = text_of(results, "verdict");
  const Value& of_run = results["run"];
  std::error_code error;
  return known_[run] = Map{{"run", run},
                           {"workload", text_of(test, "workload")},
                           {"nemesis", text_of(test, "nemesis")},
                           {"seed", text_of(test, "seed")},
                           {"system", text_of(test, "system")},
                           {"mode", mode_of(test)},
                           {"world", world_of(of_run)},
                           {"bug", text_of(test, "bug")},
                           {"nodes", static_cast<int64_t>(test["nodes"].list().size())},
                           {"verdict", verdict.empty() ? Value() : Value(verdict)},
                           {"broke", what_broke(results)},
                           {"operations", text_of(of_run, "operations")},
                           {"report", fs::is_regular_file(store_ / run / "report.html", error)}};
}

List Runs::files(const std::string& run) const {
  std::vector<std::pair<std::string, int64_t>> found;
  if (!holds(store_ / run)) return {};
  std::error_code error;
  for (const fs::path& folder : {fs::path(run), fs::path(run) / "nodes"}) {
    for (fs::directory_iterator entry(store_ / folder, error), end; !error && entry != end; entry.increment(error)) {
      std::error_code gone;
      const auto size = entry->is_regular_file(gone) ? entry->file_size(gone) : 0;
      if (entry->is_regular_file(gone) && found.size() < kMostFiles)
        found.emplace_back((folder / entry->path().filename()).lexically_relative(run), static_cast<int64_t>(size));
    }
  }
  std::sort(found.begin(), found.end());
  List files;
  for (const auto& [name, bytes] : found) files.emplace_back(Map{{"name", name}, {"bytes", bytes}});
  return files;
}

// True if the path is inside the folder of saved runs, after resolving all symbolic links.
bool Runs::holds(const fs::path& path) const {
  std::error_code error;
  const fs::path root = fs::canonical(store_, error);
  if (error) return false;
  const fs::path place = fs::canonical(path, error);
  return !error && std::mismatch(root.begin(), root.end(), place.begin(), place.end()).first == root.end();
}

tl::expected<Runs::File, std::string> Runs::open(const std::string& name) const {
  const auto missing = [&name] { return tl::unexpected(fmt::format("there is no file \"{}\" in the store", name)); };
  const fs::path relative(name);
  const bool climbs = std::find(relative.begin(), relative.end(), "..") != relative.end();
  if (climbs || relative.is_absolute() || name.find('\0') != std::string::npos || !holds(store_ / relative))
    return missing();
  // Without O_NONBLOCK, opening a named pipe would block.
  const int fd = ::open((store_ / relative).c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return errno_error("cannot read " + name);
  struct stat status {};
  if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode)) return File{fd, status.st_size};
  close(fd);
  return missing();
}

}  // namespace harness
