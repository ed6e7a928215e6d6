// Each operation is stored as a record of these varints:
//
//     invocation   position, index - position, time, process, name, key, value, fields, distance to the completion
//     completion   type, index and time as differences from the invocation's, value, fields
//
// A distance of 0 means that there is no completion. Differences wrap around, so that any number can be restored.
#include "checkers/packed_history.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace checkers {
namespace {

constexpr size_t kChunk = size_t{64} << 10;
// A record has at most ten numbers of up to 10 bytes each, and four values of up to 47 bytes each.
constexpr size_t kLongestRecord = 512;
constexpr int kPairsDeep = 2;  // pairs are packed if nested at most this deep, as in [key [old new]]

// The first varint of a packed value. kAside + n refers to `values_[n]`, which is stored outside the records.
enum PackedTag : uint64_t { kPackedNull, kPackedInteger, kPackedPair, kAside };

uint64_t bits(int64_t number) { return static_cast<uint64_t>(number); }
int64_t plus(int64_t number, uint64_t difference) { return static_cast<int64_t>(bits(number) + difference); }

bool is_small(const Value& value, int depth) {
  if (value.notation() != nullptr) return false;
  if (!value.is_list()) return value.is_null() || value.is_int();
  const List& list = value.list();
  return depth > 0 && list.size() == 2 && is_small(list[0], depth - 1) && is_small(list[1], depth - 1);
}

uint64_t next_varint(const uint8_t*& at) {
  uint64_t number = 0;
  for (int shift = 0;; shift += 7) {
    number |= uint64_t{*at & 0x7Fu} << shift;
    if (*at++ < 0x80) return number;
  }
}

// `aside` holds the values that are stored outside the packed records. They are copied if `aside` is const, and moved
// otherwise.
template <typename Values>
Value next_packed_value(const uint8_t*& at, Values& aside) {
  const uint64_t tag = next_varint(at);
  if (tag == kPackedNull) return {};
  if (tag == kPackedInteger) return plus(0, next_varint(at));
  if (tag >= kAside) return *std::move_iterator(&aside[tag - kAside]);
  List pair;
  pair.reserve(2);
  while (pair.size() < 2) pair.push_back(next_packed_value(at, aside));
  return pair;
}

Event&& whole_completion(EventPair& pair) {
  pair.completion.process = pair.invocation.process;
  pair.completion.f = pair.invocation.f;
  pair.completion.key = pair.invocation.key;
  return std::move(pair.completion);
}

}  // namespace

uint32_t PackedOperations::Texts::number(const std::string& text) {
  if (const uint32_t known = numbers.find(text); known != kNoNumber) return known;
  all.push_back(text);
  return numbers.number(all.back(), static_cast<uint32_t>(all.size() - 1));
}

size_t PackedOperations::make_room() {
  records_.push_back(nullptr);
  return records_.size() - 1;
}

void PackedOperations::write(uint64_t number) {
  uint8_t* at = next_;
  for (; number >= 0x80; number >>= 7) *at++ = static_cast<uint8_t>(number | 0x80);
  *at = static_cast<uint8_t>(number);
  next_ = at + 1;
}

void PackedOperations::write_small(const Value& value) {
  if (value.is_null()) return write(kPackedNull);
  write(value.is_int() ? kPackedInteger : kPackedPair);
  if (value.is_int()) return write(bits(value.integer()));
  for (const Value& half : value.list()) write_small(half);
}

void PackedOperations::write(Value& value) {
  if (is_small(value, kPairsDeep)) return write_small(value);
  write(kAside + values_.size());
  values_.push_back(std::move(value));
}

void PackedOperations::put(size_t position, EventPair& pair) {
  if (static_cast<size_t>(end_ - next_) < kLongestRecord) {
    next_ = chunks_.emplace_back(std::make_unique_for_overwrite<uint8_t[]>(kChunk)).get();
    end_ = next_ + kChunk;
  }
  records_[position] = next_;
  Event &invocation = pair.invocation, &completion = pair.completion;
  write(pair.invoked_at);
  write(bits(invocation.index) - pair.invoked_at);
  write(bits(invocation.time.count()));
  write(bits(invocation.process));
  write(names_.number(invocation.f));
  write(keys_.number(invocation.key));
  write(invocation.value);
  write(invocation.fields);
  write(pair.completed() ? pair.completed_at - pair.invoked_at : 0);
  if (!pair.completed()) return;
  write(static_cast<uint64_t>(completion.type));
  write(bits(completion.index) - bits(invocation.index));
  write(bits(completion.time.count()) - bits(invocation.time.count()));
  write(completion.value);
  write(completion.fields);
  assert(next_ <= end_);
}

