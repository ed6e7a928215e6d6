// Limits what a submission can take from the grader: time, open files and output.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>

#include "harness/session/parallel/children.h"

namespace harness::lab {

constexpr size_t kMostText = 1u << 20;  // the most bytes that are read from an output or a file

using Deadline = std::chrono::steady_clock::time_point;

// Calls `act` in a child process, which is killed at the deadline or after two minutes of processor time. The child
// inherits no open files, and its standard input is empty. Its descendants are killed when it ends. If a signal ends
// it, `errors` is a sentence about that.
ChildResult run_with_limits(const std::function<int()>& act, Deadline deadline = Deadline::max(),
                            size_t max_bytes = 2 * kMostText);

// Runs a shell command with run_with_limits(). The command is confined like a submitted program, but may write inside
// the sandbox. Returns "" on success, and otherwise the command's output.
std::string run_in_shell(const std::string& command);

// The beginning of a text file, as UTF-8; empty if it cannot be read, or is a device or a pipe.
std::string text_of(const std::filesystem::path& file);

}  // namespace harness::lab
