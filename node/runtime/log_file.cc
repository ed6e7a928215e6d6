#include "node/runtime/log_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "node/base/bytes.h"
#include "node/base/hash.h"
#include "node/runtime/storage.h"

namespace node {

namespace {

constexpr size_t kBlockBytes = 512, kBlockChecksumBytes = 8, kBlockHeadBytes = 24;
constexpr size_t kPartBytes = kBlockBytes - kBlockHeadBytes;
constexpr size_t kGrowthBytes = size_t{1} << 20;

// Repeats pread or pwrite until all bytes are transferred. On failure returns false, with errno set.
template <typename Call, typename Byte>
bool transfer_all(Call call, int fd, Byte* bytes, size_t size, size_t at) {
  while (size > 0) {
    const ssize_t count = call(fd, bytes, size, static_cast<off_t>(at));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes += count;
    size -= static_cast<size_t>(count);
    at += static_cast<size_t>(count);
  }
  return true;
}

struct LogBlock {
  bool damaged = false;
  uint64_t log = 0;  // 0 if the block is blank or damaged
  size_t first = 0;
  size_t batch_bytes = 0;
  std::string_view part = {};
};

LogBlock block_at(std::string_view file, size_t position) {
  const std::string_view bytes = file.substr(position * kBlockBytes, kBlockBytes);
  if (bytes.find_first_not_of('\0') == std::string_view::npos) return {};
  Reader r(bytes);
  if (r.fixed64() != hash64(bytes.substr(kBlockChecksumBytes), position)) return {.damaged = true};
  const uint64_t log = r.fixed64(), batch = r.fixed64();
  return {false, log, batch >> 32, batch & UINT32_MAX, bytes.substr(kBlockHeadBytes)};
}

// The blocks of a batch that begins at position `first`. An empty batch has one block.
std::string blocks_of(std::string_view batch, uint64_t log, size_t first) {
  const size_t count = std::max<size_t>(1, (batch.size() + kPartBytes - 1) / kPartBytes);
  std::string blocks, rest;
  blocks.reserve(count * kBlockBytes);
  for (size_t i = 0; i < count; ++i) {
    rest.clear();
    Writer(rest).fixed128(log, first << 32 | batch.size());
    rest += batch.substr(i * kPartBytes, kPartBytes);
    rest.resize(kBlockBytes - kBlockChecksumBytes);
    Writer(blocks).fixed64(hash64(rest, first + i));
    blocks += rest;
  }
  return blocks;
}

}  // namespace

std::string encode_batch(const std::vector<Persist>& batch) {
  std::string bytes;
  Writer w(bytes);
  for (const Persist& item : batch) {
    w.u64(static_cast<uint64_t>(item.table));
    w.string(item.key);
    w.u64(item.value.has_value());
    if (item.value) w.string(*item.value);
  }
  return bytes;
}

bool decode_batch(std::string_view bytes, std::vector<Persist>& items) {
  for (Reader r(bytes); !r.done();) {
    Persist item;
    const uint64_t table = r.u64();
    item.table = static_cast<Table>(table);
    item.key = r.string();
    if (r.u64() != 0) item.value = r.string();
    if (!r.ok() || table >= kTables.size()) return false;
    items.push_back(std::move(item));
  }
  return true;
}

std::expected<void, std::string> LogFile::create(const std::string& path) {
  const LogFile log(Fd(::open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644)), path);
  if (!log.fd_ || !log.write_and_sync(std::string(kBlockBytes, '\0'), 0)) return log.failure("make");
  return {};
}

std::expected<LogFile, std::string> LogFile::open(const std::string& path, RuntimeHooks hooks) {
  LogFile log(Fd(::open(path.c_str(), O_RDWR | O_CLOEXEC)), path);
  if (!log.fd_) return errno == ENOENT ? damaged_storage(path, "the file is missing") : log.failure("open");
  const off_t size = lseek(log.fd_.get(), 0, SEEK_END);
  if (size < 0) return log.failure("measure");
  log.hooks_ = hooks;
  log.filled_ = static_cast<size_t>(size);
  return log;
}

bool LogFile::holds_log(const std::string& path) {
  const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(kBlockBytes, '\0');
  return fd && transfer_all(pread, fd.get(), bytes.data(), bytes.size(), 0) && block_at(bytes, 0).log > 0;
}

std::unexpected<std::string> LogFile::failure(const char* doing) const {
  return std::unexpected(fmt::format("cannot {} {}: {}", doing, path_, strerror(errno)));
}

bool LogFile::write_and_sync(std::string_view bytes, size_t at) const {
  if (!transfer_all(pwrite, fd_.get(), bytes.data(), bytes.size(), at)) return false;
  if (hooks_.skips_sync()) return true;
  return fdatasync(fd_.get()) == 0;
}

std::expected<void, std::string> LogFile::append(std::string_view batch) {
  const std::string blocks = blocks_of(batch, number_, end_ / kBlockBytes);
  // The file grows ahead of the log, in large steps. So a batch only overwrites blocks, and its sync need not write the
  // file's metadata.
  if (const size_t needed = end_ + blocks.size() + kBlockBytes; needed > filled_) {
    const std::string zeros((needed / kGrowthBytes + 1) * kGrowthBytes - filled_, '\0');
    if (!write_and_sync(zeros, filled_)) return failure("write");
    filled_ += zeros.size();
  }
  if (!write_and_sync(blocks, end_)) return failure("write");
  end_ += blocks.size();
  return {};
}

std::expected<LogFile::Content, std::string> LogFile::read(uint64_t kept) const {
  // Sync first: a killed process may have left writes that are only in the page cache.
  if (fdatasync(fd_.get()) != 0) return failure("sync");
  std::string bytes(filled_, '\0');
  if (!transfer_all(pread, fd_.get(), bytes.data(), bytes.size(), 0)) return failure("read");
  Content content;
  std::vector<LogBlock> blocks;
  for (size_t position = 0; position < bytes.size() / kBlockBytes; ++position) {
    content.number = std::max(content.number, blocks.emplace_back(block_at(bytes, position)).log);
  }
  const auto is_needed = [&](const LogBlock& block) { return block.log == content.number && block.log > kept; };
  size_t end = 0, first = 0;  // the positions of the next block, and of its batch
  for (std::string batch; end < blocks.size() && is_needed(blocks[end]); ++end) {
    batch += blocks[end].part.substr(0, blocks[end].batch_bytes - batch.size());
    if (batch.size() < blocks[end].batch_bytes) continue;
    if (!decode_batch(batch, content.items)) return damaged_storage(path_, "a batch of writes is malformed");
    batch.clear();
    first = end + 1;
  }
  const auto damage = [&](const char* what) {
    return damaged_storage(path_, fmt::format("the writes at byte {} {}", end * kBlockBytes, what));
  };
  if (end == blocks.size()) return damage("are missing: the file ends there");
  if (blocks[end].damaged) return damage("have a wrong checksum");
  // A batch is synced before the next is written, so a crash leaves only the last one incomplete.
  if (std::ranges::any_of(blocks, [&](const LogBlock& block) { return is_needed(block) && block.first > first; })) {
    return damage("are missing, although later ones are there");
  }
  return content;
}

}  // namespace node
