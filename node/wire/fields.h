// Encodes and decodes the fields of messages. Each message lists its fields once, in a function `fields`
// (wire/message.h). Called with a FieldWriter, that function encodes; called with a FieldReader, it decodes.
//
// A field's type decides its encoding:
//   number, Slot, bool, time         varint
//   string                           length, bytes
//   list                             count, elements; a uint64_t in a list is encoded as a hash
//   hash or digest                   8 bytes, big-endian, because a varint would be longer
//   a type with `fields`             its fields
//   a type with `encode`, `decode`   its own encoding, which storage uses too
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/ring/ring.h"

namespace node {

inline constexpr uint64_t kFlagOfNumber = uint64_t{1} << 32;

class FieldWriter {
 public:
  explicit FieldWriter(Writer& w) : w_(w) {}

  void operator()(const auto&... fields) { (put(fields), ...); }
  void hash(uint64_t value) { w_.fixed64(value); }
  // Packs the flags into one number, with the first flag in the lowest bit.
  void flags(std::same_as<bool> auto... flags) {
    uint64_t bits = 0, bit = 1;
    ((bits |= flags ? bit : 0, bit <<= 1), ...);
    w_.u64(bits);
  }
  // Writes a number below 2^32 and a flag as one number. A node that does not know the flag sees a large number.
  void flagged(uint64_t number, bool flag) { w_.u64(flag ? number | kFlagOfNumber : number); }
  // Ends the message with this flag, which takes no space unless it is set.
  void last_if_set(bool flag) {
    if (flag) put(flag);
  }
  // Writes a value of an enumeration that counts from 0. A receiver reads any value beyond `last` as `last`.
  template <typename Enum>
  void choice(Enum value, Enum /*last*/) {
    w_.u64(static_cast<uint64_t>(value));
  }

 private:
  void put(bool value) { w_.u64(value); }
  void put(uint64_t value) { w_.u64(value); }
  void put(Instant time) { w_.u64(static_cast<uint64_t>(time.count())); }
  void put(Slot value) { w_.u64(value); }
  void put(const std::string& value) { w_.string(value); }
  void put(std::string_view value) { w_.string(value); }
  template <typename T>
  void put(const std::vector<T>& list) {
    w_.u64(list.size());
    for (const T& element : list) put_element(element);
  }
  template <size_t size>
  void put(const std::array<uint64_t, size>& digests) {
    for (const uint64_t digest : digests) hash(digest);
  }
  template <typename T>
  void put(const T& value) {
    if constexpr (requires { value.encode(w_); }) {
      value.encode(w_);
    } else {
      T::fields(*this, value);
    }
  }

  void put_element(uint64_t value) { hash(value); }
  template <typename A, typename B>
  void put_element(const std::pair<A, B>& both) {
    put_element(both.first);
    put_element(both.second);
  }
  template <typename T>
  void put_element(const T& value) {
    put(value);
  }

  Writer& w_;
};

class FieldReader {
 public:
  explicit FieldReader(Reader& r) : r_(r) {}

  void operator()(auto&... fields) { (get(fields), ...); }
  void hash(uint64_t& value) { value = r_.fixed64(); }
  void flags(std::same_as<bool> auto&... flags) {
    uint64_t bits = r_.u64();
    ((flags = (bits & 1) != 0, bits >>= 1), ...);
  }
  void flagged(uint64_t& number, bool& flag) {
    const uint64_t both = r_.u64();
    flag = (both & kFlagOfNumber) != 0;
    number = both & ~kFlagOfNumber;
  }
  void last_if_set(bool& flag) { flag = r_.left() > 0 && r_.u64() != 0; }
  template <typename Enum>
  void choice(Enum& value, Enum last) {
    value = static_cast<Enum>(std::min(r_.u64(), static_cast<uint64_t>(last)));
  }

 private:
  void get(bool& value) { value = r_.u64() != 0; }
  void get(uint64_t& value) { value = r_.u64(); }
  void get(Instant& time) { time = Instant(static_cast<int64_t>(r_.u64())); }
  void get(Slot& value) {
    const uint64_t slot = r_.u64();
    if (slot >= kSlots) r_.fail();
    value = static_cast<Slot>(slot);
  }
  void get(std::string& value) { value = r_.string(); }
  void get(std::string_view& value) { value = r_.string(); }
  template <typename T>
  void get(std::vector<T>& list) {
    list.resize(r_.count());
    for (T& element : list) get_element(element);
  }
  template <size_t size>
  void get(std::array<uint64_t, size>& digests) {
    for (uint64_t& digest : digests) hash(digest);
  }
  template <typename T>
  void get(T& value) {
    if constexpr (requires { T::decode(r_); }) {
      value = T::decode(r_);
    } else {
      T::fields(*this, value);
    }
  }

  void get_element(uint64_t& value) { hash(value); }
  template <typename A, typename B>
  void get_element(std::pair<A, B>& both) {
    get_element(both.first);
    get_element(both.second);
  }
  template <typename T>
  void get_element(T& value) {
    get(value);
  }

  Reader& r_;
};

// Reads the fields of the alternative at position `index` into `into`. Returns false if it has no such alternative.
template <size_t kIndex = 0, typename Variant>
bool read_alternative(uint64_t index, Reader& r, Variant& into) {
  if constexpr (kIndex < std::variant_size_v<Variant>) {
    if (index != kIndex) return read_alternative<kIndex + 1>(index, r, into);
    FieldReader{r}(into.template emplace<kIndex>());
  }
  return index < std::variant_size_v<Variant>;
}

// Estimates a message's encoded size from its strings, so that its buffer is allocated only once.
class FieldSizes {
 public:
  void operator()(const auto&... fields) { (add(fields), ...); }
  void hash(uint64_t) {}
  void flags(std::same_as<bool> auto...) {}
  void flagged(uint64_t, bool) {}
  void last_if_set(bool) {}
  void choice(auto, auto) {}
  size_t bytes() const { return bytes_; }

 private:
  void add(const std::string& text) { bytes_ += text.size(); }
  void add(std::string_view text) { bytes_ += text.size(); }
  void add(const auto&) {}

  size_t bytes_ = 0;
};

}  // namespace node
