// A student's work folder. It holds the student's program, and a file lab.toml that says how to build and run it.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "lab/program/code.h"
#include "lab/program/exercise.h"

namespace harness::lab {

struct Work {
  static constexpr const char* kFile = "lab.toml";
  static constexpr const char* kPrediction = "prediction.txt";

  std::filesystem::path folder;
  int exercise = 0;
  std::string build;    // a command for the shell, run in the folder; empty: nothing is built
  std::string program;  // the path of the student's program, relative to the work folder
  std::string lab;      // the folder of the lab that the exercise comes from
  std::string student;  // the student's name; some exercises differ from student to student
};

// The error says that lab.toml is missing, or which of its lines is wrong.
std::expected<Work, std::string> read_work(const std::filesystem::path& folder);

// Creates the work folder `folder`/NN-name with the code, the instructions and prediction.txt. Returns an error
// if that folder exists.
std::expected<std::filesystem::path, std::string> start_work(const Exercise& exercise, Bundle code,
                                                             const std::string& student,
                                                             const std::filesystem::path& folder);

// The lines of a file that are neither empty nor comments, joined into one; "" if it has none, or is missing.
std::string read_answer(const std::filesystem::path& file);

}  // namespace harness::lab
