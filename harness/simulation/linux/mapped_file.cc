#include "harness/simulation/linux/mapped_file.h"

#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace harness::servers {

std::string MappedFile::read(FileRange range) const {
  std::string bytes(static_cast<size_t>(std::min(range.end, std::ssize(copy_)) - range.begin), '\0');
  (void)!::pread(file_->fd.get(), bytes.data(), bytes.size(), range.begin);
  return bytes;
}

void MappedFile::log_changes(faults::Unsynced& log, FileRange range) {
  constexpr size_t kPage = 4096;
  const off_t size = ::lseek(file_->fd.get(), 0, SEEK_END);
  is_too_large_ = is_too_large_ || size > kLargest;
  if (is_too_large_) return std::string().swap(copy_);
  copy_.resize(static_cast<size_t>(size));
  if (const FileRange outdated = std::exchange(outdated_, {0, 0}); outdated.begin < size) {
    const std::string bytes = read(outdated);
    copy_.replace(static_cast<size_t>(outdated.begin), bytes.size(), bytes);
  }
  const size_t first = static_cast<size_t>(range.begin) / kPage * kPage;
  if (first >= copy_.size()) return;
  const std::string bytes = read({static_cast<off_t>(first), range.end});
  for (size_t at = 0; at < bytes.size(); at += kPage) {
    const std::string_view page = std::string_view(bytes).substr(at, kPage);
    if (copy_.compare(first + at, page.size(), page) == 0) continue;
    log.after_overwrite(file_, static_cast<off_t>(first + at), copy_.substr(first + at, page.size()));
    copy_.replace(first + at, page.size(), page);
  }
}

void MappedFile::before_call(faults::Unsynced& log, FileRange range, bool truncates) {
  log_changes(log, range);
  if (!truncates) outdated_ = range;
  if (truncates && range.begin < std::ssize(copy_)) copy_.resize(static_cast<size_t>(range.begin));
}

}  // namespace harness::servers
