// The services that Maelstrom lends to nodes: three key-value stores, and one that hands out timestamps.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/value.h"

namespace harness::maelstrom {

class Service {
 public:
  enum class Kind {
    kLinearizable,
    kSequential,     // shows old states to whoever has not written lately
    kLastWriteWins,  // shows old states to anybody, and compares a cas with them
    kTimestamps,
  };
  explicit Service(Kind kind) : kind_(kind) {}

  // The body of the answer to a request of `client`, but for the number that it answers. `draw`: any number, by which
  // an old state is chosen.
  checkers::Value answer(const std::string& client, const checkers::Value& request, uint64_t draw);

 private:
  // What the key held when so many writes had been made; null: nothing.
  const checkers::Value* value_at(const std::string& key, size_t writes) const;
  void write(const std::string& client, const std::string& key, checkers::Value value);

  const Kind kind_;
  size_t writes_ = 0;  // where the last write wins, every request counts: so what is old passes
  std::map<std::string, std::vector<std::pair<size_t, checkers::Value>>> values_;  // each since which write
  std::map<std::string, size_t> seen_;                                             // by client: so many writes
};

}  // namespace harness::maelstrom
