// The hooks of runtime/ and main.cc, and of the simulated worlds that stand in for them. hooks.h explains what a hook
// is.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/testing/bugs.h"

namespace node {

class RuntimeHooks {
 public:
  explicit RuntimeHooks(Bug bug = Bug::kNone) : bug_(bug) {}

  // Gives every incarnation of a node the same id, derived from its name.
  void reuse_actor(std::string_view name, std::array<uint64_t, 2>& incarnation) const {
    if (bug_ != Bug::kReuseActor) return;
    uint64_t of_name = 0;
    for (const char c : name) of_name = of_name * 257 + static_cast<unsigned char>(c);
    incarnation = {of_name, of_name};
  }

  // The same for a simulated node, whose id is derived from the number of its start.
  void reuse_actor(uint64_t& start) const {
    if (bug_ == Bug::kReuseActor) start = 1;
  }

  bool skips_sync() const { return bug_ == Bug::kSkipSync; }
  void ignore_checksum(bool& intact) const {
    if (bug_ == Bug::kServeDamaged) intact = true;
  }
  // Serves what a starting node finds on its simulated disk, although the previous process may not have synced it.
  bool skips_sync_at_start() const { return bug_ == Bug::kServeUnsynced; }

  // ---- Redis as storage
  // Accepts a Redis without reading its settings.
  bool takes_over_settings(std::string& durability) const {
    if (bug_ != Bug::kTrustAnyRedis) return false;
    durability = "whatever its settings are";
    return true;
  }
  // Writes nothing back, or writes all data although Redis still has most of it. `image` is a RedisImage.
  template <typename Image, typename Result>
  bool takes_over_write_back(Image& image, Result& result) const {
    if (bug_ == Bug::kSecondImage) result = image.write_image();
    return bug_ == Bug::kSecondImage || bug_ == Bug::kNoWriteBack;
  }
  // Treats a temporary refusal as a lasting failure.
  void give_up_early(bool refuses, bool& lasts) const {
    if (bug_ == Bug::kGiveUpEarly && refuses) lasts = true;
  }
  // Never regards a silent predecessor as dead.
  void wait_for_dead(bool& dead) const {
    if (bug_ == Bug::kWaitForDead) dead = false;
  }

 private:
  Bug bug_;
};

}  // namespace node
