#include "node/base/hash.h"

#include <array>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace node {

namespace {
// kCrc16[n][byte] is the CRC of `byte` followed by n zero bytes. With this table, crc16() handles four bytes per step.
constexpr auto kCrc16 = [] {
  std::array<std::array<uint16_t, 256>, 4> tables{};
  for (unsigned i = 0; i < 256; ++i) {
    unsigned crc = i << 8;
    for (auto& table : tables) {
      for (int bit = 0; bit < 8; ++bit) crc = (crc & 0x8000) ? (crc << 1) ^ 0x1021 : crc << 1;
      table[i] = static_cast<uint16_t>(crc);
    }
  }
  return tables;
}();
}  // namespace

uint16_t crc16(std::string_view bytes) {
  uint16_t crc = 0;
  const auto of = [](size_t zeros, int byte) { return kCrc16[zeros][static_cast<uint8_t>(byte)]; };
  for (; bytes.size() >= 4; bytes.remove_prefix(4)) {
    crc = of(3, (crc >> 8) ^ bytes[0]) ^ of(2, crc ^ bytes[1]) ^ of(1, bytes[2]) ^ of(0, bytes[3]);
  }
  for (const char byte : bytes) crc = static_cast<uint16_t>((crc << 8) ^ of(0, (crc >> 8) ^ byte));
  return crc;
}

uint64_t hash64(std::string_view bytes, uint64_t seed) { return XXH64(bytes.data(), bytes.size(), seed); }

}  // namespace node
