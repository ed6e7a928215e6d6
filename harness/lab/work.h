// What a student works in, and hands in: a folder with his program, and lab.toml that says how it is built and run.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>

#include "harness/lab/exercise.h"

namespace harness::lab {

struct Work {
  static constexpr const char* kFile = "lab.toml";

  std::filesystem::path folder;
  int exercise = 0;
  std::string build;    // a command for the shell, run in the folder; empty: nothing is built
  std::string program;  // relative to the folder
  std::string lab;      // where the exercise is described
  std::string student;  // whose: some exercises are different for each
};

// Error: there is no lab.toml, or what is wrong with it, by line.
tl::expected<Work, std::string> read_work(const std::filesystem::path& folder);

// A new work folder, `folder`/NN-name: the skeleton, the student's page, a file for the prediction. Never one that is
// there. Error: why not, with the languages that there are.
tl::expected<std::filesystem::path, std::string> start_work(const Exercise& exercise, const std::string& language,
                                                            const std::string& student,
                                                            const std::filesystem::path& folder);

// What the student expected before he began; empty: nothing yet.
std::string read_prediction(const std::filesystem::path& folder);

}  // namespace harness::lab
