// What a node keeps on disk: a snapshot, the entries after it, its term and its vote. They are records of one file.
#pragma once

#include "tests/bench/raft_server/words.h"

namespace raft_server {

struct Entry {
  int64_t term = 0;
  std::string command;
};

struct Snapshot {
  int64_t index = 0;
  int64_t term = 0;
  std::string state;
};

class Log {
 public:
  // Recovers what the folder holds.
  explicit Log(const std::string& folder);

  int64_t term() const { return term_; }
  int64_t vote() const { return vote_; }
  const Snapshot& snapshot() const { return snapshot_; }
  int64_t last_index() const { return snapshot_.index + std::ssize(entries_); }
  const Entry& at(int64_t index) const { return entries_.at(index - snapshot_.index - 1); }
  int64_t term_at(int64_t index) const { return index == snapshot_.index ? snapshot_.term : at(index).term; }
  bool has(int64_t index, int64_t term) const {
    return index >= snapshot_.index && index <= last_index() && term_at(index) == term;
  }

  // These two are durable after the next sync(). put() drops the entries from `index` on.
  void set_term(int64_t term, int64_t vote);
  void put(int64_t index, const Entry& entry);
  void sync();

  // Rewrites the file. The entries after the snapshot stay if they continue it.
  void compact(const Snapshot& snapshot);

 private:
  void replay(const Words& record);
  void add_record(const Words& record);

  int folder_;
  int file_;
  std::string unwritten_;
  int64_t term_ = 0;
  int64_t vote_ = 0;  // the number of a node, or 0
  Snapshot snapshot_;
  std::vector<Entry> entries_;
};

}  // namespace raft_server
