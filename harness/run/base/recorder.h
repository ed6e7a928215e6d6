// Records the history of a run: in memory for the checkers, and in history.jsonl, so that even a killed run leaves a
// readable file. A background thread formats and writes each record within the time kFlush. That thread also starts
// the checks of --live. If no file is written, there is no background thread.
#pragma once

#include <condition_variable>
#include <expected>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "checkers/history.h"
#include "harness/base/loop.h"
#include "harness/run/base/live_check.h"

namespace harness {

// An event of the harness itself, such as a fault or the result of a probe.
inline checkers::Event nemesis_record(std::string_view name, checkers::Value value = {}) {
  checkers::Event event;
  event.type = checkers::EventType::kInfo;
  event.process = checkers::kNemesisProcess;
  event.f = name;
  event.value = std::move(value);
  return event;
}

class Recorder {
 public:
  // Creates the history file and writes its first record. An error names the file. `loop` supplies the run's clock.
  static std::expected<std::unique_ptr<Recorder>, std::string> create(const std::filesystem::path& file,
                                                                      checkers::TestInfo test, const Loop& loop);
  // Keeps the history in memory only.
  Recorder(checkers::TestInfo test, const Loop& loop);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // Has the history checked while it grows. Call this before the first record.
  void check_live() { live_.emplace(); }
  LiveCheck::State live() const { return live_ ? live_->state() : LiveCheck::State(); }
  // Drops all further records, so that a cluster can run for days without its history growing.
  void discard_records() { discards_ = true; }

  // Makes the current moment time zero of the run's history. Earlier records have that time too.
  void start_clock() {
    start_ = loop_.now();
    has_started_ = true;
  }
  checkers::Nanos now() const { return loop_.now() - start_; }
  SteadyClock::time_point clock_zero() const { return start_; }

  // These stamp the record with the current time. add(Event) assigns the event's index and returns it.
  int64_t add(checkers::Event event);
  void phase(std::string name);
  void add(checkers::Poll poll);
  void add(checkers::Dump dump);
  void add(checkers::NodeExit exit);
  // Records what may have hindered the store: how late the loop has been, and History::withheld.
  void note_hindrances(std::string withheld = "");

  // Waits until all records are written, and returns the history so far. The reference is valid until the next record
  // is added.
  const checkers::History& settled();
  // Closes the file; later records are dropped. Call it once. The error says what could not be written.
  std::expected<checkers::History, std::string> finish();
  // Not empty once writing failed (a full disk): the run should end.
  std::string error() const;

  static constexpr std::chrono::milliseconds kFlush{100};

 private:
  // With this many records waiting, the writer starts early. It then has little left to do when a fast run ends.
  static constexpr size_t kBatch = 1'000;

  struct Lateness {
    checkers::Nanos time;
    checkers::Nanos lateness;
    std::string withheld;
    std::vector<checkers::Stall> stalls;
  };
  using Item =
      std::variant<checkers::Event, checkers::Phase, checkers::Poll, checkers::Dump, checkers::NodeExit, Lateness>;

  Recorder(int fd, std::filesystem::path file, checkers::TestInfo test, const Loop& loop);
  checkers::Nanos stamp();
  void push(Item item);
  void write_loop();
  void take(Item item, std::string* lines);
  void write_out(const std::string& lines);

  const int fd_ = -1;  // -1: no file
  const std::filesystem::path file_;
  const Loop& loop_;
  SteadyClock::time_point start_;
  SteadyClock::time_point stamped_ = start_;  // when the latest record was made
  int64_t next_index_ = 0;
  bool has_started_ = false;
  bool discards_ = false;
  checkers::History history_;  // owned by the writer thread while that thread is busy
  std::optional<LiveCheck> live_;

  mutable std::mutex mutex_;
  std::condition_variable wake_;     // tells the writer that there is work
  std::condition_variable settled_;  // tells the caller that the writer is idle
  std::vector<Item> pending_;
  bool busy_ = false;
  bool hurry_ = false;
  bool stop_ = false;
  std::string error_;
  std::thread writer_;
};

}  // namespace harness
