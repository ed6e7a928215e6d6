#include "harness/run/base/recorder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <string.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>

#include "checkers/history_file.h"

namespace harness {

using checkers::Nanos;

std::expected<std::unique_ptr<Recorder>, std::string> Recorder::create(const std::filesystem::path& file,
                                                                       checkers::TestInfo test, const Loop& loop) {
  int fd = open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  if (fd < 0) return std::unexpected(fmt::format("cannot write {}: {}", file.string(), strerror(errno)));
  std::unique_ptr<Recorder> recorder(new Recorder(fd, file, std::move(test), loop));
  recorder->write_out(checkers::to_line(recorder->history_.test));
  if (std::string error = recorder->error(); !error.empty()) return std::unexpected(error);
  recorder->writer_ = std::thread([r = recorder.get()] { r->write_loop(); });
  return recorder;
}

Recorder::Recorder(int fd, std::filesystem::path file, checkers::TestInfo test, const Loop& loop)
    : fd_(fd), file_(std::move(file)), loop_(loop), start_(loop.now()) {
  history_.test = std::move(test);
}

Recorder::Recorder(checkers::TestInfo test, const Loop& loop) : Recorder(-1, {}, std::move(test), loop) {}

Recorder::~Recorder() {
  if (writer_.joinable()) (void)finish();
  if (fd_ >= 0) close(fd_);
}

int64_t Recorder::add(checkers::Event event) {
  event.index = next_index_++;
  event.time = stamp();
  int64_t index = event.index;
  push(std::move(event));
  return index;
}

void Recorder::phase(std::string name) { push(checkers::Phase{stamp(), std::move(name)}); }

void Recorder::add(checkers::Poll poll) {
  poll.time = stamp();
  push(std::move(poll));
}

void Recorder::add(checkers::Dump dump) {
  dump.time = stamp();
  push(std::move(dump));
}

void Recorder::add(checkers::NodeExit exit) {
  exit.time = stamp();
  push(std::move(exit));
}

void Recorder::note_hindrances(std::string withheld) {
  std::vector<checkers::Stall> stalls;
  for (const auto& [due, lateness] : loop_.stalls()) stalls.push_back({std::max(due - start_, Nanos(0)), lateness});
  push(Lateness{stamp(), loop_.lateness(), std::move(withheld), std::move(stalls)});
}

Nanos Recorder::stamp() {
  const SteadyClock::time_point time = loop_.now();
  assert(time >= stamped_ && "records are made in the order of time, on which the checkers rely");
  stamped_ = time;
  return has_started_ ? time - start_ : Nanos(0);
}

void Recorder::push(Item item) {
  if (discards_) return;
  if (fd_ < 0) {
    take(std::move(item), nullptr);
    if (live_) live_->offer(history_);
    return;
  }
  std::lock_guard lock(mutex_);
  pending_.push_back(std::move(item));
  if (pending_.size() == kBatch) wake_.notify_one();
}

const checkers::History& Recorder::settled() {
  if (fd_ < 0) return history_;
  std::unique_lock lock(mutex_);
  assert(!stop_ && "finish() has handed the history over");
  hurry_ = true;
  wake_.notify_one();
  settled_.wait(lock, [this] { return pending_.empty() && !busy_; });
  hurry_ = false;
  return history_;
}

std::expected<checkers::History, std::string> Recorder::finish() {
  discard_records();
  if (fd_ < 0) return std::move(history_);
  {
    std::lock_guard lock(mutex_);
    stop_ = true;
    wake_.notify_one();
  }
  writer_.join();
  assert(pending_.empty() && "the writer ends only when it has taken every record");
  if (!error_.empty()) return std::unexpected(error_);
  return std::move(history_);
}

std::string Recorder::error() const {
  std::lock_guard lock(mutex_);
  return error_;
}

void Recorder::write_loop() {
  std::vector<Item> batch;
  std::string lines;
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait_for(lock, kFlush, [this] { return stop_ || pending_.size() >= (hurry_ ? 1 : kBatch); });
    if (pending_.empty()) {
      if (stop_) return;
      continue;
    }
    batch.swap(pending_);
    busy_ = true;
    lock.unlock();
    lines.clear();
    for (Item& item : batch) take(std::move(item), &lines);
    batch.clear();
    write_out(lines);
    if (live_) live_->offer(history_);
    lock.lock();
    busy_ = false;
    settled_.notify_all();
  }
}

void Recorder::take(Item item, std::string* lines) {
  const auto keep = [lines](auto record, auto& records) {
    if (lines != nullptr) *lines += checkers::to_line(record);
    records.push_back(std::move(record));
  };
  if (auto* event = std::get_if<checkers::Event>(&item)) {
    assert(event->index == std::ssize(history_.events) && "the index of an event is its position in the history");
    keep(std::move(*event), history_.events);
  } else if (auto* phase = std::get_if<checkers::Phase>(&item)) {
    keep(std::move(*phase), history_.phases);
  } else if (auto* poll = std::get_if<checkers::Poll>(&item)) {
    keep(std::move(*poll), history_.polls);
  } else if (auto* dump = std::get_if<checkers::Dump>(&item)) {
    keep(std::move(*dump), history_.dumps);
  } else if (auto* exit = std::get_if<checkers::NodeExit>(&item)) {
    keep(std::move(*exit), history_.exits);
  } else if (auto* late = std::get_if<Lateness>(&item)) {
    if (lines != nullptr) *lines += checkers::lateness_line(late->time, late->lateness, late->withheld, late->stalls);
    history_.lateness = late->lateness;
    history_.stalls = late->stalls;
    history_.withheld = late->withheld;
  }
}

void Recorder::write_out(const std::string& lines) {
  const char* at = lines.data();
  size_t left = lines.size();
  while (left > 0) {
    ssize_t written = write(fd_, at, left);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) {
      std::string error = fmt::format("cannot write {}: {}", file_.string(), strerror(errno));
      std::lock_guard lock(mutex_);
      if (error_.empty()) error_ = std::move(error);
      return;
    }
    at += written;
    left -= static_cast<size_t>(written);
  }
}

}  // namespace harness
