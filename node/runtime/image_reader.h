// Reads the stored items page by page on its own thread, while the core loads the earlier pages. With a million items,
// reading and loading each take about half of the start-up time.
#pragma once

#include <condition_variable>
#include <deque>
#include <expected>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "node/runtime/storage.h"

namespace node {

class ImageReader {
 public:
  explicit ImageReader(Storage& storage);
  ~ImageReader();  // waits for the thread, which discards the remaining items

  struct Page {
    std::vector<StoredItem> items;
    bool more = false;
  };
  // Waits for the next page. Fails if storage has failed. Must not be called after the last page.
  std::expected<Page, std::string> next();

 private:
  static constexpr size_t kPageItems = 2'000;
  static constexpr size_t kPagesAhead = 8;

  void read(Storage& storage);
  void hand_over(std::vector<StoredItem> items);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::vector<StoredItem>> pages_;
  std::optional<std::expected<void, std::string>> end_;  // the result of reading, once it has ended
  bool unwanted_ = false;
  std::thread thread_;
};

}  // namespace node
