// Planted bugs (`--bug NAME`): each breaks one promise on purpose, so that a judge can be judged. bugs.cc says what
// they do; the places that do it ask TestHooks::planted().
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
  kServeUnsynced,
  kSkipSync,  // in runtime/write_ahead_log.cc, so only real nodes have it
  // Of storage in a Redis (runtime/redis_keeper.h).
  kTrustAnyRedis,
  kNoWriteBack,
  kSecondImage,
  kGiveUpEarly,
  kWaitForDead,
};

inline bool needs_redis(Bug bug) { return bug >= Bug::kTrustAnyRedis; }

struct BugName {
  Bug bug;
  std::string_view name;
  std::string_view what;
};
const std::vector<BugName>& all_bugs();

}  // namespace node
