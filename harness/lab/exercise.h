// An exercise of the course lab: a folder with a page for students, skeletons, and the steps by which it is graded.
// lab/teacher.md describes exercise.toml.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness::lab {

// A promise that a solution has to keep.
struct Step {
  std::string promise;
  int points = 0;
  int runs = 1;                    // seeds, or histories
  std::vector<std::string> flags;  // of the command that tries it
  // Of a node or a part: played before the search. They show the mistakes that a drawn run seldom meets.
  std::vector<std::string> schedules;
  std::string checker;  // judges these, beside the checkers of their workloads
  std::string cost;     // of a part, in place of the search: one of all_costs(), and its limit
  int at_most = 0;
};

// In the order of mend::Role.
inline const std::vector<std::string> kRoles = {"kRepair", "kJournal", "kHints", "kTrees", "kTombstones", "kTables"};

struct Exercise {
  int number = 0;
  std::filesystem::path folder;  // NN-name
  std::string title;
  std::string promise;
  std::string paper;  // section of the Dynamo paper
  std::string hours;
  std::string kind;  // what is handed in, and so how a step is tried (attempts.h)
  std::string role;  // of a part: one of kRoles; empty: any
  std::string predict;
  std::vector<std::string> hints;
  std::vector<Step> steps;

  std::string name() const { return folder.filename().string(); }
  bool personal() const { return kind == "answers" || kind == "schedules"; }  // another task for each student
  int points() const;                          // of all steps, and one for the prediction
  std::vector<std::string> languages() const;  // in which there is a skeleton
};

// The folder with the exercises: `given`; or the working directory or lab/ in it; or what belongs to this program.
tl::expected<std::filesystem::path, std::string> find_lab(const std::string& given);

// All exercises of a lab, by number. The error names the file and the line.
tl::expected<std::vector<Exercise>, std::string> read_exercises(const std::filesystem::path& lab);

}  // namespace harness::lab
