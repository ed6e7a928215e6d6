// Handles the data on a disk that turns out to be an old image, such as a restored backup
// (reconfiguration/introductions.h).
//
// The node lacks what it acknowledged after the image was made, so it recovers as if it had lost its disk. Usually it
// keeps the old records, and merges them like any others. But if tombstones may have been erased since the image was
// made, an old record could resurrect a deleted key. Then all records and hints are set aside until recovery ends. If
// the node recovered from complete replicas, it has every acknowledged write again, and discards what was set aside.
// Otherwise that data may be the only copy left, and is merged back.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "node/antientropy/recovery.h"
#include "node/replica/replica.h"

namespace node {

class OldImage {
 public:
  OldImage(Replica& replica, Recovery& recovery);

  // Records when the disk was last written before this start, by the wall clock in ms. Accurate to about a second.
  void found(uint64_t written_ms) { written_ms_ = written_ms; }
  // Loads a record that an earlier incarnation set aside.
  void load(const std::string& key, std::string value);

  void begin(Turn& turn);  // called at start-up if the disk was not empty
  void recognise(Turn& turn);

  static constexpr const char* kAsideKey = "~aside:";  // prefix of storage keys in Table::kState

 private:
  void set_aside(Turn& turn, const std::string& storage_key, const Record& record);
  void end(Turn& turn, bool sources_were_complete);

  Replica& replica_;
  Recovery& recovery_;
  uint64_t written_ms_ = 0;
  std::map<std::string, std::string> aside_;  // storage key → encoded record
};

}  // namespace node
