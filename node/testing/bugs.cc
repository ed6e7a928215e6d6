#include "node/testing/bugs.h"

namespace node {

const std::vector<BugName>& all_bugs() {
  static const std::vector<BugName> bugs = {
      {Bug::kAcknowledgeEarly, "acknowledge-early", "answers a write after its own copy, before W replicas have it"},
      {Bug::kRepairWithFirstReply, "repair-with-first-reply", "read repair takes the first reply for the truth"},
      {Bug::kNoAntiEntropy, "no-anti-entropy", "replicas that nobody reads stay behind"},
      {Bug::kDoubleIncrement, "double-increment", "applies an identified increment again when it is retried"},
      {Bug::kForgetHints, "forget-hints", "keeps hints in memory only: a restart loses them"},
      {Bug::kPersistLate, "persist-late", "acknowledges at once, writes to disk half a second later"},
      {Bug::kReuseActor, "reuse-actor", "its actor id is its name: after losing its disk it counts from one again"},
      {Bug::kReuseRequestIds, "reuse-request-ids",
       "numbers its requests from one again after a restart: late answers to its former life count"},
      {Bug::kShowEarly, "show-early", "shows readers what is not on its disk yet"},
      {Bug::kMisdeliverHints, "misdeliver-hints", "hands a hint to another node than its home, and drops it"},
      {Bug::kReapEarly, "reap-early", "forgets a tombstone as soon as it finds it, and asks nobody"},
      {Bug::kSkipRange, "skip-range", "replicas never compare the last quarter of the slots"},
      {Bug::kClockDecides, "clock-decides",
       "throws away a write whose time is earlier than that of what it was built on"},
      {Bug::kStaleTable, "stale-table",
       "serves requests of nodes with an older routing table, tells nobody of newer ones"},
      {Bug::kJoinLosesRange, "join-loses-range",
       "of two nodes that join at once, the first owns before it has the data"},
      {Bug::kBeginEarly, "begin-early",
       "begins requests that a client sent ahead before those before them are answered"},
      {Bug::kCountCopies, "count-copies", "counts a node towards W once for each hint that it keeps of a write"},
      {Bug::kRepeatIncrement, "repeat-increment",
       "has another home carry out an increment without identity when the first one is lost"},
      {Bug::kDigestsCancel, "digests-cancel",
       "compares slots by digests in which equal records under two keys cancel out"},
      {Bug::kBuildOnDisk, "build-on-disk", "builds a write on what is on disk, not on what is on its way there"},
      {Bug::kTrustOldDisk, "trust-old-disk", "takes an old image of its disk for the disk, whatever others remember"},
      {Bug::kDeleteAlone, "delete-alone", "DEL supersedes only what its coordinator holds"},
      {Bug::kExpireTombstones, "expire-tombstones", "erases a tombstone after an hour, also while a member is away"},
      {Bug::kExpireHints, "expire-hints", "drops a hint after three hours, although nothing repairs what it held"},
      {Bug::kServeUnsynced, "serve-unsynced",
       "a restart serves what a killed process had written, and does not sync it first"},
      {Bug::kSkipSync, "skip-sync", "writes its log before it acknowledges, but never syncs it"},
      {Bug::kServeDamaged, "serve-damaged", "does not verify the checksums of what it has stored"},
      {Bug::kTrustAnyRedis, "trust-any-redis", "stores in a Redis whose settings let it evict, or leave out syncs"},
      {Bug::kNoWriteBack, "no-write-back", "does not write back what its Redis has lost"},
      {Bug::kSecondImage, "second-image", "writes a second image beside the first into a Redis that has restarted"},
      {Bug::kGiveUpEarly, "give-up-early", "ends when its Redis refuses something for a while"},
      {Bug::kWaitForDead, "wait-for-dead", "leaves its Redis to a predecessor whose host has lost its power"},
  };
  return bugs;
}

}  // namespace node
