#include "harness/hosts/injector/damage.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/system_calls.h"
#include "harness/hosts/injector/unsynced.h"

namespace harness::faults {
namespace {

// The size of the block that is saved around each piece of damage. The damage is repaired only if the node has not
// changed that block since.
constexpr off_t kContext = 512;

Fd open_to_damage(const std::filesystem::path& path) { return Fd(open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC)); }

off_t size_of(const Fd& file) { return lseek(file.get(), 0, SEEK_END); }

std::string read_range(const Fd& file, off_t offset, off_t length) {
  std::string bytes(static_cast<size_t>(length), '\0');
  bytes.resize(static_cast<size_t>(std::max<ssize_t>(0, pread(file.get(), bytes.data(), bytes.size(), offset))));
  return bytes;
}

bool write_range(const Fd& file, off_t offset, const std::string& bytes) {
  return pwrite(file.get(), bytes.data(), bytes.size(), offset) == static_cast<ssize_t>(bytes.size());
}

off_t used_length(const std::filesystem::path& path) {
  constexpr off_t kChunk = 1 << 16;
  static const std::string zeros(kChunk, '\0');
  const Fd file = open_to_damage(path);
  for (off_t end = file ? size_of(file) : 0; end > 0; end -= kChunk) {
    const off_t begin = std::max<off_t>(0, end - kChunk);
    const std::string chunk = read_range(file, begin, end - begin);
    if (!zeros.starts_with(chunk)) return begin + static_cast<off_t>(chunk.find_last_not_of('\0')) + 1;
  }
  return 0;
}

// The regular files in a folder, sorted by name, so that the same files and the same seed give the same damage.
std::vector<std::filesystem::path> regular_files(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
    if (entry->path().filename() == Unsynced::kTrash) entry.disable_recursion_pending();
    if (std::filesystem::is_regular_file(entry->symlink_status(error))) files.push_back(entry->path());
  }
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

Damage::Place Damage::choose_file() {
  Place chosen;
  uint64_t total = 0;
  for (const std::filesystem::path& path : regular_files(folder_)) {
    const off_t used = used_length(path);
    total += static_cast<uint64_t>(used);
    if (used > 0 && random_.below(total) < static_cast<uint64_t>(used)) chosen = {path, used};
  }
  return chosen;
}

std::expected<std::string, std::string> Damage::flip_bit() {
  const Place place = choose_file();
  if (place.used == 0) return "";
  const auto byte = static_cast<off_t>(random_.below(static_cast<uint64_t>(place.used)));
  const uint64_t bit = random_.below(8);
  const Fd file = open_to_damage(place.path);
  if (!file) return errno_error(place.path.string());
  Change change{.path = place.path, .offset = byte - byte % kContext, .before = {}, .after = {}};
  change.after = change.before = read_range(file, change.offset, kContext);
  const auto index = static_cast<size_t>(byte % kContext);
  if (index >= change.after.size()) return std::unexpected(place.path.string() + " changed while it was read");
  change.after[index] = static_cast<char>(change.after[index] ^ (1 << bit));
  if (!write_range(file, change.offset, change.after)) return errno_error(place.path.string());
  changes_.push_back(std::move(change));
  return fmt::format("flipped bit {} of byte {} of {}", bit, byte, place.path.lexically_relative(folder_).string());
}

std::expected<std::string, std::string> Damage::truncate_file() {
  const Place place = choose_file();
  if (place.used == 0) return "";
  const auto most = static_cast<uint64_t>(std::min(place.used, kMaxTruncation));
  const off_t size = place.used - 1 - static_cast<off_t>(random_.below(most));
  const Fd file = open_to_damage(place.path);
  if (!file) return errno_error(place.path.string());
  const off_t offset = std::max<off_t>(0, size - kContext);
  const off_t size_before = size_of(file);
  changes_.push_back({place.path, offset, read_range(file, offset, place.used - offset),
                      read_range(file, offset, size - offset), size_before});
  if (ftruncate(file.get(), size) != 0) return errno_error(place.path.string());
  return fmt::format("truncated {} from {} to {} bytes", place.path.lexically_relative(folder_).string(), size_before,
                     size);
}

uint64_t Damage::repair() {
  uint64_t repaired = 0;
  for (; !changes_.empty(); changes_.pop_back()) {
    const Change& change = changes_.back();
    const Fd file = open_to_damage(change.path);
    if (!file || read_range(file, change.offset, static_cast<off_t>(change.before.size())) != change.after) continue;
    if (change.size_before > 0 && ftruncate(file.get(), change.size_before) != 0) continue;
    if (write_range(file, change.offset, change.before)) ++repaired;
  }
  return repaired;
}

}  // namespace harness::faults
