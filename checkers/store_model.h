// What a history's settings say about the store, decoded once. Its guarantees are in guarantees.h.
#pragma once

#include "checkers/history.h"

namespace checkers {

struct StoreModel {
  enum class Kind : uint8_t {
    kDynamo,      // the built-in store, whose N, R and W are known; also any history without settings
    kProgram,     // Maelstrom's nodes, or a store that the caller of this library describes
    kTargetFile,  // it may replicate in any way, and apply an unanswered write at any later time
  };
  enum class Mode : uint8_t { kSloppy, kStrict, kLin };
  enum class Merge : uint8_t { kObservedRemove, kUnion, kLastWriteWins };  // of carts and sets
  enum class Storage : uint8_t { kDisk, kMemory, kRedis, kRedisEverySecond };

  explicit StoreModel(const TestInfo& test);
  static Mode mode_named(std::string_view name) {
    return name == "lin" ? Mode::kLin : name == "strict" ? Mode::kStrict : Mode::kSloppy;
  }

  Kind kind;
  Mode mode;
  Merge merge;
  Storage storage;
  bool states_guarantees;  // otherwise they follow from its settings, as for all stores in the oldest histories
  bool shows_ids;          // the checkers see the tags of sets and the ids of increments

  bool is_external() const { return kind != Kind::kDynamo; }
  bool has_target_file() const { return kind == Kind::kTargetFile; }
  bool has_settle_time() const { return has_target_file() && states_guarantees; }
  bool merges_by_time() const { return merge == Merge::kLastWriteWins; }
  bool merges_by_union() const { return merge == Merge::kUnion; }
};

}  // namespace checkers
