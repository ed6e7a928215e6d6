// The binary encoding of everything that nodes store or send: unsigned varints, zig-zag signed varints, and strings
// with a length prefix. Digests compare encoded states, so equal states must have equal bytes: every container is
// encoded in sorted order.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

namespace node {

// Converts between the machine's byte order and big-endian, in either direction.
inline uint64_t big_endian(uint64_t value) {
  static_assert(std::endian::native == std::endian::little);
  return __builtin_bswap64(value);
}

// Appends to a string.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}
  // This form is several times faster for the first `expected` bytes. But `out` is complete only once the Writer has
  // been destroyed, and must not be used until then.
  Writer(std::string& out, size_t expected);
  ~Writer() { give_back_room(); }
  Writer(Writer&& other) noexcept : out_(other.out_), next_(std::exchange(other.next_, other.end_)), end_(other.end_) {}

  void u64(uint64_t value) {  // varint, 1–10 bytes
    if (value < 0x80 && next_ != end_) {
      *next_++ = static_cast<char>(value);
    } else {
      long_u64(value);
    }
  }
  // Writes a signed number as a zig-zag varint.
  void i64(int64_t value) { u64((static_cast<uint64_t>(value) << 1) ^ static_cast<uint64_t>(value >> 63)); }
  void fixed64(uint64_t value) {  // 8 bytes, big-endian, so that the bytes sort like the number
    const uint64_t bytes = big_endian(value);
    raw({reinterpret_cast<const char*>(&bytes), sizeof bytes});
  }
  void fixed128(uint64_t high, uint64_t low) {
    const uint64_t bytes[] = {big_endian(high), big_endian(low)};
    raw({reinterpret_cast<const char*>(bytes), sizeof bytes});
  }
  void string(std::string_view s) {
    u64(s.size());
    raw(s);
  }
  [[gnu::always_inline]] void raw(std::string_view bytes) {  // without a length
    if (bytes.size() > room()) return append(bytes);
    if (!bytes.empty()) std::memcpy(std::exchange(next_, next_ + bytes.size()), bytes.data(), bytes.size());
  }

 private:
  size_t room() const { return static_cast<size_t>(end_ - next_); }
  void give_back_room() {
    if (next_ != end_) out_.erase(out_.size() - room());
    next_ = end_ = nullptr;
  }
  void append(std::string_view bytes);
  void long_u64(uint64_t value);

  std::string& out_;
  char* next_ = nullptr;  // from here to end_ is the room at the end of out_ that is not written yet
  char* end_ = nullptr;
};

// Reads what a Writer wrote. After malformed input ok() is false, and every later value is zero or empty.
//
// All its member functions are inline, so that the compiler can keep a local Reader in registers.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : next_(bytes.data()), end_(bytes.data() + bytes.size()) {}
  [[gnu::always_inline]] uint64_t u64() {
    if (next_ != end_ && static_cast<signed char>(*next_) >= 0) [[likely]]
      return static_cast<unsigned char>(*next_++);
    if (left() >= 2 && static_cast<signed char>(next_[1]) > 0) {
      next_ += 2;
      return (static_cast<uint64_t>(next_[-2]) & 0x7f) | static_cast<uint64_t>(next_[-1]) << 7;
    }
    const Varint read = long_varint({next_, left()});
    next_ += read.bytes;
    if (read.bytes == 0) fail();
    return read.value;
  }
  [[gnu::always_inline]] int64_t i64() {
    const uint64_t value = u64();
    return static_cast<int64_t>((value >> 1) ^ (~(value & 1) + 1));
  }
  uint64_t fixed64() {
    if (left() < sizeof(uint64_t)) {
      fail();
      return 0;
    }
    uint64_t value = 0;
    std::memcpy(&value, next_, sizeof value);
    next_ += sizeof value;
    return big_endian(value);
  }
  [[gnu::always_inline]] std::string_view string() {
    const uint64_t size = u64();
    if (size > left()) {
      fail();
      return {};
    }
    const std::string_view s(next_, size);
    next_ += size;
    return s;
  }
  // Reads an element count. Fails if the count exceeds the number of bytes left, so it is safe to reserve memory for
  // that many elements.
  uint64_t count() {
    const uint64_t n = u64();
    if (n > left()) fail();
    return ok_ ? n : 0;
  }
  bool ok() const { return ok_; }
  bool done() const { return ok_ && next_ == end_; }
  void fail() {  // marks the input as malformed
    ok_ = false;
    next_ = end_;
  }
  // Skips `size` bytes, and returns the first of them. Returns null if fewer are left.
  const char* take(size_t size) {
    if (size <= left()) return std::exchange(next_, next_ + size);
    fail();
    return nullptr;
  }
  const char* position() const { return next_; }
  size_t left() const { return static_cast<size_t>(end_ - next_); }

 private:
  struct Varint {
    uint64_t value = 0;
    size_t bytes = 0;  // 0 if the varint is malformed
  };
  static Varint long_varint(std::string_view bytes);

  const char* next_;
  const char* end_;
  bool ok_ = true;
};

std::string to_hex(std::string_view bytes);
// Returns an empty string if `hex` is not hexadecimal.
std::string from_hex(std::string_view hex);

}  // namespace node
