// A compact form of a history, which the file readers produce. An operation on a register takes about 30 bytes here,
// against 256 bytes for its two Events. Checkers that visit each operation once use this form directly (sweep.h); for
// the others it is unpacked.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/numbering.h"

namespace checkers {

// The two events of one client operation. Take process, f and key from the invocation: the completion may lack them.
struct EventPair {
  Event invocation;
  Event completion;         // means nothing unless completed()
  size_t invoked_at = 0;    // position of the invocation among all events
  size_t completed_at = 0;  // position of the completion; 0 if the history ends before it

  bool completed() const { return completed_at != 0; }
};

// The client operations in order of invocation. Numbers are stored as varints, and each name and key only once. Values
// other than null, integers and pairs of those are kept unpacked, so their strings live as long as this object.
class PackedOperations {
 public:
  size_t size() const { return records_.size(); }
  // Small numbers that identify an operation's f and key. They have no gaps and no particular order.
  struct Numbers {
    uint32_t name, key;
  };
  size_t names() const { return names_.all.size(); }
  size_t keys() const { return keys_.all.size(); }

  // Reserves the position of one more operation. Call put() for that position before get() or take().
  size_t make_room();
  // May move the values out of `pair`.
  void put(size_t position, EventPair& pair);
  Numbers get(size_t position, EventPair& pair) const;
  // Like get(), but moves the values out, so the position cannot be read again.
  void take(size_t position, EventPair& pair);

 private:
  struct Texts {
    std::deque<std::string> all;
    TextTable numbers;  // the number of each text; its keys point into `all`

    uint32_t number(const std::string& text);
  };

  void write(uint64_t number);
  void write_small(const Value& value);
  void write(Value& value);
  template <typename Self>
  static Numbers read(Self& self, size_t position, EventPair& pair);

  std::vector<std::unique_ptr<uint8_t[]>> chunks_;
  uint8_t *next_ = nullptr, *end_ = nullptr;  // the free part of the last chunk
  std::deque<const uint8_t*> records_;        // the start of each operation's record, by position
  std::deque<Value> values_;
  Texts names_, keys_;
};

struct PackedHistory {
  History rest;  // everything except the client operations; its events are the nemesis's
  PackedOperations operations;
  size_t events = 0;  // the number of client and nemesis events together
};

History unpack(PackedHistory packed);

// Returns a history that has all faults, but only the operations with an event among `indices`.
History extract(const PackedHistory& packed, std::vector<int64_t> indices);

}  // namespace checkers
