// Records the history of a run: in memory for the checkers, and in history.jsonl, so that even a killed run leaves a
// readable file. The thread that drives the run only hands the records over. A second thread formats and writes them
// within kFlush, and can run the live checkers. Without a file there is no second thread.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <tl/expected.hpp>
#include <variant>
#include <vector>

#include "checkers/history.h"
#include "checkers/live/live.h"
#include "harness/base/loop.h"

namespace harness {

class Recorder {
 public:
  // Writes the first record. The error names the file. `loop`: the run's clock.
  static tl::expected<std::unique_ptr<Recorder>, std::string> create(const std::filesystem::path& file,
                                                                     checkers::TestInfo test, const Loop& loop);
  // Keeps the history in memory only.
  Recorder(checkers::TestInfo test, const Loop& loop);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // What is recorded from now on is judged as it is written. Called before the first record.
  void judge_live();
  // Drops all further records, so that a cluster that nobody judges can run for days.
  void discard_records() { discards_ = true; }
  // What the live checkers have found so far. It lists no checkers if none of the run's promises can be judged live.
  struct Live {
    std::vector<std::string> checkers;
    int64_t judged = 0;                          // the number of reads checked
    size_t remembered = 0;                       // the most items that the live checkers kept in memory
    std::string failed_checker;                  // the checker that found the first violation
    std::optional<checkers::Witness> violation;  // the first violation that was found
  };
  Live live() const;

  // The main clock of the run: zero is when start_clock was called.
  void start_clock() { start_ = loop_.now(); }
  checkers::Nanos now() const { return loop_.now() - start_; }
  SteadyClock::time_point clock_zero() const { return start_; }

  // These stamp the record with the current time. add(Event) assigns the event's index and returns it.
  int64_t add(checkers::Event event);
  void phase(std::string name);
  void add(checkers::Poll poll);
  void add(checkers::Dump dump);
  void add(checkers::NodeExit exit);
  void lateness(checkers::Nanos lateness);

  // Waits until all records are written, and returns the history so far. The reference is valid until the next record
  // is added.
  const checkers::History& settled();
  // Closes the file. The error says what could not be written.
  tl::expected<checkers::History, std::string> finish();
  // Not empty once writing failed (a full disk): the run should end.
  std::string error() const;

  static constexpr std::chrono::milliseconds kFlush{100};

 private:
  struct Lateness {
    checkers::Nanos time;
    checkers::Nanos lateness;
  };
  using Item =
      std::variant<checkers::Event, checkers::Phase, checkers::Poll, checkers::Dump, checkers::NodeExit, Lateness>;

  Recorder(int fd, std::filesystem::path file, checkers::TestInfo test, const Loop& loop);
  void push(Item item);
  void write_loop();
  void take(Item item, std::string* lines);
  void note_live();
  void write_out(const std::string& lines);

  const int fd_ = -1;  // -1: no file
  const std::filesystem::path file_;
  const Loop& loop_;
  SteadyClock::time_point start_;
  int64_t next_index_ = 0;
  bool discards_ = false;
  checkers::History history_;                   // belongs to the writing thread while it is busy
  std::unique_ptr<checkers::LiveJudge> judge_;  // belongs to the writing thread while it is busy

  mutable std::mutex mutex_;
  std::condition_variable wake_;     // tells the writer that there is work
  std::condition_variable settled_;  // tells the caller that the writer is idle
  std::vector<Item> pending_;
  bool busy_ = false;
  bool hurry_ = false;
  bool stop_ = false;
  std::string error_;
  Live live_;
  std::thread writer_;
};

}  // namespace harness
