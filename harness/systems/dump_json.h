// The elements of DEBUG DUMP: JSON objects as docs/files.md describes them.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <unordered_map>

#include "checkers/history.h"

namespace harness {

// Parses each distinct text only once, because most records are the same on all replicas and in successive dumps.
class DumpReader {
 public:
  // Begins a new round of dumps, and forgets the texts that the previous round did not contain.
  void begin();
  // Parses one element of a dump and adds it to `dump`. An element is a record, a hint (a record with a `home`), or the
  // number of writes that are not on disk yet. The error names what is missing and shows the start of the text.
  tl::expected<void, std::string> add(const std::string& json, checkers::Dump& dump);

 private:
  // The parsed records of the current and of the previous round of dumps, keyed by their JSON text.
  std::unordered_map<std::string, checkers::Record> known_, known_before_;
};

}  // namespace harness
