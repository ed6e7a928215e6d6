// Commands whose end must not be ours.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>

#include "checkers/value.h"

namespace harness::lab {

constexpr size_t kMostText = 1u << 20;  // bytes that are read of an output or a file

using Deadline = std::chrono::steady_clock::time_point;

struct Finished {
  int exit_code = 0;
  std::string output;  // standard output
  std::string errors;  // standard error, or what ended it
  bool late = false;   // it was killed at the deadline
};

// `act` in a process of its own, which is given up at the deadline, or after two minutes of a processor. It has none of
// our files open, and nothing to read. What it has started ends with it.
Finished run_apart(const std::function<int()>& act, Deadline deadline = Deadline::max());

// A command for the shell, run apart and confined as programs are, but allowed to write to the sandbox's files. Empty
// if it went well; else what it said.
std::string run_in_shell(const std::string& command);

// The beginning of a text file, as UTF-8; empty if it cannot be read, or is a device or a pipe.
std::string text_of(const std::filesystem::path& file);

// Null where it is no JSON.
checkers::Value read_json(const std::string& text);

}  // namespace harness::lab