template <typename Self>
PackedOperations::Numbers PackedOperations::read(Self& self, size_t position, EventPair& pair) {
  // How many records to prefetch ahead. Records are stored in order of completion, but read in order of invocation.
  constexpr size_t kAhead = 16;
  if (position + kAhead < self.size()) __builtin_prefetch(self.records_[position + kAhead]);
  const uint8_t* at = self.records_[position];
  assert(at != nullptr);
  Event &invocation = pair.invocation, &completion = pair.completion;
  pair.invoked_at = next_varint(at);
  invocation.index = plus(0, pair.invoked_at + next_varint(at));
  invocation.time = Nanos(plus(0, next_varint(at)));
  invocation.process = plus(0, next_varint(at));
  const Numbers numbers{static_cast<uint32_t>(next_varint(at)), static_cast<uint32_t>(next_varint(at))};
  invocation.f = self.names_.all[numbers.name];
  invocation.key = self.keys_.all[numbers.key];
  invocation.value = next_packed_value(at, self.values_);
  invocation.fields = next_packed_value(at, self.values_);
  const uint64_t distance = next_varint(at);
  pair.completed_at = distance != 0 ? pair.invoked_at + distance : 0;
  if (!pair.completed()) return numbers;
  completion.type = static_cast<EventType>(next_varint(at));
  completion.index = plus(invocation.index, next_varint(at));
  completion.time = Nanos(plus(invocation.time.count(), next_varint(at)));
  completion.value = next_packed_value(at, self.values_);
  completion.fields = next_packed_value(at, self.values_);
  return numbers;
}

PackedOperations::Numbers PackedOperations::get(size_t position, EventPair& pair) const {
  return read(*this, position, pair);
}

void PackedOperations::take(size_t position, EventPair& pair) { read(*this, position, pair); }

History unpack(PackedHistory packed) {
  std::vector<Event> events;
  events.reserve(packed.events);
  const auto place = [&events](size_t at) -> Event& {
    if (at >= events.size()) events.resize(at + 1);
    return events[at];
  };
  // Put the fault events into the entries of `events` that no client operation has filled. Such an entry still has an
  // empty `f`.
  auto fault = packed.rest.events.begin();
  size_t filled = 0;
  const auto fill_until = [&](size_t end) {
    for (; filled < end && fault != packed.rest.events.end(); ++filled) {
      if (place(filled).f.empty()) events[filled] = std::move(*fault++);
    }
  };
  EventPair pair;
  for (size_t position = 0; position < packed.operations.size(); ++position) {
    packed.operations.take(position, pair);
    fill_until(pair.invoked_at);
    if (pair.completed()) place(pair.completed_at) = whole_completion(pair);
    place(pair.invoked_at) = std::move(pair.invocation);
  }
  fill_until(packed.events);
  assert(events.size() == packed.events);
  packed.rest.events = std::move(events);
  return std::move(packed.rest);
}

History extract(const PackedHistory& packed, std::vector<int64_t> indices) {
  std::sort(indices.begin(), indices.end());
  const auto wanted = [&indices](const Event& event) {
    return std::binary_search(indices.begin(), indices.end(), event.index);
  };
  History history = packed.rest;
  EventPair pair;
  for (size_t position = 0; position < packed.operations.size() && !indices.empty(); ++position) {
    packed.operations.get(position, pair);
    if (pair.invocation.index > indices.back()) break;
    if (!wanted(pair.invocation) && !(pair.completed() && wanted(pair.completion))) continue;
    history.events.push_back(pair.invocation);
    if (pair.completed()) history.events.push_back(whole_completion(pair));
  }
  std::sort(history.events.begin(), history.events.end(),
            [](const Event& a, const Event& b) { return a.index < b.index; });
  return history;
}

}  // namespace checkers
