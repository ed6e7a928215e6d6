// Gives a program its simulated clocks without the supervisor, by preloading a library (clock_library.cc). That reaches
// only programs that ask the C library for the time: not those in Go, and not those that are linked statically.
#pragma once

#include <expected>
#include <string>

#include "harness/base/subprocess.h"
#include "harness/simulation/maelstrom/shown_clocks.h"
#include "harness/virtual_time/supervisor.h"

namespace harness::maelstrom {

// The field of a history's record `messages` which says that the simulated clocks did not reach some node.
inline constexpr const char* kRealClocksField = "real_clocks";

class PreloadedClocks {
 public:
  // Adds to `options` what the program needs. The result must exist when the program is started.
  static std::expected<PreloadedClocks, std::string> add_to(Subprocess::Options& options, const vtime::Clocks& clocks);

  // The clocks stand still between calls.
  void show(const vtime::Clocks& clocks);
  // Lets them follow real time, until the next show().
  void release();

  // Whether all the processes that the program has now get their time from the library.
  static bool reach(const Subprocess& program);

 private:
  PreloadedClocks(Fd library, Fd page) : library_(std::move(library)), page_(std::move(page)) {}
  void publish() const;

  Fd library_, page_;
  ShownClocks shown_;
};

}  // namespace harness::maelstrom
