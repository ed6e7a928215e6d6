// The processes in which isolated parts run (isolated_part.h). Nothing that they say is trusted.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "harness/base/subprocess.h"
#include "harness/mend/channel.h"

namespace harness::isolated {

// An idle copy of this process, which forks the processes of parts and never loads the library itself. Forking the
// simulation for each life of each node would cost several times as much as the run. All parts end with this object.
class PartStarter {
 public:
  // Parts call the pure functions of their copy of `functions`. Null: they only tell the library's role.
  static tl::expected<PartStarter, std::string> make(const std::string& library, const mend::Node* functions);

  // A new process that confines itself, loads the library, says kDone or kFailed, and then hands events to the part
  // until the channel is closed. Sending and receiving give up after `patience`.
  tl::expected<Channel, std::string> start_part(std::chrono::seconds patience);

 private:
  PartStarter(Subprocess process, Fd orders) : process_(std::move(process)), orders_(std::move(orders)) {}

  Subprocess process_;
  Fd orders_;
};

}  // namespace harness::isolated
