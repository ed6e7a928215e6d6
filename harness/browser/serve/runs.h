// Gives access to the runs that are saved in an output folder (the "store"). Listing the runs reads only directories. A
// run's files are read when that run is first requested.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/value.h"

namespace harness {

class Runs {
 public:
  explicit Runs(std::filesystem::path store) : store_(std::move(store)) {}

  // Returns the folders of the saved runs, newest first. An example is "cart-partition/20261122T151033.042Z".
  // A search is listed by the runs of its findings, such as "fuzz/20261122T151033.042Z/cart-lost-addition".
  std::vector<std::string> list() const;
  // Describes a run as a map {run, workload, nemesis, seed, system, mode, world, nodes, bug, verdict, broke,
  // operations, report}. `verdict` is null until the run has ended; `report` says whether there is a report.html.
  const checkers::Value& about(const std::string& run);
  // Lists the run's files as [{name, bytes}], sorted by name. The nodes' data is left out.
  checkers::List files(const std::string& run) const;

  struct File {
    int fd = -1;  // the open file, which the caller must close
    int64_t size = 0;
  };
  // Opens a regular file inside the folder of saved runs. A link that leads out of that folder is refused.
  tl::expected<File, std::string> open(const std::string& name) const;

 private:
  bool holds(const std::filesystem::path& path) const;

  std::filesystem::path store_;
  std::map<std::string, checkers::Value> known_;
};

}  // namespace harness
