// Gives access to the runs and searches in a results folder. Listing them reads only directories; the files of one are
// read when it is first requested.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "checkers/value.h"

namespace harness {

class Runs {
 public:
  explicit Runs(std::filesystem::path store) : store_(std::move(store)) {}

  // The folders of runs and searches, newest first: "cart-partition/20261122T151033.042Z", "fuzz/20261122T151002.511Z".
  std::vector<std::string> list() const;
  // The summary of one of these (summaries.h), with its folder in the field `run`.
  checkers::Value about(const std::string& run);
  // The details of a run or a finding, with its `files`. Null for a folder outside the results folder.
  checkers::Value details(const std::string& run) const;
  // Lists the run's files as [{name, bytes}], sorted by name. The nodes' data is left out.
  checkers::List files(const std::string& run) const;

  struct File {
    int fd = -1;  // the open file, which the caller must close
    int64_t size = 0;
  };
  // Opens a regular file inside the folder of saved runs. A link that leads out of that folder is refused.
  std::expected<File, std::string> open(const std::string& name) const;

 private:
  bool holds(const std::filesystem::path& path) const;

  std::filesystem::path store_;
  std::map<std::string, checkers::Value> ended_;  // the summaries of runs that have a verdict
};

}  // namespace harness
