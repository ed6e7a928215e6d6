// The hooks of runtime/ and main.cc. hooks.h explains what a hook is.
#pragma once

#include <array>
#include <cstdint>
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

  bool skips_sync() const { return bug_ == Bug::kSkipSync; }

  // ---- Redis as storage
  bool trusts_any_redis() const { return bug_ == Bug::kTrustAnyRedis; }
  bool skips_write_back() const { return bug_ == Bug::kNoWriteBack; }
  bool writes_second_image() const { return bug_ == Bug::kSecondImage; }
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
