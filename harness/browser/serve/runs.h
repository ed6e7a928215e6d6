// The runs of a store, for who browses it: which there are by a look at folders alone, and what came of each when
// somebody wants to know, read once.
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

  // Their folders in the store, "cart-partition/20261122T151033.042Z", the newest first.
  std::vector<std::string> list() const;
  // {run, workload, nemesis, seed, system, nodes, bug, verdict, operations, report}; verdict: null while there is none;
  // report: is there a report.html.
  const checkers::Value& about(const std::string& run);
  // [{name, bytes}] of all that it left but the nodes' data, by name.
  checkers::List files(const std::string& run) const;

  struct File {
    int fd = -1;  // the caller closes it
    int64_t size = 0;
  };
  // Of a regular file inside the store, wherever links lead. The error is a sentence.
  tl::expected<File, std::string> open(const std::string& name) const;

 private:
  bool holds(const std::filesystem::path& path) const;

  std::filesystem::path store_;
  std::map<std::string, checkers::Value> known_;
};

}  // namespace harness
