// Where runs are kept: store/<workload>-<nemesis>/<UTC time>/ with history.jsonl, history.edn, test.edn, schedule.txt,
// results.json, report.html and the nodes' logs; store/latest points to the newest.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Returns a name such as "counter-partition-kill".
std::string run_name(const std::string& workload, const std::vector<std::string>& nemeses);
// A time such as "20261122T151033.042Z". These texts sort in the order of time, and need no quotes in a shell.
std::string timestamp(std::chrono::system_clock::time_point when);

// Makes a new directory for a run, points `latest` to it, and returns its absolute path. An error names the directory
// and the reason.
std::expected<std::filesystem::path, std::string> create_run_directory(const std::filesystem::path& store,
                                                                       const std::string& name,
                                                                       std::chrono::system_clock::time_point when);

// The same for what is no run, such as a search. `latest-NAME` points to it, and `latest` only while there is no run.
std::expected<std::filesystem::path, std::string> create_other_directory(const std::filesystem::path& store,
                                                                         const std::string& name);

// Writes a whole file. The error names the file and the reason.
std::expected<void, std::string> write_file(const std::filesystem::path& file, std::string_view text);
// The same for a file that is too large to keep in memory. Each part costs a system call.
using WritePart = std::function<void(std::string_view)>;
std::expected<void, std::string> write_file_in_parts(const std::filesystem::path& file,
                                                     const std::function<void(const WritePart&)>& produce);

// Formats a path for display: relative to the working directory if that is shorter.
std::string shown(const std::filesystem::path& path);

}  // namespace harness
