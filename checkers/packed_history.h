// A history as the readers hold it: an operation on a register takes some 30 bytes, where its two Events take 256.
// Checkers that look at each operation once judge it as it is (sweep.h); for the others it is unpacked.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/numbering.h"

namespace checkers {

// The events of one client operation. Process, f and key are those of the invocation: the completion need not have
// them.
struct EventPair {
  Event invocation;
  Event completion;         // means nothing unless completed()
  size_t invoked_at = 0;    // position among all events of the history
  size_t completed_at = 0;  // likewise; 0: the history ends before

  bool completed() const { return completed_at != 0; }
};

// Operations by position, in order of invocation. Numbers are held as varints, names and keys once each. Values other
// than null, integers and pairs of those lie beside them as they are, so that their texts live as long as this does.
class PackedOperations {
 public:
  size_t size() const { return records_.size(); }
  // Dense numbers of an operation's f and key, in no particular order.
  struct Numbers {
    uint32_t name, key;
  };
  size_t names() const { return names_.all.size(); }
  size_t keys() const { return keys_.all.size(); }

  // The position of one more operation, which must be put there before it is asked for.
  size_t make_room();
  // May take the values of `pair`.
  void put(size_t position, EventPair& pair);
  Numbers get(size_t position, EventPair& pair) const;
  // As `get`, for the last time: moves the values out.
  void take(size_t position, EventPair& pair);

 private:
  struct Texts {
    std::deque<std::string> all;
    TextTable numbers;  // points into `all`

    uint32_t number(const std::string& text);
  };

  void write(uint64_t number);
  void write_small(const Value& value);
  void write(Value& value);
  template <typename Self>
  static Numbers read(Self& self, size_t position, EventPair& pair);

  std::vector<std::unique_ptr<uint8_t[]>> chunks_;
  uint8_t *next_ = nullptr, *end_ = nullptr;  // what is free of the last chunk
  std::deque<const uint8_t*> records_;        // by position
  std::deque<Value> values_;
  Texts names_, keys_;
};

struct PackedHistory {
  History rest;  // all but what clients did: its events are those of the nemesis
  PackedOperations operations;
  size_t events = 0;  // of both
};

History unpack(PackedHistory packed);

// A history of the faults and of the operations that have one of these events, by index.
History extract(const PackedHistory& packed, std::vector<int64_t> indices);

}  // namespace checkers
