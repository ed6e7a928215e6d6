// A program that is spoken to in lines, on its standard input and output. What it writes to its standard error is kept.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/line_reader.h"
#include "harness/base/subprocess.h"

namespace harness::maelstrom {

class LineProcess {
 public:
  // `environment`: "NAME=value", beside our own. `log`: a file to which its standard error is added; empty: it lasts as
  // long as this object. `memory_mb`: as in LocalHosts::Options. The error says why it could not be started.
  static tl::expected<std::unique_ptr<LineProcess>, std::string> start(const std::vector<std::string>& command,
                                                                       const std::vector<std::string>& environment,
                                                                       const std::filesystem::path& log,
                                                                       int memory_mb = 0);
  ~LineProcess();  // kills it, and what it has started
  LineProcess(const LineProcess&) = delete;
  LineProcess& operator=(const LineProcess&) = delete;

  // Never waits: what the program does not take yet is kept. Lines wait for flush(), unless they are many: a program
  // that is woken for several at once costs less.
  void write(std::string_view line);
  // Adds the whole lines that are there by now. A program that lets `lines` grow beyond kMostOutputMb is ended.
  static constexpr size_t kMostOutputMb = 64;
  void read(std::vector<std::string>& lines);
  void stop(bool stopped);  // with all its descendants

  // Waits until it has nothing left to do: it has read all that was written, and two looks in a row found every thread
  // of it and of its descendants asleep, with no turn on a processor in between. Adds what it writes meanwhile. False:
  // it is still busy.
  bool settle(std::vector<std::string>& lines, std::chrono::milliseconds limit);

  int output() const { return output_.fd(); }
  void flush();
  // It has closed its standard output: then it ends, or is ended.
  bool closed() const { return output_.closed(); }
  struct Ending {
    int code = 0;     // its exit code; where it had none, one as shells show it
    std::string how;  // if it did not exit: "it was ended by signal 11"
  };
  Ending ending();
  // The end of what it wrote to its standard error, some lines at most.
  std::string last_words() const;

 private:
  LineProcess(Subprocess program, uint64_t memory_mb, Fd input, Fd output, Fd errors, off_t errors_begin);
  // Of each thread how often it was on a processor; empty: one of them is there now, or wants to be, or is new.
  std::vector<long> turns();
  bool has_new_processes(const std::vector<long>& turns);
  void list_threads();

  struct Thread;

  Subprocess program_;
  const uint64_t memory_mb_;
  const Fd input_;  // our ends of its standard streams
  LineReader output_;
  const Fd errors_;  // a file; what it wrote there begins at errors_begin_
  const off_t errors_begin_;
  std::string unsent_;
  size_t bytes_in_lines_ = 0;  // that the caller has not taken yet
  bool flooded_ = false;
  // When they were last listed:
  size_t processes_ = 0;
  std::vector<Thread> threads_;
  const Fd adopted_;  // the file of /proc that lists the children of the program's keeper
};

}  // namespace harness::maelstrom
