// Handles the data on a disk that turns out to be an old image, such as a restored backup
// (reconfiguration/introductions.h).
//
// The image lacks writes that the node acknowledged later, so the node recovers as if it had lost its disk. Usually it
// keeps the old records, and merges them like any others.
//
// If tombstones may have been erased since the image was made, an old record could resurrect a deleted key. In that
// case the node sets all its records and hints aside until recovery ends. It then discards them if it recovered from
// enough replicas that had all their data. Otherwise it merges them back, because they may be the only copy left.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "node/reconfiguration/transfer.h"

namespace node {

class OldImage {
 public:
  OldImage(Replica& replica, Transfer& transfer);

  // Remembers the wall clock time, in ms, of the last disk write before this start. The time is accurate to about a
  // second.
  void found(uint64_t written_ms) { written_ms_ = written_ms; }
  // Loads a record of an old disk image. Before its restart, the node had set the record aside until recovery ends.
  void load(const std::string& key, std::string value);

  void begin(Turn& turn);  // called at start-up if the disk was not empty
  void recognise(Turn& turn);

  static constexpr const char* kAsideKey = "~aside:";  // prefix of the set-aside records' keys in Table::kState

 private:
  void set_aside(Turn& turn, const std::string& storage_key, const Record& record);
  void end(Turn& turn, bool sources_were_complete);

  Replica& replica_;
  Transfer& transfer_;
  uint64_t written_ms_ = 0;
  std::map<std::string, std::string> aside_;  // storage key → encoded record
};

}  // namespace node
