// Bugs that can be switched on with `--bug NAME`. Each breaks one guarantee on purpose, to show that the checkers
// notice. bugs.cc describes the bugs. The hooks in this folder implement them (hooks.h); search it for a bug's name.
#pragma once

#include <string_view>
#include <vector>

namespace node {

enum class Bug {
  kNone,
  kAcknowledgeEarly,
  kRepairWithFirstReply,
  kNoAntiEntropy,
  kDoubleIncrement,
  kForgetHints,
  kPersistLate,
  kReuseActor,
  kReuseRequestIds,
  kShowEarly,
  kMisdeliverHints,
  kReapEarly,
  kSkipRange,
  kClockDecides,
  kStaleTable,
  kJoinLosesRange,
  kBeginEarly,
  kCountCopies,
  kRepeatIncrement,
  kDigestsCancel,
  kBuildOnDisk,
  kTrustOldDisk,
  kDeleteAlone,
  kExpireTombstones,
  kExpireHints,
  kServeUnsynced,  // only simulated nodes have this bug
  // Bugs of real files (runtime/write_ahead_log.h, runtime/checksums.h).
  kSkipSync,
  kServeDamaged,
  // Bugs of the Redis storage (runtime/redis_keeper.h).
  kTrustAnyRedis,
  kNoWriteBack,
  kSecondImage,
  kGiveUpEarly,
  kWaitForDead,
};

inline bool needs_real_files(Bug bug) { return bug == Bug::kSkipSync || bug == Bug::kServeDamaged; }
inline bool needs_redis(Bug bug) { return bug >= Bug::kTrustAnyRedis; }

struct BugName {
  Bug bug;
  std::string_view name;
  std::string_view what;
};
const std::vector<BugName>& all_bugs();

}  // namespace node
