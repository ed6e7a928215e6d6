// Parses the reply to DEBUG DUMP, which lists a replica's data as JSON objects (docs/reference/files.md).
#pragma once

#include <expected>
#include <string>
#include <unordered_map>

#include "checkers/history.h"

namespace harness {

// Parses each distinct text only once, because most records are the same on all replicas and in successive dumps.
class DumpReader {
 public:
  // Call this before each round of dumping the replicas. Evicts from the cache all records that did not occur in the
  // previous round.
  void begin();
  // Parses one element of a dump, and adds it to `dump`. An element is a record, a hint (a record whose field `home`
  // names the intended replica), or a count of unsynced writes. The error names the missing field and quotes the start
  // of `json`.
  std::expected<void, std::string> add(const std::string& json, checkers::Dump& dump);

 private:
  // The parsed records of the current and of the previous round of dumps, keyed by their JSON text.
  std::unordered_map<std::string, checkers::Record> known_, known_before_;
};

}  // namespace harness
