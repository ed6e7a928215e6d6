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
  int runs = 1;                    // how many seeds, histories or clusters are tried
  std::vector<std::string> flags;  // further flags of the harness command that tests the step
  // For a node or a part: fixed schedules that run before the search. They show mistakes that random runs seldom find.
  std::vector<std::string> schedules;
  std::string checker;  // an additional checker for the runs of `schedules`
  std::string cost;     // for a part: one of all_costs(), which is measured instead of a search
  int at_most = 0;      // the highest value of `cost` that passes
};

// The names of the roles that a part can have, in the order of mend::Role.
inline const std::vector<std::string> kRoles = {"kRepair", "kJournal", "kHints", "kTrees", "kTombstones", "kTables"};

struct Exercise {
  int number = 0;
  std::filesystem::path folder;  // its name has the form NN-name
  std::string title;
  std::string promise;
  std::string paper;  // section of the Dynamo paper
  std::string hours;
  std::string kind;  // what students hand in, which decides how a step is tested (attempt.h)
  std::string role;  // the role that a student's part must have: one of kRoles; empty: any
  std::string predict;
  std::vector<std::string> hints;
  std::vector<Step> steps;

  std::string name() const { return folder.filename().string(); }
  // True if each student gets a different task.
  bool personal() const { return kind == "answers" || kind == "schedules"; }
  int points() const;                          // the points of all steps, plus one for the prediction
  std::vector<std::string> languages() const;  // the languages that have a skeleton
};

// Finds the folder with the exercises: `given`; if that is empty, the working directory, lab/ in it, or the lab that
// was installed with this program.
tl::expected<std::filesystem::path, std::string> find_lab(const std::string& given);

// All exercises of a lab, by number. The error names the file and the line.
tl::expected<std::vector<Exercise>, std::string> read_exercises(const std::filesystem::path& lab);

}  // namespace harness::lab
