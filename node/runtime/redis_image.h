// What a node's Redis should hold, and the commands that make it so: one hash a table, one MULTI … EXEC a batch.
//
// Redis may come back with less than it had acknowledged, or lose a part while it runs. So there is a copy of
// everything here, which doubles the node's memory; what Redis lacks of it is written back.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/bugs.h"
#include "node/runtime/redis_link.h"
#include "node/wire/effects.h"

namespace node {

// In the order of kTables.
inline constexpr std::array<std::string_view, 3> kRedisHashes = {"dynamo:records", "dynamo:hints", "dynamo:state"};

// After a trouble each call may be made again: to write the same twice does no harm.
class RedisImage {
 public:
  using Items = std::unordered_map<std::string, std::string>;

  RedisImage(RedisLink& link, Bug bug) : link_(link), bug_(bug) {}

  RedisResult<void> read();
  bool is_read() const { return read_; }
  // Also writes back what Redis turns out to have lost. The batch may be empty.
  RedisResult<void> commit(const std::vector<Persist>& batch);
  // Compares all that Redis holds with the copy, and makes it the same in one step.
  RedisResult<void> write_back();
  const Items& items(Table table) const { return image_[static_cast<size_t>(table)]; }

 private:
  using Sizes = std::array<size_t, kTables.size()>;
  // An item that Redis does not hold as the image does. No value: the image has none.
  struct Difference {
    Table table;
    std::string key;
    const std::string* value;
  };

  Sizes sizes() const;
  size_t write(const std::vector<Persist>& batch);
  RedisResult<Sizes> transact(const std::vector<Persist>& batch);
  RedisResult<void> read_version();
  RedisResult<void> scan(Table table, const std::function<void(std::string key, std::string value)>& take);
  RedisResult<std::vector<Difference>> find_differences();
  RedisResult<size_t> compare(Table table, std::vector<Difference>& differences);
  RedisResult<void> find_strangers(Table table, std::vector<Difference>& differences);
  RedisResult<void> write(const std::vector<Difference>& differences);
  RedisResult<void> write_image();

  RedisLink& link_;
  const Bug bug_;
  std::array<Items, kTables.size()> image_;
  bool read_ = false;
};

}  // namespace node
