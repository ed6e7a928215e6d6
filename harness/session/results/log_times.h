// Records when each part of the nodes' logs was written, so that the report can put their lines on its timeline. The
// logs stay as the nodes wrote them, and their own timestamps are not used: those come in any format, and from clocks
// that faults set wrong. harness/report/page/node_logs.h describes the file and reads it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

#include "harness/base/loop.h"

namespace harness {

class LogTimes {
 public:
  LogTimes(Loop& loop, std::filesystem::path folder) : loop_(loop), folder_(std::move(folder)) {}

  // Notes the size of the process's log, if it has grown.
  void look_at(const std::string& process);
  // Looks at these logs every Loop::kTick. Only for real time, because a timer would change a simulated run.
  void poll(const std::map<std::string, std::filesystem::path>& logs);
  // Takes a last look, and closes the file. What is written later has no time.
  void finish();

 private:
  void look_at_all();

  Loop& loop_;
  const std::filesystem::path folder_;
  std::map<std::string, uintmax_t> sizes_;
  std::ofstream file_;  // opened at the first entry; if it cannot be written, the lines have no times
  std::optional<Timer> timer_;
  bool finished_ = false;
};

}  // namespace harness
