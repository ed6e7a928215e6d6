// An exercise of the course lab. It is a folder with instructions, starter code (skeletons), and an exercise.toml that
// lists the graded steps. lab/teacher.md describes that file.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

namespace harness::lab {

// A run whose operations and faults a program of the exercise chooses (docs/guides/scenarios.md).
struct StepScenario {
  std::vector<std::string> flags;  // of `harness run`, with --scenario
  std::string tries;               // completes "This run tests"
  int seeds = 1;                   // with how many seeds it must happen for a grade; `lab check` needs one
};

// One graded step of an exercise: a property that a solution must have.
struct Step {
  std::string promise;
  int points = 0;
  int runs = 1;                    // how many test cases are tried: seeds, histories or cluster layouts
  int check_runs = 0;              // how many of them `lab check` tries; 0: a fixed share
  std::vector<std::string> flags;  // further flags of the harness command that tests the step
  // Fixed fault schedules that run before the random search, to reveal mistakes that random runs seldom find. Only
  // exercises in which students write a node or a plug-in have them.
  std::vector<std::string> schedules;
  std::vector<StepScenario> scenarios;  // they run after the schedules
  // The NN-names of earlier exercises. read_exercises() appends their schedules and scenarios to this step's.
  std::vector<std::string> repeats;
  std::string checker;  // an additional checker for the runs of `schedules`
  std::string cost;     // if set, the step measures this cost of the plug-in (see all_costs()) instead of fuzzing
  int at_most = 0;      // the highest value of `cost` that passes
};

// The names of the plug-in roles, in the order of plugin::Role. A role says which component of the node a student's
// plug-in replaces.
inline const std::vector<std::string> kRoles = {"kRepair", "kJournal", "kHints", "kTrees", "kTombstones", "kTables"};

struct Exercise {
  int number = 0;
  std::filesystem::path folder;  // its name has the form NN-name
  std::string title;
  std::string promise;
  std::string paper;  // section of the Dynamo paper
  std::string hours;
  std::string kind;  // what students hand in, which decides how a step is tested (attempt.h)
  std::string role;  // the role that the student's plug-in must have: one of kRoles; empty: any
  std::string predict;
  std::vector<std::string> hints;
  // Of the run that the questions are about, with a choice at each {a|b} (answers.h); may be empty.
  std::string schedule;
  std::string essay;  // a file of the work folder that the teacher reads; may be empty
  // The NN-name of the exercise from whose solutions the starters are derived (stages.h); may be empty.
  std::string source;
  std::string invariants;  // the command for --invariants in all runs; may be empty
  std::string scenarios;   // the command to which each scenario appends its arguments; may be empty
  int check_seconds = 20;  // the time of `lab check` without --time
  int any_language = 0;    // the exercise that teaches the same in any language; 0: none
  std::vector<Step> steps;

  std::string name() const { return folder.filename().string(); }
  // True if each student gets a different task.
  bool personal() const { return kind == "answers" || kind == "schedules"; }
  // True if this exercise's starter is a solution of the other one.
  bool builds_on(const Exercise& other) const {
    return !source.empty() && source == other.source && number > other.number;
  }
  int points() const;                          // the points of all steps, plus one for prediction.txt
  std::vector<std::string> languages() const;  // the languages that have a skeleton
  // True if the starters come from `source`. A folder start/, as an export has, overrides it.
  bool derived() const;
  bool has_solutions() const;                     // false in an export
  std::filesystem::path starters_folder() const;  // start/, or the source's solutions/
};

// Finds the folder with the exercises. Uses `given` if it is not empty. Otherwise tries the working directory, its
// subfolder lab/, and the lab that was installed with this program.
std::expected<std::filesystem::path, std::string> find_lab(const std::string& given);

// All exercises of a lab, by number. The error names the file and the line.
std::expected<std::vector<Exercise>, std::string> read_exercises(const std::filesystem::path& lab);

}  // namespace harness::lab
