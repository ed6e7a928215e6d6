// What becomes of the data on a disk that turns out to be an old image of itself (reconfiguration/introductions.h).
//
// The node lacks what it has acknowledged since, so it is filled again like one whose disk was lost. What it does hold
// stays, and is merged like anything else. Only if deletions may have been forgotten since the image was made is that
// dangerous: a deleted key would come back everywhere. Then all of it is set aside until the node is filled. If others
// that have all their data filled it, it holds again whatever was acknowledged, and the rest goes. If these have lost
// theirs too, what was set aside may be all that there is, and comes back.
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

  // When what the disk held at the start was written, by the wall clock in ms, to within a change or a second.
  void found(uint64_t written_ms) { written_ms_ = written_ms; }
  // From storage: what was set aside before.
  void load(const std::string& key, std::string value);

  void begin(Turn& turn);  // of a disk that was not empty
  void recognise(Turn& turn);

  static constexpr const char* kAsideKey = "~aside:";  // and a storage key, in Table::kState

 private:
  void set_aside(Turn& turn, const std::string& storage_key, const Record& record);
  void end(Turn& turn, bool others_were_whole);

  Replica& replica_;
  Recovery& recovery_;
  uint64_t written_ms_ = 0;
  std::map<std::string, std::string> aside_;  // by storage key, encoded
};

}  // namespace node
